package settlement

import (
	"bytes"

	"github.com/posnet/posnet/node/chain"
)

// CountsAsCancellation reports whether clients take a transaction for the cancellation of whatever else has its nonce
// or ticket. With an ordinary nonce, a transfer of another amount or with a memo to its own sender is only a transfer.
func CountsAsCancellation(tx *chain.Tx) bool {
	if chain.IsTicket(tx.Nonce) {
		return CancelsTicket(tx)
	}
	return IsCancellation(tx)
}

// WithoutPOS returns a [TicketCancellation] in the form for a sender whose balance is only the fee, which may be 0, so
// that it cannot transfer a base unit to itself. validator is any registered one, such as the first of the genesis.
//
// The form is an adjust that may add nothing to a bond, and has the largest target. It therefore changes no stake, even
// if the sender has some. Any other transaction, and that of a sender with another balance, is returned as it is.
func WithoutPOS(tx *chain.Tx, balance uint64, validator chain.Address) *chain.Tx {
	if balance != tx.Fee || !IsCancellation(tx) || !chain.IsTicket(tx.Nonce) {
		return tx
	}
	return &chain.Tx{
		Kind: chain.TxAdjust, From: tx.From, To: validator, Payload: chain.TargetPayload(chain.MaxSupply),
		Nonce: tx.Nonce, ValidUntil: tx.ValidUntil, Fee: tx.Fee, Name: tx.Name,
	}
}

// cancelsWithoutPOS reports whether a transaction has the form that [WithoutPOS] gives it.
func cancelsWithoutPOS(tx *chain.Tx) bool {
	isEmptyAdjust := tx.Kind == chain.TxAdjust && tx.Amount == 0 && len(tx.Memo) == 0
	return isEmptyAdjust && chain.IsTicket(tx.Nonce) && bytes.Equal(tx.Payload, chain.TargetPayload(chain.MaxSupply))
}
