// Package settlement holds the rules of a payment: what a node's answer makes of a signed transaction, and when and how
// the payment may be signed again. The Go client and the command line both follow it. docs/client-rules.md, "Pay once", states
// the same rules for all clients.
package settlement

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// State is what is known of a signed transaction. The command line stores it.
type State string

// In the first four states the transaction may still happen, so its payment must not get another nonce.
const (
	Signed     State = "signed"     // no node is known to have accepted it
	Refused    State = "refused"    // no node has accepted it
	Sent       State = "sent"       // a node accepted it
	Cancelling State = "cancelling" // its nonce may be used up by a cancellation
	Final      State = "final"
	Cancelled  State = "cancelled"  // it did not happen, as its owner wanted
	Failed     State = "failed"     // it did not happen and cannot any more: the payment may be signed again
	Superseded State = "superseded" // an equal payment used its nonce, or another payment its ticket
)

// Open reports whether the transaction may still happen.
func (s State) Open() bool { return s.Pursued() || s == Cancelling }

// Pursued reports whether the transaction may still happen, and its owner wants it to.
func (s State) Pursued() bool { return s == Signed || s == Refused || s == Sent }

// MayHaveHappened reports whether it would be wrong to call the payment refused.
func (s State) MayHaveHappened() bool { return s != Refused && s != Cancelled && s != Failed }

// Valid reports whether s is one of the constants.
func (s State) Valid() bool {
	return s.Open() || s == Final || s == Cancelled || s == Failed || s == Superseded
}

// ErrNoHistory is the error of a transaction whose nonce is used, where no node knows by which transaction.
var ErrNoHistory = errors.New("another transaction took its nonce, and no node that was asked keeps a history to show which")

// EqualPaymentError is the error of a transaction whose nonce was used by an equal payment, which may have been sent in
// its place.
type EqualPaymentError struct{ By chain.Hash }

func (e *EqualPaymentError) Error() string {
	return fmt.Sprintf("transaction %s took its nonce and is an equal payment, which may have been sent in its place", e.By)
}

// Evidence is what the caller knows about the transaction that used the nonce of its own.
type Evidence struct {
	// OtherPayment means that the outbox has that transaction for another payment.
	OtherPayment bool
	// CameFirst means that the caller chose the nonce, and that the answer to the very first request for the caller's
	// transaction already named the other one.
	CameFirst bool
}

// After returns the state that follows when a node reports the outcome o of tx. With an error, the outcome is unknown,
// unless it is a [*TicketUsedError]. A transaction with a ticket that has failed is signed again with the same ticket.
func (s State) After(tx *chain.Tx, o *api.Outcome, known Evidence) (State, error) {
	next, err := decide(tx, o, known)
	switch {
	case errors.Is(err, ErrNoHistory):
		return s, err
	case s == Cancelled && next != Final:
		return Cancelled, nil
	case err != nil:
		return Superseded, err
	case s == Cancelling && next == Sent:
		return Cancelling, nil
	case s == Cancelling && next == Failed && chain.IsTicket(tx.Nonce):
		return Cancelling, nil // anyone with the key can still use the ticket
	case s == Cancelling && next == Failed:
		return Cancelled, nil
	}
	return next, nil
}

// decide is the table of outcomes.
func decide(tx *chain.Tx, o *api.Outcome, known Evidence) (State, error) {
	switch o.Status {
	case api.OutcomePending:
		return Sent, nil
	case api.OutcomeFinal:
		return Final, nil
	case api.OutcomeExpired:
		return Failed, nil
	}
	if o.UsedBy != nil {
		return JudgeTicket(tx, o.UsedBy)
	}
	if o.By == nil {
		return "", ErrNoHistory
	}

	by := TxOf(&o.By.Tx)
	switch {
	case known.OtherPayment:
		return Failed, nil
	case SameExpiry(tx, by) && Equal(tx, by):
		return Final, nil // only the fee was changed
	case SameExpiry(tx, by) && IsCancellation(by):
		return Cancelled, nil
	case o.PayAgain && !Equal(tx, by):
		return Failed, nil
	case known.CameFirst && by.Fee <= tx.Fee:
		return Failed, nil
	}
	return "", &EqualPaymentError{o.By.Id}
}

// Paid is the final transaction that made the payment, for an outcome that leads to [Final]. It is nil if a ticket's
// block is pruned: the outcome's UsedBy then has only its ID and height.
func Paid(o *api.Outcome) *api.Transaction {
	switch {
	case o.Transaction != nil:
		return o.Transaction
	case o.UsedBy != nil:
		return o.UsedBy.Transaction
	}
	return o.By
}

// TxOf converts a transaction in an answer.
func TxOf(described *api.Tx) *chain.Tx {
	tx := &chain.Tx{
		Kind: described.Kind, From: described.From, Nonce: described.Nonce, To: described.To, Memo: []byte(described.Memo),
		Amount: uint64(described.Amount), Fee: uint64(described.Fee), ValidUntil: described.ValidUntil,
	}
	if described.MemoHex != nil {
		tx.Memo = *described.MemoHex
	}
	if described.Payload != nil {
		tx.Payload = *described.Payload
	}
	if described.Name != nil {
		tx.Name = *described.Name
	}
	return tx
}

// SignedOf is [TxOf] with the signature and the approvals, which it does not verify.
func SignedOf(described *api.Tx) *chain.SignedTx {
	signed := &chain.SignedTx{Tx: *TxOf(described), Signature: described.Signature}
	for _, a := range described.ApprovalList() {
		signed.Approvals = append(signed.Approvals, chain.Approval{Account: a.Account, Key: a.Key, Signature: a.Signature})
	}
	return signed
}

// Equal reports whether two transactions are the same payment for the recipient.
func Equal(a, b *chain.Tx) bool {
	return a.Kind == b.Kind && a.To == b.To && a.Amount == b.Amount && bytes.Equal(a.Memo, b.Memo) && bytes.Equal(a.Payload, b.Payload)
}

// SameExpiry reports whether other was derived from tx. A part of validUntil is random, so it identifies a payment.
func SameExpiry(tx, other *chain.Tx) bool {
	return tx.ValidUntil != 0 && tx.ValidUntil == other.ValidUntil
}

// Cancellation is the transaction that uses up the nonce of tx, and that every client recognises.
func Cancellation(tx *chain.Tx, fee uint64) *chain.Tx {
	return &chain.Tx{
		Kind: chain.TxTransfer, From: tx.From, To: tx.From, Amount: 1,
		Nonce: tx.Nonce, ValidUntil: tx.ValidUntil, Fee: fee,
	}
}

// IsCancellation reports whether a transaction has the form of a [Cancellation], or of one [WithoutPOS].
func IsCancellation(tx *chain.Tx) bool {
	return tx.Kind == chain.TxTransfer && tx.To == tx.From && tx.Amount == 1 && len(tx.Memo) == 0 || cancelsWithoutPOS(tx)
}

// ReplacementFee is the least fee with which a transaction replaces a pending one of this fee.
func ReplacementFee(fee uint64) uint64 { return fee + max(1, (fee+9)/10) }

// WithFee returns tx with a fee of at least the given one that also replaces tx in a pool. It has the same nonce, so at
// most one of the two becomes final.
func WithFee(tx *chain.Tx, fee uint64) *chain.Tx {
	raised := *tx
	raised.Fee = max(fee, ReplacementFee(tx.Fee))
	return &raised
}
