package payer

import (
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// lacksRecord reports whether the chain lacks a transaction that the outbox has recorded: the node says that the ticket
// is unused, although a block has used it or may have (see [wasUsed]). Either the node lags, or a loss has undone that
// block. It is false if the payment can no longer be sent and has been proposed again in an approval file.
func (s *NameStatus) lacksRecord() bool {
	if s.onChain == nil || s.isOnChain() || s.record == nil || s.expiredBeforeLosses {
		return false
	}
	isProposedAgain := !isCancelled(s.record) && liveTransaction(s.record, s.sender) == nil && len(s.liveFiles()) > 0
	return wasUsed(s.record, s.losses) && !isProposedAgain
}

// wasUsed reports whether, according to the outbox's record, a block has used a ticket or may have. A command that sends
// without waiting never learns whether its transaction became final. So if there has been a loss since, that is, a
// recovery has discarded final blocks, one of those blocks may have had the transaction.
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

// isCancelled reports whether a record is in the state Cancelled, or its stored transaction is a cancellation. The state
// alone does not suffice, because a cancellation that was sent from an approval file is stored with the states of a
// payment.
func isCancelled(record *outbox.Ticket) bool {
	tx := transactionOf(record)
	return record.State == settlement.Cancelled || tx != nil && settlement.IsCancellation(tx)
}

// refuseLostCancellation fails if the outbox has the name as cancelled, but the chain does not have the cancellation, as
// after a loss. The ticket is then unused again, so the chain would accept the payment that the user has cancelled. Only
// this check stops it.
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
