//go:build !race || full

package doctor

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestAClientIsToldAboutItsConnectionFirst(t *testing.T) { // not parallel: it sets variables and the directory
	_, url, _ := clitest.Served(t)
	t.Setenv("POSNET_NODE", url)
	t.Setenv("POSNET_CONNECTION_DIR", "")
	t.Chdir(t.TempDir())
	run := func(flags ...string) string {
		t.Helper()
		flags = append(flags, "--ip", "127.0.0.1", "--api-port", "0", "--node-port", "0", "--private-port", "-1")
		out, err := clitest.Run(t, NewCommand(), flags...)
		if err == nil {
			t.Errorf("%v: want the fault of a missing genesis", flags)
		}
		return out
	}

	forClient, forNode, _ := strings.Cut(run(), "\n\n")
	clitest.Shows(t, forClient, "has no node", url+" answers")
	clitest.Shows(t, forNode, "run a node here", "genesis")

	for _, flags := range [][]string{{"-o", "json"}, {"--data-dir", "n0"}} {
		if out := run(flags...); strings.Contains(out, url) {
			t.Errorf("%v: want only the checks of a node:\n%s", flags, out)
		}
	}
}
