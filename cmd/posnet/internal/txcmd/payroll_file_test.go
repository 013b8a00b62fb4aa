package txcmd_test

import (
	"strings"
	"testing"
)

func TestASpreadsheetIsPaidAndWhatWasLeftOutIsListed(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	row := "Ann;" + o.Worker.Address.String() + ";2,50\n"
	o.write("wages.csv", "Wages, May\nName;Account;Amount\n"+row+"Bo;;0\n"+row+"Total;;5\n")

	o.tx(1, payWages+" --asset EURB.3.0", `line 2: there is no column "to"`)
	o.tx(0, payWages+" --asset EURB.3.0 --column to=Account",
		`columns ignored: "Name"`, "skipped line 1", "skipped line 4", "skipped line 6", "lines 3, 5 have the same", "2 of 2 rows")
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestStrictRefusesAPartlyPaidBillButNoUnclearBalance(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	row := o.Worker.Address.String() + ";5;EURB.3.0;2.00\n"

	o.write("wages.csv", "to;amount;asset;Open balance\n"+row+o.Worker.Address.String()+";1;EURB.3.0;1.00")
	o.tx(1, payWages+" --strict", "pays 5.00 with only 2.00 open", "--strict refuses it")
	o.tx(0, payWages+" --strict --dry-run --ignore-column 4", "only 2.00 open")
	o.write("wages.csv", "to;amount;asset;Balance\n"+row)
	o.tx(0, payWages+" --strict", "only 2.00 open")
}

func TestStrictRefusesAnUnknownStatusUnlessTheRunHasBegun(t *testing.T) {
	t.Parallel()
	o := newOffice(t)

	o.write("wages.csv", "to;amount;asset;Status\n"+o.Worker.Address.String()+";5;EURB.3.0;Query\n")
	o.tx(1, payWages+" --strict", `not certain that rows with "Query" in the column "Status"`)
	o.tx(0, payWages+" --strict --dry-run --ignore-column Status")
	o.tx(0, payWages, `assuming that rows with "Query"`)
	o.tx(0, payWages+" --strict")
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestAFlagOfAPayrollIsNeverIgnored(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(1, "")
	for _, flag := range []string{"--asset POS", "--column to=1", "--ignore-column 1", "--fail-on-warning"} {
		o.tx(1, "deal --part @bank,@worker,1,EURB.3.0 --key-file @bank "+flag, "needs --parts")
	}
	o.tx(1, payWages+" --asset POS --asset EURB.3.0", "one default asset")
	o.tx(1, payWages+" --column to=1 --column to=2", "given twice")
	o.tx(1, payWages+" --column payee=1", "such as to=Wallet")
}

func TestAChangedPayrollNamesTheRowAndTheUnpaidLines(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.tx(0, payWages)

	worker := o.Worker.Address.String()
	paid := strings.Repeat(worker+";1,00;EURB.3.0\n", 100)
	o.wages(1, o.Acme.Address.String()+";7;EURB.3.0\n"+paid)
	o.tx(1, payWages, "first difference is in line 3", "the deal has 1.00 EURB.3.0 to "+worker, "the file has 7.00", "Unpaid: line 3.")

	o.wages(0, worker+";2;EURB.3.0\n"+paid+worker+";3;EURB.3.0")
	o.tx(1, payWages, "another amount, asset or memo: line 2.", "Unpaid: line 103.")

	o.wages(1, "")
	o.tx(1, payWages, "The file ends with line 2", "No line is unpaid")
}

func TestADryRunNeedsNeitherAllKeysNorAny(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(1, "")
	const check = "deal --parts @wages.csv --once may --dry-run"

	o.tx(0, check+" --for @acme --key-file @alice", "0 of 1 rows")
	o.tx(0, check+" --for @acme", "0 of 1 rows")
	o.tx(0, check+" --for @bank", "0 of 1 rows")
	o.tx(1, check+" --for @acme --key-file @worker", "may not sign for")
	o.tx(1, check, "--for ACCOUNT")
	if got := o.puts.Load(); got != 0 {
		t.Errorf("%d transactions were sent, want none", got)
	}
}

func TestStrictOnlyWarnsOfALowBalanceThatIsConfirmed(t *testing.T) {
	o := newOffice(t)
	worker := o.Worker.Address.String()
	o.write("wages.csv", "to;amount;asset;Open balance\n"+worker+";5;EURB.3.0;2.00\n"+worker+";1;EURB.3.0;1.00")
	const warning = "only 2.00 open"

	atDesk := wholeRun + " --strict --desk " + o.newNaiveDesk().url
	o.tx(1, atDesk, warning)
	o.tx(0, atDesk+" --ignore-column 4", "is below the amount: check line 2")

	o.tx(1, payWages+" --strict --control-count 2", "--control-total or --ignore-column")
	o.tx(0, payWages+" --strict --control-total 6", warning, "2 of 2 rows")
	o.tx(0, payWages+" --strict", warning, "already paid")
	o.hasEuros(o.Worker.Address, "76.00")
}

func TestAHoldCountsAlthoughTheOpenAmountIsPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	worker := o.Worker.Address.String()
	o.write("wages.csv", "to;Outstanding;asset;Hold Invoice\n"+worker+";5;EURB.3.0;\n"+worker+";2;EURB.3.0;1")
	o.tx(1, payWages+" --strict --column amount=Outstanding", `"1" in line 3`)
}

func TestFailOnWarningPaysNothingAfterAWarningAboutTheFileOrAPayee(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	worker, alice := o.Worker.Address.String(), o.Alice.Address.String()
	o.write("book.csv", "Worker,"+worker+"\nAlice,"+alice+"\n")
	const pay = "deal --parts @wages.csv --asset EURB.3.0 --once may --address-book @book.csv --fail-on-warning"
	const clean = "to;amount;Comment\nWorker;5;\n"

	for row, warning := range map[string]string{
		"Worker;2;Paid":                     `such as "Paid"`,
		"Worker;5;":                         "same recipient",
		"Worker;0;":                         "the payee gets nothing",
		o.Stranger.Address.String() + ";2;": "not in the address book",
	} {
		o.write("wages.csv", clean+row)
		for _, mode := range []string{"", " --dry-run", " --out @run --whole"} {
			o.tx(1, pay+" --key-file @bank"+mode, warning, "--fail-on-warning pays nothing")
		}
	}
	o.write("wages.csv", clean+"Alice;2;")
	o.tx(1, pay+" --for @acme --dry-run", "signing key", "--fail-on-warning pays nothing")
	if got := o.puts.Load(); got != 0 {
		t.Errorf("%d transactions were sent, want none", got)
	}

	o.write("wages.csv", clean)
	o.tx(0, pay+" --key-file @bank", "1 of 1 rows")
}

func TestFailOnWarningContinuesARunThatHasBegun(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.crashAt.Store(2)
	o.tx(3, payWages, "100 of 101 rows are paid")
	o.tx(0, payWages+" --fail-on-warning", "same recipient", "101 of 101 rows")
	o.hasEuros(o.Worker.Address, "171.00")
}
