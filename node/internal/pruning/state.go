package pruning

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

// RunState removes old versions of the state tree until ctx ends, a bounded piece at a time, and keeps the newest ones.
// First it has the store count its records, if their number is unknown. It also has the store keep up its filter of tickets.
func (p *Pruner) RunState(ctx context.Context, keep uint64) error {
	if err := p.Store.CountRecords(ctx); err != nil && ctx.Err() == nil {
		p.Log.Error("failed to count state records; growth cannot be predicted", "error", err)
	}
	p.filterTickets(ctx)

	for pause.For(ctx, stateInterval()) {
		p.filterTickets(ctx)
		for more := true; more && ctx.Err() == nil; {
			var err error
			if more, err = p.Store.Prune(keep); err != nil {
				p.Log.Error("failed to prune old state versions; they only take space", "error", err)
				return nil
			}
		}
		p.reclaim(ctx)
	}
	return nil
}

// filterTickets logs a failure that lasts only once.
func (p *Pruner) filterTickets(ctx context.Context) {
	err := p.Store.FilterTickets(ctx)
	if err != nil && ctx.Err() == nil && !p.filterFailed {
		p.Log.Warn("failed to make the filter of used tickets, retrying; payments read more from the disk", "error", err)
	}
	p.filterFailed = err != nil
}

// stateInterval returns the time until old versions are removed again: [CheckInterval] on average. It is random because
// nodes that have started together would otherwise all flush and compact in the same moment, and delay the same blocks.
func stateInterval() time.Duration { return CheckInterval/2 + rand.N(CheckInterval) }

// reclaim returns the space of the removed versions to the disk. It logs a failure that lasts only once.
func (p *Pruner) reclaim(ctx context.Context) {
	if p.Pinned() > 0 {
		return // the state that is kept for a joining node still has these versions
	}

	p.freeing.Lock()
	defer p.freeing.Unlock()

	err := p.Store.ReclaimTree(ctx)
	if err != nil && ctx.Err() == nil && !p.reclaimFailed {
		p.Log.Warn("failed to reclaim the space of old state versions, retrying", "error", err)
	}
	p.reclaimFailed = err != nil
}
