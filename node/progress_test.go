package node

import (
	"testing"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/replica"
)

func TestANodeIsStalledOnlyIfTheChainContinuesWithoutIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		diskFull  bool
		lag, gain uint64 // in blocks, at each check
		want      httpapi.Progress
	}{
		"the chain has halted":           {want: httpapi.Progressing},
		"all disks are full":             {diskFull: true, want: httpapi.Progressing},
		"only its own disk is full":      {diskFull: true, lag: 1, want: httpapi.Stalled},
		"it catches up":                  {lag: 100, gain: 1, want: httpapi.Progressing},
		"it is behind and gets no block": {lag: 100, want: httpapi.Stalled},
	} {
		var d stallDetector
		var got httpapi.Progress
		for i := range uint64(stalledChecks + 1) {
			height := 7 + i*c.gain
			got = d.check(&replica.View{DiskFull: c.diskFull}, catchup.Progress{Height: height, Target: height + c.lag})
		}
		if got != c.want {
			t.Errorf("%s: progress %d, want %d", name, got, c.want)
		}
	}
}
