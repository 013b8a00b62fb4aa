package client

import (
	"context"

	"github.com/posnet/posnet/node/chain"
)

// Outbox stores the signed transaction of each payment under the payment's name, which is its idempotency key. It is
// optional, because the chain pays a name once. With it, a retry needs no new signature, knows of a transaction that is
// still under way, and recognises its payment after the nodes have pruned the block. The best place for an outbox is the
// database in which the program keeps its orders. [DirOutbox] keeps it in files.
//
// Keep an outbox of release 0.10.0 or earlier: it can hold payments without a ticket, which the chain does not know by
// their names.
type Outbox interface {
	// Get returns what is kept for a name, or nil. It must return an error, not nil, if the value cannot be read.
	Get(ctx context.Context, name string) (signed []byte, err error)
	// Put is an atomic compare-and-swap: it stores signed under name only if the stored value is still old, which is
	// nil for a new name. It must not return before the write is durable, because the transaction is sent next. If the
	// outbox has another value, another call was first: Put changes nothing and returns nil.
	Put(ctx context.Context, name string, signed, old []byte) error
}

// stored is a signed transaction, and what a call knows about it.
type stored struct {
	raw []byte
	tx  *chain.Tx

	unaccepted bool // it comes from this call, and it is certain that no node has accepted it
}

// decoded reads a transaction that has been signed or verified.
func decoded(raw []byte) *chain.SignedTx {
	signed, _ := chain.DecodeTx(raw)
	return signed
}
