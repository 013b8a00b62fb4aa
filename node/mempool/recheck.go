package mempool

import (
	"errors"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// advance gives a its decided nonce, and removes its included transactions and those with used nonces. block: called
// for a committed block. Otherwise they are most likely in the block whose Committed call follows, and none is reported.
func (p *Pool) advance(a *account, nonce uint64, block bool) {
	leaves := func(tx *Tx) bool {
		var why chain.RefusalCode
		switch {
		case tx.included, tx.Body.Nonce <= nonce && !block:
		case tx.Body.Nonce <= nonce:
			why = chain.RefusedNonceUsed
		default:
			return false
		}

		p.unindex(tx)
		if why != "" {
			p.notifyDropped(tx, why)
		}
		return true
	}

	a.nonce = nonce
	a.txs = slices.DeleteFunc(a.txs, leaves)
	a.tickets = slices.DeleteFunc(a.tickets, leaves)
	p.recount(a)
}

// recheckFunds drops transactions until a's decided funds cover the rest. Unless one is overdrawn, it reads each fund
// once and looks at no transaction.
func (p *Pool) recheckFunds(a *account) error {
	var short map[source]chain.RefusalCode
	if a.pos.isOverdrawn() {
		short = with(short, source{account: a.addr}, chain.RefusedBalance)
	}
	for from, f := range a.assets {
		has, err := p.readSupply(from, f.slot)
		if err != nil {
			return err
		}
		f.available = has.amount
		if f.isOverdrawn() {
			short = with(short, from, has.short)
		}
	}
	if len(short) == 0 {
		return nil
	}

	for _, tx := range a.involved() {
		if !p.holds(tx) {
			continue
		}
		if from, found := a.overdrawnBy(tx); found {
			p.expel(tx, short[from])
		}
	}
	return nil
}

// overdrawnBy returns an overdrawn source of a on which tx draws. An account's own transactions all draw on its POS.
func (a *account) overdrawnBy(tx *Tx) (from source, found bool) {
	if tx.account == a && a.pos.isOverdrawn() {
		return source{account: a.addr}, true
	}
	if tx.terms == nil {
		return source{}, false
	}

	for _, d := range tx.terms.debits {
		if d.owner == a && d.fund.isOverdrawn() {
			return d.source, true
		}
	}
	return source{}, false
}

// recheckKeys drops the transactions to which a, with its new keys, no longer agrees.
func (p *Pool) recheckKeys(a *account) error {
	for _, tx := range a.involved() {
		if !p.holds(tx) {
			continue
		}

		err := ledger.CheckAgreement(p.stateFor(tx), tx.signed)
		if err == nil && tx.Body.Kind == chain.TxKeys {
			err = p.checkState(tx) // its serial may be used
		}
		refusal, refused := errors.AsType[*chain.Refusal](err)
		switch {
		case refused:
			p.expel(tx, refusal.Code)
		case err != nil:
			return stateError(a.addr, err)
		}
	}
	return nil
}

// recheckReceivers drops the deals in an asset that pay one of the holders that a block has frozen.
func (p *Pool) recheckReceivers(asset chain.AssetID, isFrozen map[chain.Address]bool) {
	paysFrozen := func(c ledger.Party) bool { return c.Asset == asset && isFrozen[c.Address] }
	for _, tx := range slices.SortedFunc(maps.Keys(p.byAsset[asset]), byArrival) {
		if p.holds(tx) && slices.ContainsFunc(tx.terms.credits, paysFrozen) {
			p.expel(tx, chain.RefusedFrozen)
		}
	}
}

// recheckFees drops the transactions that pay less than a minimum fee that has risen.
func (p *Pool) recheckFees() {
	if !p.feesUnchecked {
		return
	}
	p.feesUnchecked = false

	underpays := func(tx *Tx) bool { return tx.price < p.cfg.Params.MinFee }
	for _, tx := range slices.Backward(p.matching(underpays)) { // the newest first, since a gap would be reported instead
		if p.holds(tx) {
			p.expel(tx, chain.RefusedFee)
		}
	}
}

// maxStillValid is how many transactions may pass [Pool.recheckSpecial] before it ends. It bounds the work that every
// block repeats.
const maxStillValid = 256

// recheckSpecial drops the executable transactions that [Config.Check] no longer allows, such as a vote on parameters
// that have changed. They would hold up the later nonces of their senders. It begins with the oldest, because blocks
// take the valid ones away.
//
// Any other error is left to the next execution: here, it would let one transaction stop every node.
func (p *Pool) recheckSpecial() {
	if p.special == 0 {
		return
	}

	kept := 0
	for _, tx := range p.matching((*Tx).isSpecial) {
		if !p.holds(tx) || !tx.isExecutable() {
			continue
		}
		if refusal, refused := errors.AsType[*chain.Refusal](p.checkState(tx)); refused {
			p.expel(tx, refusal.Code)
			continue
		}
		kept++
		if kept == maxStillValid {
			return
		}
	}
}

// matching lists some of the waiting transactions in order of arrival.
func (p *Pool) matching(wanted func(*Tx) bool) (txs []*Tx) {
	for _, tx := range p.byID {
		if wanted(tx) {
			txs = append(txs, tx)
		}
	}
	slices.SortFunc(txs, byArrival)
	return txs
}
