package mempool

import (
	"bytes"
	"container/heap"

	"github.com/posnet/posnet/node/chain"
)

// blockOverhead is what a transaction adds to a block beyond its bytes: the head of a CBOR byte string of up to
// [chain.MaxTxBytes].
const blockOverhead = 3

// Select returns executable transactions for the next block: at most maxTxs, and at most maxBytes in the block's
// encoding. Applied in this order to the decided state, each finds its nonce next and its balance there. Among accounts
// the higher fee goes first, then the earlier arrival. The pool keeps them until [Pool.Committed].
func (p *Pool) Select(maxTxs, maxBytes int) []*Tx {
	p.mu.RLock()
	defer p.mu.RUnlock()
	next := indexedHeap[candidate]{items: make([]candidate, 0, len(p.accounts)), before: candidate.before, moved: func(candidate, int) {}}
	for _, a := range p.accounts { // the heap's order is total, so the map's does not matter
		if a.ready > 0 {
			next.items = append(next.items, a.candidate(0))
		}
	}
	heap.Init(&next)
	out := make([]*Tx, 0, max(0, min(maxTxs, p.ready)))
	for len(next.items) > 0 && len(out) < maxTxs {
		t := &next.items[0]
		tx := t.a.txs[t.i]
		size := len(tx.Raw) + blockOverhead
		fits := size <= maxBytes
		if fits {
			maxBytes -= size
			out = append(out, tx)
		}
		if fits && t.i+1 < t.a.ready {
			*t = t.a.candidate(t.i + 1)
			heap.Fix(&next, 0)
		} else { // later ones of this account need the one that does not fit
			heap.Pop(&next)
		}
	}
	return out
}

// candidate is the next transaction of an account during selection. It has copies of what orders it: each pointer would be a cache miss.
type candidate struct {
	price, seq uint64
	a          *account
	i          int
}

func (a *account) candidate(i int) candidate {
	return candidate{price: a.txs[i].price(), seq: a.txs[i].Seq, a: a, i: i}
}

// before orders by fee, then by arrival.
func (t candidate) before(other candidate) bool {
	if t.price != other.price {
		return t.price > other.price
	}
	return t.seq < other.seq
}

// Executable returns how many waiting transactions could be in the next block. It is cheap.
func (p *Pool) Executable() int {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.ready
}

// Decoded returns the decoded transaction of these signed bytes, and its id, if the pool holds exactly them. Its signatures are
// verified, so that executing a block need not do it again. Change nothing in it.
func (p *Pool) Decoded(raw []byte) (*chain.SignedTx, chain.Hash, bool) {
	id := chain.Sum(chain.BodyOf(raw))
	p.mu.RLock()
	defer p.mu.RUnlock()
	if tx := p.byID[id]; tx != nil && bytes.Equal(tx.Raw, raw) {
		return tx.signed, id, true
	}
	return nil, chain.Hash{}, false
}

// NextNonce returns the nonce of the next transaction of addr: after the decided ones and those that wait without a gap.
func (p *Pool) NextNonce(addr chain.Address) (uint64, error) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	_, nonce, err := p.cfg.State.Account(addr)
	if err != nil {
		return 0, stateError(addr, err)
	}
	next := nonce + 1
	if a := p.accounts[addr]; a != nil {
		for _, tx := range a.txs {
			if tx.Body.Nonce == next {
				next++
			}
		}
	}
	return next, nil
}
