package payer

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The blocks of a loss were made after the last kept block, and before the recovery. This file compares that period
// with the life of a transaction whose block was never seen.

// ExpiredBefore reports whether a transaction had expired by the last block that a loss has kept, so that no lost block
// had it. isKnown is false if no node has that block.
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

// RecoveredBefore reports whether the chain is known to have continued after a loss before some time.
func (e *Engine) RecoveredBefore(ctx context.Context, loss api.Loss, at time.Time) bool {
	continued := e.BlockTime(ctx, min(loss.FirstHeight+1, loss.EmptyUntil)) // the first block may be a carried one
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

// expiredBeforeLosses reports whether a stored transaction had provably expired before each loss that followed it.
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

// whyUnproven says why an expired payment may have nothing to do with any loss, or returns "" if it was valid during one.
//
// Releases up to 0.5.0 store no losses, so only the time of its file shows that a payment was sent after one. Copying
// changes that time too. It therefore counts only up to the expiry, and takes no payment off the list.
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
