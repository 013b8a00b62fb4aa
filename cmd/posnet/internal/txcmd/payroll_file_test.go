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

func TestAFlagOfAPayrollIsNeverIgnored(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(1, "")
	for _, flag := range []string{"--asset POS", "--column to=1", "--ignore-column 1", "--fail-on-warning", "--accept-warnings date"} {
		o.tx(1, "deal --part @bank,@worker,1,EURB.3.0 --key-file @bank "+flag, "needs --parts")
	}
	o.tx(1, payWages+" --asset POS --asset EURB.3.0", "one default asset")
	o.tx(1, payWages+" --column to=1 --column to=2", "given twice")
	o.tx(1, payWages+" --accept-warnings all", `no kind "all": choose from status, date`)
	o.tx(1, payWages+" --column payee=1", "such as to=Wallet")
}

func TestAChangedPayrollNamesThePaidAndTheUnpaidLines(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.tx(0, payWages)

	worker := o.Worker.Address.String()
	paid := strings.Repeat(worker+";1,00;EURB.3.0\n", 100)
	o.wages(1, o.Acme.Address.String()+";7;EURB.3.0\n"+paid)
	o.tx(1, payWages, "Remove lines 2, 4 to 103,", "Unpaid: line 3.")

	o.wages(0, worker+";2;EURB.3.0\n"+paid+worker+";3;EURB.3.0")
	o.tx(1, payWages, "Unpaid: lines 2, 103.", "1 payment of that kind")

	o.wages(1, "")
	o.tx(1, payWages, "100 payments that no line has", "No line is unpaid")
}

func TestADryRunNeedsNeitherAllKeysNorAny(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(1, "")
	const check = "deal --parts @wages.csv --allow-no-memo --once may --dry-run"

	o.tx(0, check+" --for @acme --key-file @alice", "0 of 1 rows")
	o.tx(0, check+" --for @acme", "0 of 1 rows")
	o.tx(0, check+" --for @bank", "0 of 1 rows")
	o.tx(1, check+" --for @acme --key-file @worker", "may not sign for")
	o.tx(1, check, "--for ACCOUNT")
	if got := o.puts.Load(); got != 0 {
		t.Errorf("%d transactions were sent, want none", got)
	}
}

func TestAHoldCountsAlthoughTheOpenAmountIsPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	worker := o.Worker.Address.String()
	o.write("wages.csv", "to;Outstanding;asset;Hold Invoice\n"+worker+";5;EURB.3.0;\n"+worker+";2;EURB.3.0;1")
	o.tx(1, payWages+" --column amount=Outstanding", `"1" in line 3`)
}

func TestOnlyFailOnWarningStopsForAPayee(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	worker, alice := o.Worker.Address.String(), o.Alice.Address.String()
	o.write("book.csv", "Worker,"+worker+"\nAlice,"+alice+"\n")
	const pay = "deal --parts @wages.csv --allow-no-memo --asset EURB.3.0 --once may --address-book @book.csv"
	const clean = "to;amount\nWorker;5\nWorker;0\n"

	o.write("wages.csv", clean+"Alice;2")
	o.tx(1, pay+" --fail-on-warning --for @acme --dry-run", "signing key", "--fail-on-warning pays nothing")
	o.write("wages.csv", clean+unusedAddress+";2")
	for _, mode := range []string{"", " --dry-run", " --out @run --whole"} {
		o.tx(1, pay+" --fail-on-warning --key-file @bank"+mode, "not in the address book", "--fail-on-warning pays nothing")
	}
	if got := o.puts.Load(); got != 0 {
		t.Errorf("%d transactions were sent, want none", got)
	}

	o.tx(0, pay+" --key-file @bank", "not in the address book", "line 3: the amount is 0", "2 of 2 rows")
	o.tx(0, pay+" --key-file @bank --fail-on-warning", "already paid")
}
