package desk

import (
	"context"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// recheck compares closed requests with the chain, the latest first: after a loss, or if their records are missing or
// outdated, as after an upgrade. Each result is durable, so a restart continues the work. A round checks only so many, so
// that new approvals do not wait for thousands.
func (w *watcher) recheck(ctx context.Context, closed []store.Record, losses api.Losses, round *Round) error {
	d := w.desk
	var due []chain.Hash
	for _, record := range closed {
		if !w.warned[record.ID] && (isUnchecked(record, losses) || !d.history.IsCurrent(record)) {
			due = append(due, record.ID)
		}
	}

	swept := min(len(w.unended), max(d.limits.checks-len(due), 0))
	due = append(due, w.unended[:swept]...)
	w.unended = w.unended[swept:]
	batch := due[:min(len(due), d.limits.checks)]
	round.Unchecked = len(due) - len(batch) + len(w.unended)

	for _, id := range batch {
		if _, err := w.advance(ctx, id, round); err != nil {
			return err
		}
	}
	return nil
}

// probe finds lost requests if the nodes are of release 0.5.0 or older, and publish no losses. It looks at the requests
// that have ended last, until one is still on the chain.
func (w *watcher) probe(ctx context.Context, records []store.Record, round *Round) error {
	d := w.desk
	hasDirectory := map[chain.Hash]bool{}
	for _, record := range records {
		hasDirectory[record.ID] = true
	}

	var latest []chain.Hash
	for _, record := range closedOf(records) {
		if record.Rejected == nil {
			latest = append(latest, record.ID)
		}
	}
	for _, found := range d.history.Search(history.Query{}, 0, len(records)+d.limits.checks) {
		if !hasDirectory[found.ID] && !found.Marks.Rejected {
			latest = append(latest, found.ID)
		}
	}

	for _, id := range latest[:min(len(latest), d.limits.checks)] {
		if isOnChain, err := w.advance(ctx, id, round); err != nil || isOnChain {
			return err
		}
	}
	return nil
}
