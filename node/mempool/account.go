package mempool

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// account holds the waiting transactions of one sender. An account without any is not kept.
type account struct {
	addr      chain.Address
	balance   uint64 // decided, as of the last read
	nonce     uint64 // decided, as of the last read
	txs       []*Tx  // ascending by nonce, all above nonce
	ready     int    // how many of them follow nonce without a gap
	cost      uint64 // of all of them; never above balance
	tailIndex int    // position in Pool.tails, -1 when not there
	visited   bool   // Committed has it in its list already

	tailPrice, tailSeq uint64 // of the last transaction: following the pointers would miss the CPU's cache in each comparison
}

func (a *account) tail() *Tx { return a.txs[len(a.txs)-1] }

// find returns where a transaction of this nonce is, or would be.
func (a *account) find(nonce uint64) (i int, there bool) {
	return slices.BinarySearchFunc(a.txs, nonce, func(t *Tx, n uint64) int { return cmp.Compare(t.Body.Nonce, n) })
}

// lowerPriority orders accounts by the priority of their last transaction, the one to evict first at the beginning.
func lowerPriority(a, b *account) bool {
	aQueued, bQueued := a.ready < len(a.txs), b.ready < len(b.txs)
	switch {
	case aQueued != bQueued:
		return aQueued
	case a.tailPrice != b.tailPrice:
		return a.tailPrice < b.tailPrice
	}
	return a.tailSeq > b.tailSeq
}

func (p *Pool) put(a *account, tx *Tx) {
	i, _ := a.find(tx.Body.Nonce)
	a.txs = slices.Insert(a.txs, i, tx)
	a.cost += tx.Body.Cost()
	tx.account, tx.expiryIndex = a, -1
	p.byID[tx.ID] = tx
	p.countSpecial(tx, 1)
	p.bytes += len(tx.Raw)
	if tx.Body.ValidUntil != 0 {
		heap.Push(p.expiringWith(tx), tx)
	}
	p.accounts[a.addr] = a
	p.recount(a)
}

func (p *Pool) drop(tx *Tx) {
	a := tx.account
	i, _ := a.find(tx.Body.Nonce)
	a.txs = slices.Delete(a.txs, i, i+1)
	p.unindex(tx)
	p.recount(a)
}

// unindex removes tx, no longer in its account's list, from every index.
func (p *Pool) unindex(tx *Tx) {
	tx.account.cost -= tx.Body.Cost()
	delete(p.byID, tx.ID)
	p.countSpecial(tx, -1)
	p.bytes -= len(tx.Raw)
	if tx.expiryIndex >= 0 {
		heap.Remove(p.expiringWith(tx), tx.expiryIndex)
	}
}

func (p *Pool) countSpecial(tx *Tx, n int) {
	if tx.Body.Kind != chain.TxTransfer {
		p.special += n
	}
}

// recount updates the counts and the order of tails after a's list or nonce changed.
func (p *Pool) recount(a *account) {
	p.ready -= a.ready
	a.ready = 0
	for a.ready < len(a.txs) && a.txs[a.ready].Body.Nonce == a.nonce+1+uint64(a.ready) {
		a.ready++
	}
	p.ready += a.ready
	if len(a.txs) == 0 {
		delete(p.accounts, a.addr)
	} else {
		a.tailPrice, a.tailSeq = a.tail().price(), a.tail().Seq
	}
	switch {
	case len(a.txs) == 0 && a.tailIndex >= 0:
		heap.Remove(&p.tails, a.tailIndex)
	case len(a.txs) == 0 || len(p.tails.items) == 0:
	case a.tailIndex < 0:
		heap.Push(&p.tails, a)
	default:
		heap.Fix(&p.tails, a.tailIndex)
	}
}

// orderTails fills the order of tails. Most pools are never full, and keeping it costs more than the rest of an admission.
func (p *Pool) orderTails() {
	if len(p.tails.items) > 0 {
		return
	}
	for _, a := range p.accounts { // the order is total, so the map's does not matter
		heap.Push(&p.tails, a)
	}
}

// releaseTails empties the order of tails once three quarters of the pool are free.
func (p *Pool) releaseTails() {
	if 4*len(p.byID) > p.cfg.MaxTxs || 4*p.bytes > p.cfg.MaxBytes {
		return
	}
	for _, a := range p.tails.items {
		a.tailIndex = -1
	}
	p.tails.items = nil
}

// refresh reads a's decided state and drops what it no longer allows: used nonces, transactions marked as included, and, in
// order of nonce, everything from the first that cannot be paid. block: called for a committed block.
func (p *Pool) refresh(a *account, block bool) error {
	balance, nonce, err := p.cfg.State.Account(a.addr)
	if err != nil {
		return stateError(a.addr, err)
	}
	a.balance, a.nonce = balance, nonce
	left, short := uint64(0), false
	kept := a.txs[:0]
	for _, tx := range a.txs {
		switch {
		case tx.included:
			p.unindex(tx)
		case tx.Body.Nonce <= nonce && !block:
			p.unindex(tx) // most likely included by the block whose Committed call follows: not reported as dropped
		case tx.Body.Nonce <= nonce:
			p.discard(tx, chain.RefusedNonceUsed)
		case tx.price() < p.cfg.Params.MinFee:
			p.discard(tx, chain.RefusedFee)
		case short || left+tx.Body.Cost() > balance:
			short = true
			p.discard(tx, chain.RefusedBalance)
		default:
			left += tx.Body.Cost()
			kept = append(kept, tx)
		}
	}
	clear(a.txs[len(kept):])
	a.txs = kept
	p.recount(a)
	return nil
}

// discard is unindex for a transaction that is in no block.
func (p *Pool) discard(tx *Tx, why chain.RefusalCode) {
	p.unindex(tx)
	p.notifyDropped(tx, why)
}

func (p *Pool) notifyDropped(tx *Tx, why chain.RefusalCode) {
	if p.cfg.OnDrop != nil {
		p.cfg.OnDrop(tx, why)
	}
}
