package txcmd_test

import (
	"strings"
	"testing"
)

func TestARepeatedFlagThatDefinesTheOrderIsRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, line := range []string{
		"deal --parts @a.csv --parts @b.csv --once wages",
		"transfer @worker 1 --asset POS --once a --once b",
		"transfer @worker 1 --asset EURB.3.0 --asset POS",
		"decide --bar @alice --bar @bob",
	} {
		if out := o.tx(1, line+" --key-file @bank", "takes one value"); strings.Contains(out, "last counts") {
			t.Errorf("%s also warns:\n%s", line, out)
		}
	}
	if o.puts.Load() != 0 {
		t.Error("a transaction was sent")
	}
	o.tx(0, "transfer @worker 1 --asset POS --once a --once a --memo x --memo y --key-file @bank --outbox @box", "last counts")
}

func TestARepeatedFlagIsNoRefusalIfANameMayHaveBeenPaid(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const bank = " --key-file @bank --outbox @box"
	o.tx(0, "transfer @worker 1 --asset POS --once a"+bank)
	o.tx(3, "transfer @worker 1 --asset POS --once a --once b"+bank, "takes one value")
	o.tx(3, "transfer @worker 1 --asset POS --once b --once a"+bank, "takes one value")

	o.write("b.csv", "to,amount,asset\n"+o.Worker.Address.String()+",1,EURB.3.0\n")
	o.tx(0, "deal --parts @b.csv --allow-no-memo --once wages"+bank)
	o.tx(3, "deal --parts @a.csv --parts @b.csv --once wages"+bank, "takes one value")
}

func TestAFlagThatDoesNothingInACombinationGetsAWarning(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("a.csv", "to,amount,asset\n"+o.Worker.Address.String()+",1,EURB.3.0\n")
	const payroll = "deal --parts @a.csv --allow-no-memo --once wages --key-file @bank"
	o.tx(0, payroll+" --dry-run --wait", "--wait has no effect")
	o.tx(0, payroll+" --dry-run --out @x", "--out writes no file")
	o.tx(0, payroll+" --wait=false", "--wait has no effect")

	o.tx(0, invoice+" --out @a")
	o.tx(1, "approve @a --for @acme", "--for has no effect")
	o.tx(0, "approve @a --for @acme --key-file @bob --force --valid-until 30d",
		"--force has no effect", "--valid-until has no effect")
}
