package payer

import (
	"context"

	"github.com/posnet/posnet/node/httpapi/api"
)

// NoticeLoss lets a command warn once of each loss, that is, of final blocks that a recovery has undone. If the chain
// has losses that the outbox has not noted yet, it notes them, and returns the first lost height and true. isNew is
// false if [Connect] has just created the outbox, because no earlier loss can have undone its payments.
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

// NoteListed notes in the outbox that the user has been shown these losses, so that [Engine.WarnOfMissedLoss] can
// recognise nodes that lack them later. It writes even if [Outbox.ReadOnly] is set, but does not create an outbox.
func (e *Engine) NoteListed(losses api.Losses) {
	if e.box == nil || !e.box.Exists() {
		return
	}
	if note := e.box.LossNote(e.genesis); len(losses.Since(note.Warned)) > 0 {
		note.Warned = losses
		_ = e.box.PutLossNote(e.genesis, note) // only a warning depends on it
	}
}

// WarnOfMissedLoss warns if all nodes show fewer losses than the outbox has noted. They may have missed a recovery, and
// what they report as final may be lost. It only warns, and refuses no payment, because the note may also come from a
// rehearsal: a test of a restore, whose recovery the real chain never has.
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

// StillLost returns the lost transactions of the whole outbox, as [Engine.FindLost] does. It leaves out those that are
// superseded, and those that are unfinished, which [Engine.Resume] sends anyway.
//
// The search reads the whole outbox, so a complete one that finds nothing is noted there. Until the next loss, and on a
// chain without any, StillLost then only asks the nodes for their losses.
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

// lossesToClear returns the losses of the chain if the outbox must be searched for lost payments. It returns nil if
// there are none, or if an earlier search has covered all of them and found nothing.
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
