package client

import (
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// ticketOf is one ticket of one account.
type ticketOf struct {
	account chain.Address
	ticket  uint64
}

// inFlight remembers the tickets with which earlier calls have left a transaction that a node may have accepted. Without
// an outbox, nothing else keeps a later call from reporting such a payment as refused.
type inFlight struct {
	mu    sync.Mutex
	until map[ticketOf]uint64 // the latest validUntil of those transactions
}

// get returns 0 if no transaction is in flight.
func (f *inFlight) get(t ticketOf) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.until[t]
}

func (f *inFlight) add(t ticketOf, validUntil uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.until == nil {
		f.until = map[ticketOf]uint64{}
	}
	f.until[t] = max(f.until[t], validUntil)
}

// drop forgets the transactions that are valid no longer than validUntil.
func (f *inFlight) drop(t ticketOf, validUntil uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.until[t] <= validUntil {
		delete(f.until, t)
	}
}
