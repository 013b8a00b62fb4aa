package txcmd_test

import (
	"strings"
	"testing"
)

func TestAnIssueWarnsOfOneKeyAndOfTheDefaultLimit(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.tx(0, "issue FINE --decimals 12 --key-file @bank --wait", "the issuer has one key", "up to 1152921.504606846976 FINE")

	out := o.tx(0, "issue SAFE --limit 100 --once safe --for @acme --key-file @alice --out @safe")
	if strings.Contains(out, "warning") {
		t.Errorf("two of three keys issue with a limit, and get a warning:\n%s", out)
	}

	o.tx(0, "keys @bank @alice --need 1 --admin 1 --key-file @bank --wait")
	o.tx(0, "issue ANY --limit 100 --key-file @bank --wait", "the thief of one key")
	o.tx(0, "keys @bob @carol --need 2 --for @acme --key-file @bob --out @keys")
	o.tx(0, "approve @keys --for @acme --key-file @carol --wait")
	o.tx(0, "issue ALL --limit 100 --once all --for @acme --key-file @bob --out @all", "the loss of one key")
}

func TestAnIssuerIsWarnedOfRepeatingItsOwnLetters(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	const issue, warning = "issue TWICE --limit 100 --wait ", "has already issued TWICE."
	for _, flags := range []string{"--once first --key-file @bank", "--once first --key-file @bank", "--key-file @mill"} {
		if out := o.tx(0, issue+flags); strings.Contains(out, warning) {
			t.Errorf("%s repeats nothing, and gets a warning:\n%s", flags, out)
		}
	}
	o.tx(0, issue+"--key-file @bank", warning)
}
