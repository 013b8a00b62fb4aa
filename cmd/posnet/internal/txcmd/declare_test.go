package txcmd_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestTheHelpListsOnlyTheFlagsThatACommandUses(t *testing.T) {
	t.Parallel()
	for command, flags := range map[string]struct{ used, ignored string }{
		"resume":  {"--once", "--memo"},
		"cancel":  {"--fee", "--once"},
		"approve": {"--valid-until", "--fee"},
		"enter":   {"--wait", "--fee"},
		"show":    {"--node", "--key-file"},
	} {
		_, listed, _ := strings.Cut(exits(t, 0, "tx", command, "--help"), "Flags:")
		if !strings.Contains(listed, flags.used+" ") || strings.Contains(listed, "  "+flags.ignored+" ") {
			t.Errorf("%s should list %s and not %s:%s", command, flags.used, flags.ignored, listed)
		}
	}
}

func TestAFlagWithoutEffectIsAcceptedWithAWarning(t *testing.T) {
	t.Parallel()
	c := newClerk(t)
	out := c.tx(0, "-w", "--insist", "resume", "--memo_hex", "61", "--fee", "1")
	clitest.Shows(t, out, `--insist has no effect on "posnet tx resume"`, "--memo-hex has no effect")
	if warnings := strings.Count(out, "no effect"); warnings != 2 {
		t.Errorf("got %d warnings, want 2:\n%s", warnings, out)
	}
}
