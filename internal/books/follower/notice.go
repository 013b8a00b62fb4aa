package follower

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	// noticeType does not begin with "entry.", so that a receiver cannot take a notice for an entry of a new kind.
	noticeType = "entries.undone"
	// lossManual is where the rule of the receiver is.
	lossManual = "docs/webhooks.md#after-a-loss"
)

// Notice tells a receiver to undo the entries that it holds from FirstHeight to LastHeight, and to forget their ids. All
// entries that the chain has in that range follow it.
type Notice struct {
	// ID is the same whenever a sender reports this recovery, so that a receiver acts only once.
	ID          string     `json:"id"`
	Kind        string     `json:"kind"`
	FirstHeight uint64     `json:"firstHeight"`
	LastHeight  uint64     `json:"lastHeight"`
	Recovery    chain.Hash `json:"recovery"`
}

// noticeOf returns the notice of a loss. lastRead is the last lost block that the sender has read, or 0. It lies beyond
// the empty blocks if the recovery has skipped too few.
func noticeOf(loss api.Loss, lastRead uint64) *Notice {
	return &Notice{
		ID:          fmt.Sprintf("undone-%x", loss.Recovery[:8]),
		Kind:        "undone",
		FirstHeight: loss.FirstHeight,
		LastHeight:  max(loss.EmptyUntil, lastRead),
		Recovery:    loss.Recovery,
	}
}

// DescribeLoss begins every message about a loss.
func DescribeLoss(firstHeight uint64) string {
	return fmt.Sprintf("a recovery has undone blocks, and the first lost height is %d", firstHeight)
}

// undo makes sure that the receiver has undone the entries of a notice, and then stores the checkpoint at which the delivery
// continues. After a crash in between, the next run repeats the notice before any entry. reason says why the receiver
// may hold such entries.
func (f *follower) undo(ctx context.Context, n *Notice, resume Checkpoint, reason string) (Checkpoint, error) {
	switch {
	case f.cfg.NotifyOfLoss:
		if err := f.notify(ctx, n); err != nil {
			return resume, err
		}
		f.log.warn("a loss was reported", fmt.Sprintf("%s; notice %s was delivered", DescribeLoss(n.FirstHeight), n.ID))
	case f.cfg.Undone == n.FirstHeight && resume.UsedUndone != f.cfg.Undone:
		resume.UsedUndone = f.cfg.Undone
		f.log.note("a loss was acknowledged", DescribeLoss(n.FirstHeight)+"; continuing there, as --undone says")
	default:
		return resume, f.stopAt(n, reason)
	}
	return resume, f.store(ctx, resume)
}

// stopAt is the error for a loss that a person has to acknowledge.
func (f *follower) stopAt(n *Notice, reason string) error {
	cause := fmt.Sprintf("stopped, because %s: %s; undo what the receiver holds of the heights %d to %d, and delete those ids",
		DescribeLoss(n.FirstHeight), reason, n.FirstHeight, n.LastHeight)
	code := termination.Loss
	if f.cfg.Undone == n.FirstHeight {
		code = termination.RepeatedLoss
	}
	err := fmt.Errorf("%s; %s; see %s", cause, f.remedy(n), lossManual)
	return termination.With(err, termination.Reason{Code: code, Cause: cause, Height: n.FirstHeight})
}

// remedy says how to continue after a stop.
func (f *follower) remedy(n *Notice) string {
	switch {
	case f.cursor.path == "":
		return fmt.Sprintf("then begin again with --from %d", n.FirstHeight)
	case f.cfg.Undone == n.FirstHeight:
		return fmt.Sprintf("--undone has acknowledged an earlier loss at that height, so remove it until this message "+
			"changes, and then continue with --undone %d", n.FirstHeight)
	}
	return fmt.Sprintf("then continue with --undone %d, or let a receiver that handles %s do that with --on-loss notify",
		n.FirstHeight, noticeType)
}
