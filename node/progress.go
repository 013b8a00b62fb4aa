package node

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/pause"
)

// stalledChecks is for how many checks a node must be behind without gaining a block, until it counts as stalled.
const stalledChecks = 5

// stallDetector tells a node that cannot follow the chain from one that is catching up.
type stallDetector struct {
	height uint64 // at the last check
	checks int    // how many in a row have found the node behind at that height
}

func (d *stallDetector) check(v *replica.View, p lag.Progress) httpapi.Progress {
	lacksBlocks := p.Behind && p.Target > p.Height // a node stays behind for some seconds after a relapse
	if lacksBlocks && p.Height == d.height {
		d.checks++
	} else {
		*d = stallDetector{height: p.Height}
	}

	if (lacksBlocks && v.DiskFull) || d.checks >= stalledChecks {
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

		progress := c.lag.progress()
		isStuck := c.loop.stuck() != ""
		switch {
		case !isStuck:
			report(stall.check(c.reader.View(), progress))
		case wasStuck: // a single check proves nothing: the whole process may have been paused
			report(httpapi.Stuck)
		}
		wasStuck = isStuck
		return nil
	})
}
