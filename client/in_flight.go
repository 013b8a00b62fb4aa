package client

import (
	"bytes"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// ticketOf is one ticket of one account.
type ticketOf struct {
	account chain.Address
	ticket  uint64
}

// inFlight remembers the transactions with tickets that a node may have accepted and whose outcome is not known, as after a
// timeout. Such a transaction can still become final after its call has returned. Only this memory keeps a retry from
// reporting the payment as refused, and a lookup from reporting its name as unused.
type inFlight struct {
	mu      sync.Mutex
	left    map[ticketOf][]*chain.Tx // of those that are [equivalent], only the one that expires last
	sending map[ticketOf][]*chain.Tx // one for each submission that is under way
}

// equivalent reports whether two transactions with one ticket have the same payments and the same field. A record of a name
// or of an invoice then stops both or neither.
func equivalent(a, b *chain.Tx) bool {
	return bytes.Equal(a.Name, b.Name) && settlement.SamePayments(a, b)
}

// expiresBy reports whether tx has expired once another validUntil has. A height and a time do not compare.
func expiresBy(tx *chain.Tx, validUntil uint64) bool {
	return (tx.ValidUntil >= chain.FirstTime) == (validUntil >= chain.FirstTime) && tx.ValidUntil <= validUntil
}

// get returns the transactions with some tickets of an account. They may have ended.
func (f *inFlight) get(account chain.Address, tickets []uint64) (left, sending []*chain.Tx) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, ticket := range tickets {
		left = append(left, f.left[ticketOf{account, ticket}]...)
		sending = append(sending, f.sending[ticketOf{account, ticket}]...)
	}
	return left, sending
}

// add records that a node may have accepted tx, which must not change afterwards.
func (f *inFlight) add(tx *chain.Tx) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.left == nil {
		f.left = map[ticketOf][]*chain.Tx{}
	}

	t := ticketOf{tx.From, tx.Nonce}
	covers := func(a, b *chain.Tx) bool { return a == b || (expiresBy(b, a.ValidUntil) && equivalent(a, b)) }
	if !slices.ContainsFunc(f.left[t], func(old *chain.Tx) bool { return covers(old, tx) }) {
		f.left[t] = append(slices.DeleteFunc(f.left[t], func(old *chain.Tx) bool { return covers(tx, old) }), tx)
	}
}

// drop forgets those transactions with a ticket that have ended.
func (f *inFlight) drop(t ticketOf, hasEnded func(*chain.Tx) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	remove(f.left, t, hasEnded)
}

// beginSending records a submission until end is called.
func (f *inFlight) beginSending(tx *chain.Tx) (end func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.sending == nil {
		f.sending = map[ticketOf][]*chain.Tx{}
	}
	t, own := ticketOf{tx.From, tx.Nonce}, new(*tx)
	f.sending[t] = append(f.sending[t], own)

	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		remove(f.sending, t, func(other *chain.Tx) bool { return other == own })
	}
}

func remove(txs map[ticketOf][]*chain.Tx, t ticketOf, matches func(*chain.Tx) bool) {
	if rest := slices.DeleteFunc(txs[t], matches); len(rest) > 0 {
		txs[t] = rest
	} else {
		delete(txs, t)
	}
}
