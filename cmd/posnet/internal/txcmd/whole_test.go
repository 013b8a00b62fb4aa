package txcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	wholeRun = "deal --parts @wages.csv --once may --for @acme --key-file @alice" + equalWages
	asBob    = " --for @acme --key-file @bob"
)

func TestARunInAFileIsOneApprovalAndOneLineForEachRow(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(201, "")
	o.tx(1, wholeRun+" --whole", "--whole needs --out")
	o.tx(0, wholeRun+" --whole --out @run --outbox @box", "201 in 3 deals", "201.00 EURB.3.0", "incomplete")

	if lines := strings.Count(o.tx(0, "show @run"), "\n"); lines < 201 || lines > 230 {
		t.Errorf("201 rows are shown in %d lines", lines)
	}
	o.tx(3, "approve @run --for @acme --key-file @alice --wait", "waits for approvals")
	o.tx(1, "approve @run --for @acme --key-file @mill", "may not sign for")
	o.tx(1, "approve @run --once june --outbox @box"+asBob, "is not payment june")
	if o.puts.Load() != 0 {
		t.Fatal("an incomplete run was sent")
	}

	o.tx(0, "approve @run --once may --outbox @box"+asBob, "deal 3 of 3 is final", "201 of 201 rows")
	o.tx(0, "approve @run -o json", `"status": "final"`, `"paidRows": 201`)
	o.tx(1, "approve @run --once june --outbox @box"+asBob, "is not payment june")
	o.tx(0, wholeRun+" --whole --out @again --outbox @box", "final")
	o.tx(0, "approve @again --wait", "final")
	o.tx(0, "resume --outbox @box")
	o.hasEuros(o.Worker.Address, "271.00")
}

func TestAnInterruptedRunIsContinuedFromItsFileWithoutAKey(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(201, "")
	o.tx(0, wholeRun+" --whole --out @run")
	o.crashAt.Store(2)
	o.tx(3, "approve @run"+asBob, "100 of 201 rows are paid")

	o.tx(0, "approve @run", "201 of 201 rows")
	o.hasEuros(o.Worker.Address, "271.00")
}

func TestCopiesOfARunAreMergedAndOtherVersionsAreNot(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	const sameRun = wholeRun + " --whole --valid-until 500"
	o.tx(0, sameRun+" --out @a --outbox @box")
	o.tx(0, sameRun+" --out @b --key-file @bob")
	o.tx(0, invoice+" --out @single")
	o.wages(102, "")
	o.tx(0, sameRun+" --out @other --outbox @box", "was signed earlier for payment may,")

	o.tx(1, "approve @a @other", "is not a copy of")
	o.tx(1, "approve @single @a", "holds a whole run")
	o.tx(0, "show @a @b", "complete")
	o.tx(0, "approve @a @b", "101 of 101 rows")
	o.tx(1, "approve @other"+asBob, "used for something else")
	o.hasEuros(o.Worker.Address, "171.00")
}

func TestAChangeOfKeysIsNotApprovedAsAPartOfARun(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(1, "")
	o.tx(0, "deal --parts @wages.csv --once both --for @acme --key-file @alice --out @1"+noMemos)
	o.tx(0, "keys @alice --once both#2 --for @acme --key-file @alice --out @2")
	o.dropField("1")
	o.dropField("2")
	o.write("both", `{"version": 2, "name": "both", "files": [`+string(o.read("1").Marshal())+","+string(o.read("2").Marshal())+"]}")

	o.tx(1, "approve @both"+asBob, "transaction 2 is not a payment")
	o.tx(1, "show @both", "transaction 2 is not a payment")
}

func TestTheRestOfARunIsCancelledThroughOneFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(201, "")
	o.tx(0, wholeRun+" --whole --out @run")
	o.crashAt.Store(1)
	o.tx(3, "approve @run"+asBob)
	o.solo.Forge()

	o.tx(1, "cancel @run"+asBob, "does not suffice")
	o.tx(0, "cancel @run --out @stop"+asBob, "cancels", "were paid first")
	o.tx(0, "approve @stop --for @acme --key-file @carol", "final")
	o.tx(3, "approve @run", "was cancelled", "100 of 201 rows are paid")
	o.hasEuros(o.Worker.Address, "170.00")
}

func TestACancellationDoesNotClaimADealWhoseBlockIsPruned(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.tx(0, wholeRun+" --whole --out @run")
	o.tx(0, "cancel @run --out @stop"+asBob)
	o.crashAt.Store(1)
	o.tx(3, "approve @run"+asBob)
	o.solo.Forge()
	o.solo.Prune(o.solo.Forge())

	o.tx(0, "show @stop", "were paid first")
}

func TestAKeyThatSufficesCancelsARunAtOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.tx(0, payWages+" --whole --out @run", "complete")
	o.tx(0, "cancel @run --key-file @bank", "final")
	o.tx(0, "cancel @run --key-file @bank", "final")
	o.tx(1, "approve @run", "was cancelled")
	o.hasEuros(o.Worker.Address, "70.00")
}

func TestAFaultInTheLastRowWritesNoRun(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(100, o.Worker.Address.String()+";900;EURB.3.0")
	o.tx(1, wholeRun+" --whole --out @run", "can give only")
	if _, err := os.Stat(filepath.Join(o.dir, "run")); err == nil {
		t.Error("the file was written")
	}
}

func TestASignerCommandThatFailsLeavesTheRunUnchanged(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.wages(101, "")
	o.tx(0, wholeRun+" --whole --out @run")

	out := o.tx(1, "approve @run --for @acme --signer-command exit --signer "+o.Bob.Address.String(), "of the run for")
	if strings.Contains(out, "payment 1") {
		t.Errorf("the rows of a deal are shown again:\n%s", out)
	}
	o.tx(0, "show @run", "1 of these keys")
}
