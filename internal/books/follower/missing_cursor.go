package follower

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// A sender that begins without a cursor file may replace one whose volume was lost. It cannot know which entries its
// receiver has inherited from that one, so it halts before each loss until that is settled: see [Checkpoint.UnsureAbove].

// unsureAbove is [Checkpoint.UnsureAbove] for a sender that begins at the height from.
func (f *follower) unsureAbove(status *api.Status, from uint64) uint64 {
	const everyLoss = 1 // none begins at the first block

	switch known := f.cfg.KnownLosses; {
	case known != nil:
		isListed := known.Count > 0 && known.Count <= len(status.Losses) && status.Losses[:known.Count].Mark() == *known
		if isListed {
			return status.Losses[known.Count-1].FirstHeight
		}
		return everyLoss
	case f.cfg.NotifyOfLoss:
		return everyLoss
	}
	return from // a person who begins at a lost height has reconciled
}

// warnOfLossesAbove is for a follower that prints, and so has no receiver to protect.
func (f *follower) warnOfLossesAbove(losses api.Losses, from uint64) {
	for _, loss := range losses {
		if loss.FirstHeight > from {
			f.log.warn("blocks were lost", fmt.Sprintf("%s; entries of the heights %d to %d that were read before it are void",
				DescribeLoss(loss.FirstHeight), loss.FirstHeight, loss.EmptyUntil))
		}
	}
}

// settle returns where the delivery continues after a loss that the cursor has reached.
func (f *follower) settle(ctx context.Context, at Checkpoint, loss api.Loss) (Checkpoint, error) {
	if at.height() > loss.EmptyUntil {
		return f.settleEarlier(ctx, at, loss)
	}

	resume, err := f.locate(ctx, at, api.CursorAt(at.GenesisHash, loss.FirstHeight))
	if err != nil {
		return at, err
	}
	f.progress.backTo(loss.FirstHeight - 1)
	return f.undo(ctx, noticeOf(loss, 0), resume.settled(loss),
		"this sender began without a cursor file, and cannot know whether its receiver is new or has undone that loss")
}

// settleEarlier handles a loss that lies wholly before the first block of this sender. Its range is not delivered again,
// so a notice is only right if the chain has no entry there.
func (f *follower) settleEarlier(ctx context.Context, at Checkpoint, loss api.Loss) (Checkpoint, error) {
	at = at.settled(loss)
	if f.cfg.NotifyOfLoss {
		isEmpty, err := f.hasNoEntries(ctx, at.GenesisHash, loss)
		if err != nil {
			return at, err
		}
		if isEmpty {
			return f.undo(ctx, noticeOf(loss, 0), at, "")
		}
	}

	f.log.warn("blocks were lost", fmt.Sprintf("%s; this sender begins after that, so a receiver that is not new "+
		"may still hold lost entries of the heights %d to %d; see %s",
		DescribeLoss(loss.FirstHeight), loss.FirstHeight, loss.EmptyUntil, lossManual))
	return at, f.store(ctx, at)
}

// hasNoEntries reports whether the chain is known to have no entry for the receiver in the range of a loss.
func (f *follower) hasNoEntries(ctx context.Context, genesis chain.Hash, loss api.Loss) (bool, error) {
	cursor := api.CursorAt(genesis, loss.FirstHeight)
	for {
		page, err := f.read(ctx, cursor, chain.Hash{}, 0)
		switch {
		case client.Code(err) == api.CodePruned:
			return false, nil
		case err != nil:
			return false, err
		case len(page.Entries) > 0:
			return page.Entries[0].Height > loss.EmptyUntil, nil
		case !page.More || page.Height > loss.EmptyUntil:
			return page.CompleteHeight() >= loss.EmptyUntil, nil
		}
		cursor = page.Next
	}
}

// deliverBelow delivers the entries of a page that come before a loss, and returns the checkpoint at that loss.
func (f *follower) deliverBelow(ctx context.Context, at Checkpoint, page *api.EntryPage, loss api.Loss) (Checkpoint, error) {
	end, err := f.locate(ctx, at, api.CursorAt(at.GenesisHash, loss.FirstHeight))
	if err != nil {
		return at, err
	}
	below := slices.DeleteFunc(page.Entries, func(e api.Entry) bool { return e.Height >= loss.FirstHeight })
	return f.deliverPage(ctx, at, below, end)
}

// hasReachedRunningChain reports whether a page ends where a running chain has ended since this process began. An earlier
// sender has then delivered nothing that this one does not know.
func (f *follower) hasReachedRunningChain(ctx context.Context, page *api.EntryPage) (bool, error) {
	if page.More {
		return false, nil
	}
	if f.running == nil {
		status, err := f.status(ctx)
		if err != nil {
			return false, err
		}
		f.noteRunning(status)
	}
	return f.running != nil && page.Height >= f.running.Height, f.checkMark()
}

func (f *follower) noteRunning(status *api.Status) {
	if isRunning(status) {
		f.running = status
	}
}
