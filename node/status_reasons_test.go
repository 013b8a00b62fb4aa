package node

import (
	"testing"

	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/telemetry"
)

func TestTheMostImportantConditionDecidesTheState(t *testing.T) {
	t.Parallel()
	halted := &telemetry.Reason{Code: "DoubleIdentity", Message: "halted"}
	for name, c := range map[string]struct {
		conditions             conditions
		state, reason, message string
	}{
		"all is well": {conditions{}, "Running", "", ""},
		"a halt comes first": {
			conditions{halted: halted, diskFull: true, catchingUp: "behind", unheard: "unheard"},
			"Stopped", "DoubleIdentity", "halted; unheard",
		},
		"a full disk comes before catching up": {
			conditions{diskFull: true, catchingUp: "behind"},
			"Running", "DiskFull", diskFull.Message,
		},
		"a missing block explains catching up": {
			conditions{catchingUp: "behind", missingBlock: "missing", unheard: "unheard"},
			"CatchingUp", "HistoryMissing", "missing",
		},
		"catching up hides unheard validators": {
			conditions{catchingUp: "behind", unheard: "unheard"},
			"CatchingUp", "", "behind",
		},
		"a block is missing before a target is known": {
			conditions{missingBlock: "missing", unheard: "unheard"},
			"Running", "HistoryMissing", "missing; unheard",
		},
		"validators are unheard": {conditions{unheard: "unheard"}, "Running", "Listening", "unheard"},
	} {
		state, reason, message := c.conditions.state()
		if state != c.state || reason != c.reason || message != c.message {
			t.Errorf("%s: got %s, %q, %q; want %s, %q, %q", name, state, reason, message, c.state, c.reason, c.message)
		}
	}
}

func TestOnlyANodeThatIsBehindSaysHowFarItHasCome(t *testing.T) {
	t.Parallel()
	for progress, want := range map[lag.Progress]string{
		{Height: 1, Target: 1000}:               "",
		{Height: 1, Target: 1000, Behind: true}: "at height 1 of 1000",
		{Height: 7, Target: 7, Behind: true}:    "at height 7; it was behind a moment ago, and must keep pace for some seconds",
	} {
		if got := describeCatchingUp(progress); got != want {
			t.Errorf("%+v: got %q, want %q", progress, got, want)
		}
	}
}
