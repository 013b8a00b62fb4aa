package payer

import (
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// lacksRecord reports whether a node calls a ticket unused that the outbox knows as used, or has sent before a loss.
func (s *NameStatus) lacksRecord() bool {
	if s.onChain == nil || s.isOnChain() || s.record == nil || s.expiredBeforeLosses {
		return false
	}
	isProposedAgain := !isCancelled(s.record) && liveTransaction(s.record, s.sender) == nil && len(s.liveFiles()) > 0
	return wasUsed(s.record, s.losses) && !isProposedAgain
}

// wasUsed reports whether a block has used the ticket of a record, or may have before a loss. A command that did not
// wait has never seen that block.
func wasUsed(record *outbox.Ticket, losses api.Losses) bool {
	switch record.State {
	case settlement.Final, settlement.Cancelled:
		return true
	case settlement.Sent, settlement.Cancelling, settlement.Superseded:
		_, mayBeUndone := lossSince(losses, record.Losses, record.Height)
		return mayBeUndone
	}
	return false
}

// isCancelled reports whether the last word of a record is a cancellation. One that was sent from a file is stored like
// a payment.
func isCancelled(record *outbox.Ticket) bool {
	tx := transactionOf(record)
	return record.State == settlement.Cancelled || tx != nil && settlement.IsCancellation(tx)
}

// refuseLostCancellation keeps a cancelled name from paying while the chain lacks its cancellation.
func (t *ticket) refuseLostCancellation() error {
	mayHaveBeenFinal := wasUsed(&t.Ticket, t.status.losses) && !t.status.expiredBeforeLosses
	if t.onChain.UsedBy != nil || !isCancelled(&t.Ticket) || !mayHaveBeenFinal {
		return nil
	}
	pending := t.pending()
	if pending != nil && settlement.CancelsTicket(&pending.Tx) {
		return otherIsPending(t, &pending.Tx)
	}
	return t.call.lostCancellation(t.label, t.Losses, t.Height, pending != nil)
}
