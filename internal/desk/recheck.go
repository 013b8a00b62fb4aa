package desk

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/httpapi/api"
)

// recheck compares closed requests with a chain that has lost blocks, the latest first. Each result is durable, so a
// restart continues the work. A round checks only so many, so that new approvals do not wait for thousands.
func (w *watcher) recheck(ctx context.Context, records []store.Record, losses api.Losses, round *Round) error {
	due := slices.DeleteFunc(closedOf(records), func(record store.Record) bool {
		return !isUnchecked(record, losses) || w.warned[record.ID]
	})
	batch := due[:min(len(due), w.desk.limits.checks)]
	round.Unchecked = len(due) - len(batch)

	for _, record := range batch {
		if _, err := w.advance(ctx, record.ID, round); err != nil {
			return err
		}
	}
	return nil
}

// probe finds lost requests if the nodes are of release 0.5.0 or older, and publish no losses. It looks at the requests
// that have ended last, until one is still on the chain.
func (w *watcher) probe(ctx context.Context, records []store.Record, round *Round) error {
	closed := closedOf(records)
	for _, record := range closed[:min(len(closed), w.desk.limits.checks)] {
		if record.Rejected != nil {
			continue
		}
		if isOnChain, err := w.advance(ctx, record.ID, round); err != nil || isOnChain {
			return err
		}
	}
	return nil
}
