package client

import (
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
)

// ticketOf is one ticket of one account.
type ticketOf struct {
	account chain.Address
	ticket  uint64
}

// inFlight remembers the tickets with which earlier calls have left a transaction that a node may have accepted. Without
// an outbox, nothing else keeps a later call from reporting such a payment as refused, or its name as unused.
type inFlight struct {
	mu   sync.Mutex
	left map[ticketOf]*chain.Tx // of those transactions, the one that expires last
	// sending has a transaction for each submission that is under way. Only lookups count them, because two calls that
	// are refused at the same time must not make each other's outcome unknown.
	sending map[ticketOf][]*chain.Tx
}

// get returns the latest validUntil of the transactions that calls have left, or 0 if there is none.
func (f *inFlight) get(t ticketOf) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if tx := f.left[t]; tx != nil {
		return tx.ValidUntil
	}
	return 0
}

// all returns the transactions that calls have left or are submitting. They may have expired.
func (f *inFlight) all(t ticketOf) []*chain.Tx {
	f.mu.Lock()
	defer f.mu.Unlock()
	all := slices.Clone(f.sending[t])
	if tx := f.left[t]; tx != nil {
		all = append(all, tx)
	}
	return all
}

func (f *inFlight) add(t ticketOf, tx *chain.Tx) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.left == nil {
		f.left = map[ticketOf]*chain.Tx{}
	}
	if earlier := f.left[t]; earlier == nil || earlier.ValidUntil <= tx.ValidUntil {
		f.left[t] = new(*tx) // that of a file belongs to the caller
	}
}

// drop forgets the transactions that are valid no longer than validUntil.
func (f *inFlight) drop(t ticketOf, validUntil uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if tx := f.left[t]; tx != nil && tx.ValidUntil <= validUntil {
		delete(f.left, t)
	}
}

// beginSending records a submission until end is called.
func (f *inFlight) beginSending(t ticketOf, tx chain.Tx) (end func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.sending == nil {
		f.sending = map[ticketOf][]*chain.Tx{}
	}
	f.sending[t] = append(f.sending[t], &tx)

	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.sending[t] = slices.DeleteFunc(f.sending[t], func(other *chain.Tx) bool { return other == &tx })
		if len(f.sending[t]) == 0 {
			delete(f.sending, t)
		}
	}
}
