package commands_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
)

// stderrOfFailure returns the lines that a command writes when it fails.
func stderrOfFailure(t *testing.T, args string) []string {
	t.Helper()
	var stderr strings.Builder
	root := commands.New()
	root.SetErr(&stderr)
	if code := cli.Run(t.Context(), root, strings.Fields(args)); code != 1 {
		t.Fatalf("%s: the exit code is %d, want 1", args, code)
	}
	return strings.Split(strings.TrimSpace(stderr.String()), "\n")
}

func TestTheErrorOfAServiceIsARecordAndThenAPlainLine(t *testing.T) {
	for _, c := range []struct{ args, datadog, service string }{
		{"node --bad", "", "posnet"},
		{"node --log-format xml", "", "posnet"},
		{"desk --bad", "", "posnet-desk"},
		{"export --bad", "", "posnet-export"},
		{"follow --bad --log-format=json", "", "posnet-follow"},
		{"archive write --bad", "", "posnet-backup"},
		{"archive verify --bad", "verify", "verify"},
		{"archive restore --bad", "restore", "restore"},
	} {
		t.Setenv("DD_SERVICE", c.datadog)
		lines := stderrOfFailure(t, c.args)

		var record struct {
			Status, Service string
			Error           struct{ Message string }
		}
		err := json.Unmarshal([]byte(lines[0]), &record)
		endsPlain := strings.Join(lines[1:], "\n") == "posnet: "+record.Error.Message
		if err != nil || record.Status != "error" || record.Service != c.service || !endsPlain {
			t.Errorf("%s writes %q", c.args, lines)
		}
	}
}

func TestWithoutAJSONLogAnErrorIsOnlyAPlainLine(t *testing.T) {
	t.Setenv("DD_SERVICE", "")
	for _, args := range []string{"node --log-format text", "follow", "doctor", "archive verify", "version"} {
		if lines := stderrOfFailure(t, args+" --bad"); !strings.HasPrefix(lines[0], "posnet: ") {
			t.Errorf("%s writes %q", args, lines)
		}
	}
}

func TestAMisplacedURLIsNotRepeated(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"export postgres://u:hidden@db.example", "archive write a https://x.example/hidden"} {
		if lines := stderrOfFailure(t, args); strings.Contains(strings.Join(lines, ""), "hidden") {
			t.Errorf("%s writes %q", args, lines)
		}
	}
}
