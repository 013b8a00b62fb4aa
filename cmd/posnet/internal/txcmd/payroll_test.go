package txcmd_test

import (
	"strings"
	"testing"
)

const (
	payTheFile = "deal --parts @wages.csv --once may --key-file @bank" + noMemos
	noMemos    = " --allow-no-memo"
	// equalWages accepts the rows of [office.wages].
	equalWages = noMemos + " --accept-warnings equal-rows"
	payWages   = payTheFile + equalWages
)

// wages writes a payroll of one euro a row for the worker, who begins with 70, and further rows.
func (o *office) wages(rows int, more string) {
	o.write("wages.csv", "to;amount;asset\n"+strings.Repeat(o.Worker.Address.String()+";1,00;EURB.3.0\n", rows)+more)
}

func TestAnInterruptedPayrollContinuesWithoutAnOutbox(t *testing.T) {
	t.Parallel()
	for forged, paid := range map[bool]string{false: "Paid: lines 2 to 101", true: "has made: lines 2 to 151"} {
		o := newOffice(t)
		o.wages(201, "")
		o.crashAt.Store(2)
		o.tx(3, payWages, "100 of 201 rows are paid")
		if forged {
			o.solo.Forge()
		}

		o.wages(150, "")
		o.tx(1, payWages, "differs from the one with which may has begun", paid)

		o.wages(201, "")
		o.tx(0, payWages, "201 of 201 rows", "201.00 EURB.3.0")
		o.tx(0, payWages+" -o json", `"paidRows": 201`, `"name": "may#3"`, `"amount": "20100"`)
		o.hasEuros(o.Worker.Address, "271.00")
	}
}

func TestAChangedPayrollStopsBeforeItSigns(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.tx(0, payWages)

	const differs = "differs from the one with which may has begun"
	o.tx(1, payWages+" --memo other", differs)
	for rows, says := range map[int]string{1: "No line is unpaid", 100: "No line is unpaid", 103: "Unpaid: lines 103, 104"} {
		o.wages(rows, "")
		o.saysNot(o.tx(1, payWages, differs, says, "all of that one is paid"), "cancel")
	}
	o.tx(1, "deal --part @bank,@worker,1,EURB.3.0 --once may --key-file @bank", "used for a payroll")

	o.solo.Prune(o.solo.Forge())
	o.tx(1, payWages, differs, "It is not known which lines are unpaid")
	o.wages(101, "")
	o.tx(0, payWages, "101 of 101 rows")
	if got := o.puts.Load(); got != 2 {
		t.Errorf("%d transactions were sent, want 2", got)
	}
}

func TestAControlTotalAndAWarningRefuseBeforeAnyRowIsPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	write := func(amounts ...string) {
		text := "to;asset;amount"
		for _, amount := range amounts {
			text += "\n" + o.Worker.Address.String() + ";EURB.3.0;" + amount
		}
		o.write("wages.csv", text)
	}

	write("1", "2", "3")
	o.tx(1, payWages+" --control-total 3 --control-count 2", "is 3.00 in 2 payments, but the file has 6.00 in 3 payments")
	o.tx(1, payWages+" --control-total=", "--control-total")
	o.tx(1, payTheFile, "may be a total", "total, in line 4")
	write("1", "1")
	o.tx(1, payTheFile, "same recipient", "equal-rows, in lines 2, 3")

	write("1", "2")
	o.tx(0, payTheFile+" --control-total 3 --control-count 2", "the control total matches")
	o.hasEuros(o.Worker.Address, "73.00")
}

func TestAFaultInTheLastRowPaysNoRow(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "issue CLUB --control allowlist --key-file @bank --wait", "CLUB.13.0")
	o.tx(0, "issue FEW --limit 5 --key-file @bank --wait", "FEW.14.0")
	o.puts.Store(0)

	worker := o.Worker.Address.String()
	for row, says := range map[string]string{
		worker + ";1,000;EURB.3.0":              "line 102: the amount 1,000 is ambiguous",
		worker + ";0,001;EURB.3.0":              "at most 2 decimals",
		worker + ";1;EURO.3.0":                  "line 102: this chain has no asset",
		worker + "x;1;EURB.3.0":                 "line 102",
		worker + ";1;BOLT.4.0":                  "can give only 0 BOLT.4.0",
		worker + ";6;FEW.14.0":                  "can give only 5.00 FEW.14.0",
		worker + ";1;CLUB.13.0":                 "frozen",
		o.Mill.Address.String() + ";1;EURB.3.0": "frozen",
	} {
		o.wages(100, row)
		o.tx(1, payWages+",total", says)
	}

	o.write("wages.csv", worker+","+o.Acme.Address.String()+",1,EURB.3.0")
	o.tx(1, payWages, "line 1: the row is from")
	o.tx(1, payWages+" --key-file @worker", "can give only 0 POS")
	o.wages(1, "")
	o.tx(0, payWages+" --dry-run", "0 of 1 rows")
	if got := o.puts.Load(); got != 0 {
		t.Errorf("%d transactions were sent, want none", got)
	}
}

func TestSeveralKeysApproveAPayrollDealByDeal(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	const pay = "deal --parts @wages.csv --once may --for @acme --key-file @alice --outbox @box" + equalWages
	o.tx(1, pay, "--out FILE")

	for _, n := range []string{"1", "2"} {
		o.tx(0, pay+" --out @"+n, "may#"+n, "incomplete")
		o.tx(0, "approve @"+n+" --for @acme --key-file @bob --wait", "final")
	}
	o.tx(0, pay+" --out @3", "101 of 101 rows")
	o.hasEuros(o.Worker.Address, "171.00")
}
