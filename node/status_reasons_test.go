package node

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/catchup"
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

func TestOnlyALastingLagCountsAsBehind(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		progress catchup.Progress
		want     bool
	}{
		"it has caught up":     {catchup.Progress{Height: 1, Target: 1}, false},
		"it lags for a moment": {catchup.Progress{Height: 1, Target: 1000, Since: time.Now().Add(time.Hour)}, false},
		"it stays behind":      {catchup.Progress{Height: 1, Target: 1000}, true},
	} {
		if got := behind(c.progress); got != c.want {
			t.Errorf("%s: behind is %t", name, got)
		}
	}
}
