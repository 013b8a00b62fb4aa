package settlement

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// TicketUsedError is the error of a payment whose ticket was used for something else. The payment can never happen
// under this name.
type TicketUsedError struct {
	ID     chain.Hash // of the transaction that used the ticket
	Height uint64
}

func (e *TicketUsedError) Error() string {
	return fmt.Sprintf("transaction %s in block %d has used its ticket for something else", e.ID, e.Height)
}

// UnreadableTicketError is the error of a payment whose ticket was used by a transaction that no node shows. The payment
// may have happened. The error is an [ErrNoHistory].
type UnreadableTicketError struct {
	ID     chain.Hash // of the transaction that used the ticket
	Height uint64
}

func (e *UnreadableTicketError) Error() string {
	return fmt.Sprintf("transaction %s in block %d has used its ticket, and no node that was asked shows what it paid", e.ID, e.Height)
}

// Is makes the error an [ErrNoHistory].
func (e *UnreadableTicketError) Is(target error) bool { return target == ErrNoHistory }

// JudgeTicket returns what has become of the payment want, whose ticket is used: [Final], [Cancelled], a
// [*TicketUsedError] or an [*UnreadableTicketError]. want needs no fee and no expiry.
//
// used is the record of want's own ticket, or the one that has replaced want according to its outcome. For a deal of a run,
// the record of the name does not say whether that deal is paid.
func JudgeTicket(want *chain.Tx, used *api.UsedBy) (State, error) {
	if used.Tag != "" {
		return judgeRecord(want, used)
	}
	_, state, err := JudgeUse(used, func(by *chain.Tx) bool { return SamePayments(want, by) }, want)
	return state, err
}

// JudgeUse is [JudgeTicket] for a payment whose transactions isMadeBy recognises. It also returns the transaction that
// used the ticket, unless that is unreadable. The caller's own transactions, which may be nil, help if it is pruned.
func JudgeUse(used *api.UsedBy, isMadeBy func(*chain.Tx) bool, own ...*chain.Tx) (*chain.Tx, State, error) {
	by := userOf(used, own)
	switch {
	case by == nil:
		return nil, "", &UnreadableTicketError{ID: used.Id, Height: used.Height}
	case isMadeBy(by):
		return by, Final, nil
	case CancelsTicket(by):
		return by, Cancelled, nil
	}
	return by, "", &TicketUsedError{ID: used.Id, Height: used.Height}
}

// userOf returns the transaction that used a ticket, or nil. The ID decides, because an answer may lack a part of it.
func userOf(used *api.UsedBy, candidates []*chain.Tx) *chain.Tx {
	if used.Transaction != nil {
		candidates = append(slices.Clip(candidates), TxOf(&used.Transaction.Tx))
	}
	for _, tx := range candidates {
		if tx != nil && tx.ID() == used.Id {
			return tx
		}
	}
	return nil
}

// UseOf returns the record of the ticket in the outcome of a transaction, or nil if the outcome has none.
func UseOf(o *api.Outcome) *api.UsedBy {
	if o.Status == api.OutcomeFinal && o.Transaction != nil {
		return &api.UsedBy{Id: o.Id, Height: o.Transaction.Height, Transaction: o.Transaction}
	}
	return o.UsedBy
}

// SamePayments reports whether two transactions of one sender have the same effect, whatever their fees and expiries.
// The order of a deal's parts does not matter, and a transfer equals a deal with that part alone. Both forms of a
// cancellation are the same.
func SamePayments(a, b *chain.Tx) bool {
	return a.From == b.From && (Equal(a, b) || chain.SamePayments(a, b) || IsCancellation(a) && IsCancellation(b))
}

// TicketCancellation is the transaction that uses up a ticket. The ticket is cancelled only when it is final.
func TicketCancellation(from chain.Address, ticket, validUntil, fee uint64) *chain.Tx {
	return Cancellation(&chain.Tx{From: from, Nonce: ticket, ValidUntil: validUntil}, fee)
}

// CancelsTicket reports whether a transaction is a transfer to its own sender, or a cancellation [WithoutPOS].
func CancelsTicket(tx *chain.Tx) bool {
	return tx.Kind == chain.TxTransfer && tx.To == tx.From || cancelsWithoutPOS(tx)
}

// CancellationFee is the fee for a cancellation of this weight. pending is the transaction that waits with the ticket,
// or nil. The fee replaces it in a pool, unless it is a cancellation too.
func CancellationFee(minFee, weight uint64, pending *api.Transaction) uint64 {
	if pending == nil || CancelsTicket(TxOf(&pending.Tx)) {
		return minFee * weight
	}
	return max(minFee, ReplacementFee(uint64(pending.Tx.Fee))) * weight
}
