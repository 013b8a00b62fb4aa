package payer

import (
	"context"

	"github.com/posnet/posnet/node/httpapi/api"
)

// NoticeLoss returns the first lost height of the losses of which no call with this outbox has been told. It reports
// each loss once, and none to an outbox that is newer.
func (e *Engine) NoticeLoss(ctx context.Context) (firstLost uint64, isNew bool) {
	if e.box == nil || e.config.Outbox.ReadOnly {
		return 0, false
	}
	losses, err := e.knownLosses(ctx)
	if err != nil || len(losses) == 0 {
		return 0, false
	}

	note := e.box.LossNote(e.genesis)
	if firstLost, isNew = losses.FirstLostSince(note.Warned); isNew {
		note.Warned = losses
		_ = e.box.PutLossNote(e.genesis, note) // otherwise the next call warns again
	}
	return firstLost, isNew && !e.boxIsNew
}

// StillLost is [Engine.FindLost] for the whole outbox, without what [Engine.Resume] sends anyway. On a chain without a
// loss, or after it has once found nothing, it only asks all nodes for their losses.
func (e *Engine) StillLost(ctx context.Context, warn func(string)) ([]*Lost, error) {
	losses, err := e.lossesToClear(ctx)
	if err != nil || len(losses) == 0 {
		return nil, err
	}
	all, complete, err := e.FindLost(ctx, LostSearch{Losses: losses}, warn)
	if err != nil {
		return nil, err
	}

	var lost []*Lost
	for _, l := range all {
		if !l.isUnfinished() && l.Status != LostSuperseded {
			lost = append(lost, l)
		}
	}
	if complete && len(lost) == 0 {
		note := e.box.LossNote(e.genesis)
		note.Cleared = losses
		_ = e.box.PutLossNote(e.genesis, note) // otherwise the next call searches again
	}
	return lost, nil
}

// lossesToClear returns the losses of the chain, unless the outbox is known to lack nothing after them.
func (e *Engine) lossesToClear(ctx context.Context) (api.Losses, error) {
	if e.box == nil {
		return nil, nil
	}
	ctx, cancel := e.stepContext(ctx)
	defer cancel()

	e.AskAllNodes(ctx)
	losses, err := e.knownLosses(ctx)
	if err != nil || len(losses) == 0 || len(losses.Since(e.box.LossNote(e.genesis).Cleared)) == 0 {
		return nil, err
	}
	return losses, nil
}
