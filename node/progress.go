package node

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/replica"
)

// stalledChecks is for how many checks a node must lag without gaining a block, until it counts as stalled.
const stalledChecks = 5

// lags reports whether a node is too far behind the chain to be ready.
func lags(v *replica.View, p catchup.Progress) bool {
	if v.DiskFull {
		// It will not get even one block. If no others have one, the chain has halted, and payers should learn why.
		return p.Target > p.Height
	}

	// A removal in the first block that the node lacks takes effect SetDelay blocks later.
	const leastLag = 4 // healthy nodes of a busy chain differ by fewer blocks
	mayHaveLeftSet := p.Target >= p.Height+max(v.Params.SetDelay, leastLag)
	return mayHaveLeftSet || behind(p)
}

// stallDetector tells a node that cannot follow the chain from one that is catching up.
type stallDetector struct {
	height uint64 // at the last check
	checks int    // how many in a row have found the node lagging at that height
}

func (d *stallDetector) check(v *replica.View, p catchup.Progress) httpapi.Progress {
	lagging := lags(v, p)
	if lagging && p.Height == d.height {
		d.checks++
	} else {
		*d = stallDetector{height: p.Height}
	}

	if (lagging && v.DiskFull) || d.checks >= stalledChecks {
		return httpapi.Stalled
	}
	return httpapi.Progressing
}

// watchProgress reports the node's progress each second, until ctx ends. It must neither log nor use the disk: either
// may be what hangs.
func (s *status) watchProgress(ctx context.Context, report func(httpapi.Progress)) error {
	var stall stallDetector
	wasStuck := false
	return pause.Every(ctx, time.Second, func() error {
		c := s.chain.Load()
		if c == nil {
			return nil
		}

		isStuck := c.loop.stuck() != ""
		switch {
		case !isStuck:
			report(stall.check(c.reader.View(), c.catchup.Progress()))
		case wasStuck: // a single check proves nothing: the whole process may have been paused
			report(httpapi.Stuck)
		}
		wasStuck = isStuck
		return nil
	})
}
