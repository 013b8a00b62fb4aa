package settlement

import "github.com/posnet/posnet/node/chain"

// CountsAsCancellation reports whether clients take a transaction for the cancellation of whatever else has its nonce
// or ticket. With an ordinary nonce, a transfer of another amount or with a memo to its own sender is only a transfer.
func CountsAsCancellation(tx *chain.Tx) bool {
	if chain.IsTicket(tx.Nonce) {
		return CancelsTicket(tx)
	}
	return IsCancellation(tx)
}
