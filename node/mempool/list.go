package mempool

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// Get returns the waiting transaction, or nil.
func (p *Pool) Get(id chain.Hash) *Tx {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.byID[id]
}

// MissingNonces lists the nonces that the sender of a waiting transaction has to use before it, and of which no transaction is here.
// A ticket has none.
func (p *Pool) MissingNonces(id chain.Hash) (missing []uint64) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	tx := p.byID[id]
	if tx == nil || tx.ticket {
		return nil
	}
	next := tx.account.nonce + 1
	for _, other := range tx.account.txs {
		for ; next < other.Body.Nonce; next++ { // as many as may wait, at most
			missing = append(missing, next)
		}
		next++
		if other == tx {
			break
		}
	}
	return missing
}

// List returns up to limit waiting transactions, executable and queued, in order of arrival: those after the one with
// sequence number after (0: from the start). The Seq of the last one is the cursor of the next page.
func (p *Pool) List(after uint64, limit int) []*Tx {
	p.mu.RLock()
	defer p.mu.RUnlock()
	limit = min(max(limit, 0), len(p.byID))
	page := make([]*Tx, 0, limit+1)
	last := p.seq // no later arrival can be on the page
	for _, tx := range p.byID {
		if tx.Seq <= after || tx.Seq > last {
			continue
		}
		i, _ := slices.BinarySearchFunc(page, tx, byArrival)
		page = slices.Insert(page, i, tx)
		if len(page) > limit {
			last, page = page[limit].Seq, page[:limit]
		}
	}
	return page
}

// ListOf is [Pool.List] for the transactions of one sender. It reads no others.
func (p *Pool) ListOf(from chain.Address, after uint64, limit int) []*Tx {
	var own []*Tx
	p.mu.RLock()
	if a := p.accounts[from]; a != nil {
		own = slices.Concat(a.txs, a.tickets)
	}
	p.mu.RUnlock()

	own = slices.DeleteFunc(own, func(tx *Tx) bool { return tx.Seq <= after })
	slices.SortFunc(own, byArrival)
	return own[:min(max(limit, 0), len(own))]
}

// Arrived is the sequence number of the last transaction that was admitted.
func (p *Pool) Arrived() uint64 {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.seq
}

// Waiting returns at most limit executable transactions up to a sequence number, those of an account in the order of their nonces. An
// account's ordinary nonces are left out from the first that arrived later on.
func (p *Pool) Waiting(until uint64, limit int) []*Tx {
	p.mu.RLock()
	defer p.mu.RUnlock()
	out := make([]*Tx, 0, max(0, min(limit, p.ready)))
	for _, a := range p.accounts {
		for _, tx := range a.txs[:a.ready] {
			if tx.Seq > until {
				break
			}
			if len(out) >= limit {
				return out
			}
			out = append(out, tx)
		}
		for _, tx := range a.tickets {
			if len(out) >= limit {
				return out
			}
			if tx.Seq <= until {
				out = append(out, tx)
			}
		}
	}
	return out
}

// Stats is the size of a pool at one moment.
type Stats struct {
	Transactions, Executable  int
	Special                   int // other than transfers and deals: a block may refuse these although all that they take is there
	Overriding                int // changes of keys, freezes and takes: after one of these, a block may refuse any transaction
	Bytes                     int // of encoded transactions
	MaxTransactions, MaxBytes int
}

// Stats returns the sizes now.
func (p *Pool) Stats() Stats {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return Stats{
		Transactions: len(p.byID), Executable: p.ready, Special: p.special, Overriding: p.overriding,
		Bytes: p.bytes, MaxTransactions: p.cfg.MaxTxs, MaxBytes: p.cfg.MaxBytes,
	}
}

// WithNonce returns the waiting transaction of an account with an ordinary nonce or a ticket, or nil.
func (p *Pool) WithNonce(from chain.Address, nonce uint64) *Tx {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.withNonce(p.accounts[from], nonce)
}

// withNonce is [Pool.WithNonce] for a record, which may be nil.
func (p *Pool) withNonce(a *account, nonce uint64) *Tx {
	if a == nil {
		return nil
	}
	if chain.IsTicket(nonce) {
		return p.byTicket[senderNonce{a.addr, nonce}]
	}
	if i, there := a.find(nonce); there {
		return a.txs[i]
	}
	return nil
}
