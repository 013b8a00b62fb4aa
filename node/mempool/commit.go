package mempool

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
)

// Committed reports that the block of this height and time is decided and in the state: ids are its transactions, touched the accounts
// whose nonce it changed or whose balance it lowered (duplicates are allowed). The block's transactions and expired ones leave the pool, and those of
// touched accounts are checked against the new state.
//
// An error is a failure of the store; the pool stays consistent, and calling again with the same arguments is right.
func (p *Pool) Committed(height, time uint64, ids []chain.Hash, touched []chain.Address) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.ready
	p.height, p.time = max(p.height, height), max(p.time, time)
	var look []*account
	visit := func(a *account) {
		if a != nil && !a.visited {
			a.visited = true
			look = append(look, a)
		}
	}
	for _, id := range ids {
		switch tx := p.byID[id]; {
		case tx == nil:
		case len(tx.account.txs) == 1: // nothing is left to check against the new state
			p.drop(tx)
		default:
			tx.included = true
			visit(tx.account)
		}
	}
	for _, addr := range touched {
		visit(p.accounts[addr])
	}
	var errs []error
	for _, a := range look {
		a.visited = false
		errs = append(errs, p.refresh(a, true))
	}
	p.expire()
	p.releaseTails()
	if p.ready != before {
		p.notify()
	}
	return errors.Join(errs...)
}

// Expire drops what has expired since the last block.
func (p *Pool) Expire() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expire()
}

func (p *Pool) expire() {
	for i := range p.expiring {
		for e := &p.expiring[i]; len(e.items) > 0 && p.expired(e.items[0]); {
			tx := e.items[0]
			p.drop(tx)
			p.notifyDropped(tx, chain.RefusedExpired)
		}
	}
}

// Remove drops a transaction that a block's execution refused, for the reason it gave. Later ones of the same account stay, queued
// behind the gap.
func (p *Pool) Remove(why chain.RefusalCode, id chain.Hash) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if tx := p.byID[id]; tx != nil {
		p.drop(tx)
		p.notifyDropped(tx, why)
		p.notify()
	}
}
