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

// NoteListed stores the losses that a person has been shown, for [Engine.WarnOfMissedLoss]. It writes even to an outbox
// that is only read, but creates none.
func (e *Engine) NoteListed(losses api.Losses) {
	if e.box == nil || !e.box.Exists() {
		return
	}
	if note := e.box.LossNote(e.genesis); len(losses.Since(note.Warned)) > 0 {
		note.Warned = losses
		_ = e.box.PutLossNote(e.genesis, note) // only a warning depends on it
	}
}

// WarnOfMissedLoss warns if all nodes show fewer losses than the outbox has noted. That is no reason to refuse a payment,
// because the rehearsal of a restore leaves such a note too.
func (e *Engine) WarnOfMissedLoss(ctx context.Context, warn func(format string, args ...any)) {
	if e.box == nil {
		return
	}
	noted := e.box.LossNote(e.genesis).Warned
	if mark, _ := e.config.Nodes.LossMark(); mark.Count >= len(noted) {
		return
	}
	e.AskAllNodes(ctx)
	if mark, _ := e.config.Nodes.LossMark(); mark.Count < len(noted) {
		warn("this machine has seen a recovery that the nodes do not show, so what they call final from height %d on may "+
			"be lost: ask a recovered node with --node. If that recovery was a rehearsal, delete %s",
			noted[mark.Count].FirstHeight, e.box.LossNotePath(e.genesis))
	}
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
