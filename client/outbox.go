package client

import (
	"context"

	"github.com/posnet/posnet/node/chain"
)

// Outbox keeps signed payments by their names, best in the database in which the program keeps its orders. [DirOutbox]
// keeps them in files.
//
// Pay also stores a copy of each transaction under a name that begins with "posnet-tx-". That index tells two payments
// with equal contents from one that was resent by hand. An outbox may refuse such names; the outcome of such a pair of
// payments can then remain unknown.
type Outbox interface {
	// Get returns what is kept for a name, or nil. It must return an error, not nil, if the value cannot be read.
	Get(ctx context.Context, name string) (signed []byte, err error)
	// Put replaces old, which is nil at first, by signed, and returns when it is durable: nothing is sent before. If the
	// outbox has something other than old, another call was first, and Put changes nothing.
	Put(ctx context.Context, name string, signed, old []byte) error
}

// TicketOutbox is an [Outbox] that can ask for tickets in place of its callers. On protocol version 3, a name that it
// does not hold then gets its ticket, so that two copies of a program pay once even if they do not share the outbox.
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
