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

// inFlight remembers, for each ticket (the nonce that is derived from a payment's name), transactions that a node may
// have accepted and whose outcome is not known, as after a timeout. Such a transaction can still become final after its
// call has returned. If the caller has no outbox that stores it, only this memory keeps a retry from reporting the
// payment as refused, and a lookup from reporting its name as unused.
type inFlight struct {
	mu   sync.Mutex
	left map[ticketOf]*chain.Tx // of those transactions, the one that expires last
	// sending has a transaction for each submission that is under way. It makes a lookup report the name as pending.
	// Calls that pay ignore it: otherwise two concurrent calls that are both refused would each see the other's
	// submission, and report an unknown outcome.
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
		f.left[t] = new(*tx) // a copy, because tx may be part of the caller's approval file
	}
}

// drop forgets the transaction that calls have left with a ticket, unless it expires later than validUntil.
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
