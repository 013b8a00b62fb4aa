package query_test

import (
	"encoding/csv"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi/api"
)

const gapWarning = "posnet: warning: the history is incomplete"

func timeOfBlock(height uint64) string {
	return api.TimeOfMillis(httpapitest.Time + 1000*height).String()
}

// broughtForward returns the time, height and balance in the first line of a statement.
func broughtForward(t *testing.T, output string) (when, height, balance string) {
	t.Helper()
	text, _, _ := strings.Cut(output, gapWarning)
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(rows) < 2 || rows[1][2] != "balance brought forward" {
		t.Fatalf("no balance is brought forward (%v):\n%s", err, output)
	}
	return rows[1][0], rows[1][1], rows[1][5]
}

func TestAStatementDoesNotDateALaterBalanceBack(t *testing.T) {
	t.Parallel()
	s := earning(t)
	_, _, want := broughtForward(t, s.history("faucet", "--since", timeOfBlock(3), "-o", "csv"))
	s.solo.Prune(3)

	output := s.history("faucet", "-o", "csv")
	clitest.Shows(t, output, gapWarning, "from block 3")
	if when, height, balance := broughtForward(t, output); when != timeOfBlock(3) || height != "3" || balance != want {
		t.Errorf("%s POS are brought forward to %s, block %q; want %s POS before block 3", balance, when, height, want)
	}
}

func TestEveryFormatWarnsOnlyOfAPeriodThatBeginsBeforeTheHistory(t *testing.T) {
	t.Parallel()
	s := earning(t)
	s.solo.Prune(3)

	for _, format := range []string{"table", "json", "csv"} {
		clitest.Shows(t, s.history("faucet", "-o", format), gapWarning)
		if format != "csv" { // which has balances, and so fails
			clitest.Shows(t, s.history("faucet", "-o", format, "--since", timeOfBlock(2)), gapWarning)
		}
		if output := s.history("faucet", "-o", format, "--since", timeOfBlock(3)); strings.Contains(output, gapWarning) {
			t.Errorf("the node has the whole period:\n%s", output)
		}
	}
}

func TestAPeriodBeforeTheHistoryHasNoBalance(t *testing.T) {
	t.Parallel()
	s := earning(t)
	s.solo.Prune(3)

	for _, bound := range []string{"--since", "--until"} {
		clitest.Refused(t, commands.New(), "the first time is --since "+timeOfBlock(3),
			"query", "history", filepath.Join(s.files, "faucet.pem"), "--node", s.node, bound, timeOfBlock(2), "-o", "csv")
	}
	if output := s.history("faucet", "--until", timeOfBlock(2)); strings.Contains(output, "brought forward") {
		t.Errorf("a later balance is listed in the period:\n%s", output)
	}
}
