package mempool

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// fund is what one account can give of one asset, and how much of that waiting transactions take, from any sender.
type fund struct {
	// available is the decided amount; for an issuer, what the limit leaves. Credits raise it when they are next read.
	// Between the commit of a block and [Pool.Committed] it does not fall, as the block's transactions are still reserved.
	available uint64
	reserved  uint64
	slot      ledger.Slot // of the account or the holding, as of the newest transaction that involves it
}

func (f *fund) isOverdrawn() bool { return f.reserved > f.available }

// fund returns the fund of a source of this account, or nil. a may be nil.
func (a *account) fund(from source) *fund {
	switch {
	case a == nil:
		return nil
	case from.asset == chain.POS:
		return &a.pos
	}
	return a.assets[from]
}

// reserve enters the terms of a transaction into the records of all that it involves.
func (p *Pool) reserve(tx *Tx) {
	t := tx.terms
	if t.records == nil {
		p.bind(tx)
	}

	for _, other := range t.records {
		p.accounts[other.addr] = other
		other.foreign = with(other.foreign, tx, true)
	}
	for _, d := range t.debits {
		d.fund.reserved += d.amount
		if d.asset != chain.POS {
			d.owner.assets = with(d.owner.assets, d.source, d.fund)
		}
	}
	for _, asset := range t.assets {
		p.byAsset[asset] = with(p.byAsset[asset], tx, true)
	}
}

// bind finds or makes the records and funds of a new transaction, whose sender has a record.
func (p *Pool) bind(tx *Tx) {
	t := tx.terms
	t.records = make([]*account, len(t.others))
	for i, addr := range t.others {
		if p.accounts[addr] == nil {
			p.accounts[addr] = newAccount(addr)
		}
		t.records[i] = p.accounts[addr]
		t.records[i].pos.slot = tx.slotOf(addr, chain.POS)
	}

	for i := range t.debits {
		d := &t.debits[i]
		d.owner = p.accounts[d.account]
		d.fund = d.owner.fund(d.source)
		if d.fund == nil {
			d.fund = &fund{}
		}
		d.fund.available = max(d.fund.available, d.available)
		d.fund.slot = tx.slotOf(d.account, d.asset)
	}
}

// release undoes reserve.
func (p *Pool) release(tx *Tx) {
	t := tx.terms
	for _, d := range t.debits {
		d.fund.reserved -= d.amount
		if d.fund.reserved == 0 {
			delete(d.owner.assets, d.source)
		}
	}
	for _, other := range t.records {
		delete(other.foreign, tx)
		p.forgetIfUnused(other)
	}
	for _, asset := range t.assets {
		delete(p.byAsset[asset], tx)
		if len(p.byAsset[asset]) == 0 {
			delete(p.byAsset, asset)
		}
	}
}

// with sets a key of a map that may be nil.
func with[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	if m == nil {
		m = map[K]V{}
	}
	m[key] = value
	return m
}
