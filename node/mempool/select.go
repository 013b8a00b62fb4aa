package mempool

import (
	"bytes"
	"container/heap"
	"math"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// blockOverhead is what a transaction adds to a block beyond its bytes: the head of a CBOR byte string of up to
// [chain.MaxTxBytesV3].
const blockOverhead = 3

// Limits bound the transactions of a block.
type Limits struct {
	Txs   int
	Bytes int // in the block's encoding
	// Weight bounds the sum of their weights, except that MinTxs transactions, and at least one, may have any.
	Weight, MinTxs int
}

// Select is [Pool.SelectWithin] without a limit on the weight.
func (p *Pool) Select(maxTxs, maxBytes int) []*Tx {
	return p.SelectWithin(Limits{Txs: maxTxs, Bytes: maxBytes, Weight: math.MaxInt})
}

// SelectWithin returns executable transactions for the next block. Applied in this order to the decided state, each finds its
// nonce next or its ticket unused, and unless [Stats].Overriding ones are among them, all that it takes. The higher fee per weight
// goes first, then the earlier arrival. The pool keeps them until [Pool.Committed].
func (p *Pool) SelectWithin(limits Limits) []*Tx {
	p.mu.RLock()
	defer p.mu.RUnlock()

	best := p.selectReserving(limits, 0)
	if len(best) >= min(limits.MinTxs, p.ready) {
		return best
	}

	// A few large deals fill the block. If it needs MinTxs to be valid, they would stop the chain at no cost.
	if more := p.selectReserving(limits, transferBytes); len(more) >= limits.MinTxs {
		return more
	}
	return best
}

// transferBytes is enough for any plain transfer in a block, with a memo and a name.
const transferBytes = 200 + chain.MaxMemoBytes + 70

// selectReserving keeps reserve bytes for each transaction that is still missing to MinTxs.
func (p *Pool) selectReserving(left Limits, reserve int) []*Tx {
	next := p.candidates()
	out := make([]*Tx, 0, max(0, min(left.Txs, p.ready)))
	for len(next.items) > 0 && len(out) < left.Txs {
		first := &next.items[0]
		tx := first.txs[0]
		size := len(tx.Raw) + blockOverhead
		lightEnough := tx.weight <= left.Weight || len(out) < max(left.MinTxs, 1)
		leavesRoom := size <= reserve || size+reserve*(left.MinTxs-len(out)-1) <= left.Bytes
		fits := size <= left.Bytes && lightEnough && leavesRoom
		if fits {
			left.Bytes -= size
			left.Weight -= tx.weight
			out = append(out, tx)
		}

		if len(first.txs) > 1 && (fits || tx.ticket) { // later ordinary nonces need the one that does not fit
			*first = candidateOf(first.txs[1:])
			heap.Fix(next, 0)
		} else {
			heap.Pop(next)
		}
	}
	return out
}

// candidates are the executable ordinary nonces and the tickets of each account, the best first.
func (p *Pool) candidates() *indexedHeap[candidate] {
	all := &indexedHeap[candidate]{items: make([]candidate, 0, len(p.accounts)), before: candidate.before, moved: func(candidate, int) {}}
	for _, a := range p.accounts { // the heap's order is total, so the map's does not matter
		if a.ready > 0 {
			all.items = append(all.items, candidateOf(a.txs[:a.ready]))
		}
		if len(a.tickets) > 0 {
			all.items = append(all.items, candidateOf(a.tickets))
		}
	}
	heap.Init(all)
	return all
}

// candidate is transactions of an account that are selected in their order. It has copies of what ranks the first: each
// pointer would be a cache miss.
type candidate struct {
	price, seq uint64
	txs        []*Tx
}

func candidateOf(txs []*Tx) candidate {
	return candidate{price: txs[0].price, seq: txs[0].Seq, txs: txs}
}

// before orders by price, then by arrival.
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

// Decoded returns the decoded transaction of these signed bytes, if the pool holds exactly them. Its signatures are
// verified, so that executing a block need not do it again. Change nothing in it.
func (p *Pool) Decoded(raw []byte) (ledger.Admitted, bool) {
	return p.withBytes(chain.Sum(chain.BodyOf(raw)), raw)
}

// Expecting returns [Pool.Decoded] for one goroutine that asks for the transactions with these ids, in their order. It
// does not hash those again. A wrong id costs time, and changes no result.
func (p *Pool) Expecting(ids []chain.Hash) func(raw []byte) (ledger.Admitted, bool) {
	return func(raw []byte) (ledger.Admitted, bool) {
		if len(ids) > 0 {
			known, found := p.withBytes(ids[0], raw)
			ids = ids[1:]
			if found {
				return known, true
			}
		}
		return p.Decoded(raw)
	}
}

// withBytes returns the transaction with an id, if it has exactly these bytes.
func (p *Pool) withBytes(id chain.Hash, raw []byte) (ledger.Admitted, bool) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	if tx := p.byID[id]; tx != nil && bytes.Equal(tx.Raw, raw) {
		return tx.admitted(), true
	}
	return ledger.Admitted{}, false
}

// NextNonce returns the nonce of the next transaction of addr: after the decided ones and those that wait without a gap.
// Tickets do not count.
func (p *Pool) NextNonce(addr chain.Address) (uint64, error) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	decided, err := p.readAccount(addr, 0)
	if err != nil {
		return 0, err
	}
	next := decided.Nonce + 1
	if a := p.accounts[addr]; a != nil {
		from, _ := a.find(next) // a block may have used the earlier ones
		next += uint64(withoutGap(a.txs[from:], next))
	}
	return next, nil
}
