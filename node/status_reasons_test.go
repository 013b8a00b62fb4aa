package node

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/pkg/telemetry"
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
		"a wrong account key shows while catching up": {
			conditions{wrongKey: "wrong", catchingUp: "behind"},
			"CatchingUp", "WrongAccountKey", "wrong",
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
		"its validator cannot sign": {conditions{cannotSign: "abstains"}, "Running", "CannotSign", "abstains"},
		"validators are unheard":    {conditions{unheard: "unheard"}, "Running", "Listening", "unheard"},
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

func TestANodeThatJoinsBySnapshotReportsItsDownload(t *testing.T) {
	t.Parallel()
	const (
		seeks = "looking for peers that offer a snapshot, trusting block 7"
		loads = "downloading the snapshot of height 9: 25% of 3.0 MiB"
	)
	loading := snapshot.Stats{Phase: snapshot.FetchingChunks, Height: 9, Imported: 1, Chunks: 4, Bytes: 3 << 20}
	advice := admissionAdvice("ID")

	for name, c := range map[string]struct {
		stats   snapshot.Stats
		private bool
		want    api.Download
		message string
	}{
		"it seeks peers": {snapshot.Stats{Trusted: 7}, false, api.Download{Seeking: true, Progress: seeks}, seeks},
		"a private chain may not admit it": {
			snapshot.Stats{Trusted: 7, Problem: "no peer"}, true,
			api.Download{Seeking: true, Progress: seeks, Problem: "no peer; " + advice}, seeks + "; no peer; " + advice,
		},
		"a private chain has admitted it": {loading, true, api.Download{Progress: loads}, loads},
	} {
		s := &status{cfg: &Config{PrivateChain: c.private}, peerID: "ID"}
		s.download.Store(&c.stats)

		var info api.Node
		s.describeStarting(&info, &chain.Genesis{})
		if info.Download == nil || *info.Download != c.want || info.Message != c.message {
			t.Errorf("%s: got %+v and %q, want %+v and %q", name, info.Download, info.Message, c.want, c.message)
		}
	}
}
