package client

import (
	"context"

	"github.com/posnet/posnet/node/chain"
)

// Outbox stores the signed transaction of each payment under the payment's name, which is its idempotency key. A retry
// then sends the stored transaction instead of signing a second payment. The best place for an outbox is the database
// in which the program keeps its orders. [DirOutbox] keeps it in files.
//
// Pay also stores a copy of each transaction under a name that begins with "posnet-tx-". It needs that index when a
// transaction with equal contents but another expiry has used a payment's nonce. If the index has that transaction, it
// is a separate payment, and Pay signs again. Otherwise it may be this payment, resent by hand. An outbox may refuse
// such names; the outcome can then remain unknown.
type Outbox interface {
	// Get returns what is kept for a name, or nil. It must return an error, not nil, if the value cannot be read.
	Get(ctx context.Context, name string) (signed []byte, err error)
	// Put is an atomic compare-and-swap: it stores signed under name only if the stored value is still old, which is
	// nil for a new name. It must not return before the write is durable, because the transaction is sent next. If the
	// outbox has another value, another call was first: Put changes nothing and returns nil.
	Put(ctx context.Context, name string, signed, old []byte) error
}

// TicketOutbox is an [Outbox] that can make tickets the default, as if every payment had set Payment.Ticket. A ticket
// is a nonce that is derived from the payment's name, and the chain accepts it only once. On protocol version 3, a name
// that the outbox does not hold then gets its ticket, so that two copies of a program pay once even if they do not
// share the outbox.
type TicketOutbox interface {
	Outbox
	// ImpliesTickets reports whether new names get their tickets.
	ImpliesTickets(ctx context.Context) (bool, error)
}

const (
	indexPrefix = "posnet-tx-"
	indexDigits = 32 // of the transaction's ID
)

func indexName(id chain.Hash) string { return indexPrefix + id.String()[:indexDigits] }

// addToIndex ignores errors: without the entry an outcome may remain unknown, but nothing is paid twice.
func addToIndex(ctx context.Context, box Outbox, id chain.Hash, raw []byte) {
	if !isIndexed(ctx, box, id) {
		_ = box.Put(ctx, indexName(id), raw, nil)
	}
}

// isIndexed reports whether a transaction was signed for a payment of this outbox.
func isIndexed(ctx context.Context, box Outbox, id chain.Hash) bool {
	raw, err := box.Get(ctx, indexName(id))
	if err != nil {
		return false
	}
	signed, err := chain.DecodeTx(raw)
	return err == nil && signed.Tx.ID() == id
}
