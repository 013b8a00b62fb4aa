package node

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/replica"
)

func TestANodeIsStalledOnlyIfTheChainContinuesWithoutIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		diskFull  bool
		wasBehind bool
		lag, gain uint64 // in blocks, at each check
		want      httpapi.Progress
	}{
		"the chain has halted":           {want: httpapi.Progressing},
		"it was behind a moment ago":     {wasBehind: true, want: httpapi.Progressing},
		"all disks are full":             {diskFull: true, want: httpapi.Progressing},
		"only its own disk is full":      {diskFull: true, lag: 1, want: httpapi.Stalled},
		"it catches up":                  {lag: 100, gain: 1, want: httpapi.Progressing},
		"it is behind and gets no block": {lag: 100, want: httpapi.Stalled},
	} {
		var d stallDetector
		var got httpapi.Progress
		for i := range uint64(stalledChecks + 1) {
			height := 7 + i*c.gain
			progress := lag.Progress{Height: height, Target: height + c.lag, Behind: c.lag > 0 || c.wasBehind}
			got = d.check(&replica.View{DiskFull: c.diskFull}, progress)
		}
		if got != c.want {
			t.Errorf("%s: progress %d, want %d", name, got, c.want)
		}
	}
}

func loopBusyFor(d time.Duration) *loop {
	l := &loop{publisher: &publisher{}}
	l.publisher.publishedAt.Store(int64(uptime() - d))
	return l
}

func TestTheMessageOfAStuckLoopDoesNotChange(t *testing.T) {
	t.Parallel()
	early, late := loopBusyFor(time.Minute).stuck(), loopBusyFor(time.Hour).stuck()
	if early == "" || early != late {
		t.Errorf("got %q and then %q, want one message", early, late)
	}
}

func TestOnlyTheLivenessProbeLimitsTheReportForARecovery(t *testing.T) {
	t.Parallel()
	l := loopBusyFor(2 * livenessTimeout)
	l.reporting.Store(true)
	if message := l.stuck(); message != "" {
		t.Errorf("the loop counts as stuck: %s", message)
	}

	var s status
	s.chain.Store(&chainNode{loop: l})
	if reasons := s.healthy(t.Context()); len(reasons) != 1 || reasons[0].Message == "" {
		t.Errorf("the liveness probe gives %v, want one reason with a message", reasons)
	}
}
