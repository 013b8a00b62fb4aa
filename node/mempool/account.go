package mempool

import (
	"cmp"
	"slices"
	"sort"

	"github.com/posnet/posnet/node/chain"
)

// account is the pool's record of an address that sends, approves or loses units in a waiting transaction. One without
// any is not kept.
type account struct {
	addr   chain.Address
	nonce  uint64 // decided, as of the last read
	pos    fund
	assets map[source]*fund // those of which something is reserved

	txs     []*Tx        // its own with ordinary nonces: ascending, all above nonce
	first   [1]*Tx       // the array of txs until that grows: most accounts have one transaction
	ready   int          // how many of txs follow nonce without a gap
	tickets []*Tx        // its own with tickets, in the order of selection
	foreign map[*Tx]bool // those of other senders that involve it

	tailIndex int  // position in Pool.tails, -1 when not there
	visited   bool // Committed has it in its list already

	// Copies of what ranks the tail: reading the originals would miss the CPU's cache in each comparison.
	tailQueued         bool
	tailPrice, tailSeq uint64
}

func newAccount(addr chain.Address) *account {
	a := &account{addr: addr, tailIndex: -1}
	a.txs = a.first[:0]
	return a
}

// sent is how many transactions of its own wait.
func (a *account) sent() int { return len(a.txs) + len(a.tickets) }

// hasQueued reports whether a transaction waits behind a gap.
func (a *account) hasQueued() bool { return a.ready < len(a.txs) }

// tail is the transaction of its own that is evicted first. Without it the account has no new gap.
func (a *account) tail() *Tx {
	if len(a.tickets) == 0 || a.hasQueued() {
		return a.txs[len(a.txs)-1]
	}

	ticket := a.tickets[len(a.tickets)-1]
	if len(a.txs) == 0 {
		return ticket
	}
	if last := a.txs[len(a.txs)-1]; byRank(ticket, last) < 0 {
		return last
	}
	return ticket
}

// find returns where a transaction of this ordinary nonce is, or would be.
func (a *account) find(nonce uint64) (i int, there bool) {
	return slices.BinarySearchFunc(a.txs, nonce, func(t *Tx, n uint64) int { return cmp.Compare(t.Body.Nonce, n) })
}

// withoutGap returns how many of some transactions have the nonces first, first+1, and so on. Their nonces ascend, and none
// is below first.
func withoutGap(txs []*Tx, first uint64) int {
	return sort.Search(len(txs), func(i int) bool { return txs[i].Body.Nonce != first+uint64(i) })
}

// byRank orders transactions by price, the highest first, then by arrival.
func byRank(a, b *Tx) int { return cmp.Or(cmp.Compare(b.price, a.price), cmp.Compare(a.Seq, b.Seq)) }

// place returns the list that holds a transaction of the account, and where in it the transaction is or would be.
func (a *account) place(tx *Tx) (list *[]*Tx, i int) {
	if tx.ticket {
		i, _ = slices.BinarySearchFunc(a.tickets, tx, byRank)
		return &a.tickets, i
	}
	i, _ = a.find(tx.Body.Nonce)
	return &a.txs, i
}

// involved lists all transactions that involve the account, those that give way first at the beginning: other senders',
// the newest first, then its own from the end.
func (a *account) involved() []*Tx {
	all := slices.Concat(a.txs, a.tickets)
	own := len(all)
	for tx := range a.foreign {
		all = append(all, tx)
	}

	slices.SortFunc(all[own:], byArrival)
	slices.Reverse(all)
	return all
}

func byArrival(a, b *Tx) int { return cmp.Compare(a.Seq, b.Seq) }

// lowerPriority orders accounts by the priority of their tail, the one to evict first at the beginning.
func lowerPriority(a, b *account) bool {
	switch {
	case a.tailQueued != b.tailQueued:
		return a.tailQueued
	case a.tailPrice != b.tailPrice:
		return a.tailPrice < b.tailPrice
	}
	return a.tailSeq > b.tailSeq
}
