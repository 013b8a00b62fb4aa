package txcmd_test

import (
	"strings"
	"testing"
)

// rename gives a file another name, or none.
func (o *office) rename(path, name string) {
	o.t.Helper()
	file := o.read(path)
	file.Name = name
	o.write(path, string(file.Marshal()))
}

func TestCopiesThatWereApprovedInParallelAreMergedWithoutAKey(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "deal --part @acme,@mill,1,POS --part @mill,@bank,5,BOLT.4.0 --key-file @bank --once trade --out @a")
	o.dropName("a")
	for _, name := range []string{"b", "c", "d", "e"} {
		o.write(name, string(o.read("a").Marshal()))
	}
	o.tx(0, "approve @b --for @acme --key-file @alice")
	o.tx(0, "approve @c --for @acme --key-file @bob")
	o.tx(0, "approve @d --for @acme --key-file @carol")
	o.tx(0, "approve @e --key-file @mill")
	o.rename("c", "trade")

	shown := o.tx(0, "show @a @b @c @e", "trade", " complete")
	if _, next, _ := strings.Cut(shown, "\nnext "); !strings.Contains(next, "@e") {
		t.Errorf("the next step lacks the copies: %s", next)
	}
	if got := len(o.read("a").Approvals); got != 1 {
		t.Errorf("after show, the file has %d approvals, want 1", got)
	}

	o.tx(0, "approve @a @b @c @d", "incomplete")
	if file := o.read("a"); len(file.Approvals) != 3 || file.Name != "trade" {
		t.Errorf("got %d approvals and the name %q, want 3 and trade", len(file.Approvals), file.Name)
	}
	o.tx(0, "approve @a @e --wait", "final")
}

func TestMergingDropsVoidApprovals(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a --valid-until 500")
	o.tx(0, invoice+" --out @b --valid-until 500 --key-file @bob")
	o.tx(0, invoice+" --out @c --valid-until 500 --key-file @carol")
	o.tx(0, "keys @bob @carol --need 2 --for @acme --key-file @bob --out @keys")
	o.tx(0, "approve @keys --for @acme --key-file @carol --wait")

	o.tx(0, "approve @a @b @c --wait", "is dropped", "final")
	o.hasEuros(o.Worker.Address, "75.00")
}

func TestAFileWithAnotherTransactionIsNoCopy(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, invoice+" --out @a --valid-until 500")
	o.tx(0, invoice+" --out @b --valid-until 501 --key-file @bob")
	for _, command := range []string{"show", "approve"} {
		if out := o.tx(1, command+" @a @b", "is not a copy"); !strings.Contains(out, "@b is not a copy of @a") {
			t.Errorf("%s does not name the file: %s", command, out)
		}
	}
}
