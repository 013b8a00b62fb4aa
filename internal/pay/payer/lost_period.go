package payer

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A loss is a range of final blocks that a recovery has undone. If the outbox has a transaction but never learned its
// outcome, one of those blocks may have had it. They were made after the last block that the recovery kept, and before
// the recovery itself. This file checks whether the transaction was valid at any time in that period.

// ExpiredBefore reports whether a transaction with this validUntil had already expired at the last block before a loss,
// so that none of the undone blocks can have had it. isKnown is false if that takes the block's time, and no node has
// the block.
func (e *Engine) ExpiredBefore(ctx context.Context, loss api.Loss, validUntil uint64) (expired, isKnown bool) {
	expiry, isTime := chain.TimeUntil(validUntil)
	if !isTime {
		return validUntil != 0 && validUntil < loss.FirstHeight, true
	}
	kept := e.BlockTime(ctx, loss.FirstHeight-1)
	if kept == nil {
		return false, false
	}
	return !expiry.After(kept.Time), true
}

// RecoveredBefore reports whether the recovery that caused a loss is known to have happened before the time at. It
// compares at with the time of one of the first blocks after the recovery, and returns false if no node has that block.
func (e *Engine) RecoveredBefore(ctx context.Context, loss api.Loss, at time.Time) bool {
	// Prefer the second block: the recovery may have carried the first over from the old chain, with its old time.
	continued := e.BlockTime(ctx, min(loss.FirstHeight+1, loss.EmptyUntil))
	return continued != nil && continued.Before(at)
}

// isUnfinished reports whether the outbox lacks the outcome of the transaction.
func (l *Lost) isUnfinished() bool {
	if l.entry != nil {
		return l.entry.Open()
	}
	return l.record.State.Open()
}

// wasSeenFinal reports whether the outbox or the archive knows that a block had the transaction.
func (l *Lost) wasSeenFinal() bool { return l.Height > 0 || l.inArchive || !l.isUnfinished() }

// expiredBeforeLosses reports whether a stored transaction is certainly in no undone block: it was never seen in a
// block, there have been losses since it was stored, and it had expired before each of them.
func (c *call) expiredBeforeLosses(ctx context.Context, l *Lost) bool {
	if l.wasSeenFinal() {
		return false
	}
	later := c.losses.Since(l.seen())
	for _, loss := range later {
		if expired, _ := c.engine.ExpiredBefore(ctx, loss, l.Tx.ValidUntil); !expired {
			return false
		}
	}
	return len(later) > 0
}

// whyUnproven is for an expired payment that was never seen in a block. It returns the reason to doubt that a loss has
// undone the payment, or "" if the payment was valid during a loss, or is not of that kind.
//
// Releases up to 0.5.0 do not store the chain's losses with a payment, so only the modification time of its file shows
// that it was sent after a recovery. That is weak evidence, because copying the outbox changes the time too. A time
// after the payment's expiry is therefore ignored, and a doubtful payment is still listed, as [LostUnknown].
func (c *call) whyUnproven(ctx context.Context, l *Lost) (reason string) {
	if l.wasSeenFinal() || l.Cancellation {
		return ""
	}
	stored := c.storedAt(l)
	expiry, isTime := chain.TimeUntil(l.Tx.ValidUntil)
	mayBeSentThen := !isTime || stored.Before(expiry)

	for _, loss := range c.losses.Since(l.seen()) {
		switch expired, isKnown := c.engine.ExpiredBefore(ctx, loss, l.Tx.ValidUntil); {
		case expired:
		case !isKnown:
			reason = "no node has the block that shows whether it had expired before the loss"
		case mayBeSentThen && c.engine.RecoveredBefore(ctx, loss, stored):
			reason = "it was stored after the recovery, and has expired"
		default:
			return ""
		}
	}
	return reason
}

func (c *call) storedAt(l *Lost) time.Time {
	if l.entry != nil {
		return c.engine.box.UnfinishedStoredAt(l.entry)
	}
	return c.engine.box.TicketStoredAt(l.record)
}
