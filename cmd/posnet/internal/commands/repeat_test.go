package commands_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestTheLastValueOfARepeatedFlagCountsWithAWarning(t *testing.T) {
	t.Parallel()
	out := clitest.Must(t, commands.New(), "version", "-o", "table", "--output", "json")
	clitest.Shows(t, out, `"version":`, `--output is given 2 different values, and only the last counts`)
}

func TestAListAndAnEqualValueAreRepeatedWithoutAWarning(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	out := clitest.Must(t, commands.New(), "query", "status",
		"--node", node, "--node", node+"/", "--timeout", "60s", "--timeout", "1m")
	if strings.Contains(out, "different values") {
		t.Errorf("want no warning:\n%s", out)
	}
}

func TestTheWarningOfARepeatedFlagShowsNoPassword(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{
		{"tx", "show", "missing.json", "--memo", "a", "--memo", "postgres://user:hunter2@127.0.0.1:1/books"},
		{"tx", "show", "missing.json", "--signer-command", "a", "--signer-command", "sign --pin hunter2"},
	} {
		out, _ := clitest.Run(t, commands.New(), args...)
		if !strings.Contains(out, "only the last counts") || strings.Contains(out, "hunter2") {
			t.Errorf("want a warning without the password:\n%s", out)
		}
	}
}
