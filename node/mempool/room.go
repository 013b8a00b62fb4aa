package mempool

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// nearCapacity reports whether bytes more would exceed what clients of this node (own) or peers may fill.
func (p *Pool) nearCapacity(bytes int, own bool) bool {
	return len(p.byID) >= p.cfg.MaxTxs || p.bytes+bytes > p.cfg.MaxBytes || own && p.halfReached(bytes)
}

// halfReached reports whether bytes more of executable transactions would take from the half that is reserved for those of peers. Queued
// ones do not count: they are evicted first when the pool is full, and would otherwise keep executable ones out for as long as they wait.
func (p *Pool) halfReached(bytes int) bool {
	if p.ready == 0 {
		return false
	}
	executable := p.bytes / len(p.byID) * p.ready // bytes, as if all were of one size
	return p.ready >= p.cfg.MaxTxs-p.cfg.MaxTxs/2 || executable+bytes > p.cfg.MaxBytes-p.cfg.MaxBytes/2
}

// checkRoom refuses, before the signature is verified, what makeRoom would not make room for, and what would take from the
// reserved half without paying more than others.
func (p *Pool) checkRoom(tx, old *Tx, own bool) error {
	if old != nil { // a replacement needs no room
		return nil
	}
	if !p.nearCapacity(len(tx.Raw), own) || len(p.tails.items) == 0 { // without their order, admission decides
		return nil
	}
	worst, least := p.tails.items[0], p.cfg.Params.MinFee
	switch gap := worst.hasQueued(); {
	case gap && !(own && p.halfReached(len(tx.Raw))): // queued ones are evicted
		return nil
	case !gap: // the fee of a queued one has no meaning for executable ones
		least = worst.tailPrice
	}
	if tx.price > least {
		return nil
	}
	return chain.Refuse(chain.RefusedPoolFull, "too many transactions are waiting: send it again later, or with a fee above %s POS",
		chain.FormatPOS(tx.Body.Fee))
}

// makeRoom evicts the lowest priorities until tx, of account a, fits. If tx does not pay for that, nothing is evicted and tx is
// refused.
func (p *Pool) makeRoom(tx *Tx, a *account) error {
	if p.fits(tx) {
		return nil
	}
	var victims []*Tx
	price := uint64(0) // the sum of the prices of the executable victims
	for ok := p.readyWith(tx, a); ok && !p.fits(tx) && len(p.tails.items) > 0; {
		worst := p.tails.items[0]
		if worst == a {
			break // evicting a's own last transaction for another of a's gains nothing, and may leave a gap before tx
		}
		victim := worst.tail()
		if !worst.hasQueued() {
			price += victim.price // cannot overflow: it stops growing once it reaches tx's offer
			ok = tx.price > victim.price && tx.offer() > price
		}
		if ok {
			victims = append(victims, victim)
			p.drop(victim)
		}
	}
	if !p.fits(tx) {
		for _, victim := range slices.Backward(victims) {
			p.put(victim.account, victim)
		}
		if !p.readyWith(tx, a) {
			return chain.Refuse(chain.RefusedPoolFull, "too many transactions are waiting: send this one after those of the account that come before it")
		}
		return chain.Refuse(chain.RefusedPoolFull, "too many transactions are waiting: send it again later, or with a fee above %s POS",
			chain.FormatPOS(max(price, tx.Body.Fee)))
	}
	for _, v := range victims {
		p.notifyDropped(v, chain.RefusedPoolFull)
	}
	return nil
}

func (p *Pool) fits(tx *Tx) bool {
	return len(p.byID) < p.cfg.MaxTxs && p.bytes+len(tx.Raw) <= p.cfg.MaxBytes
}

// readyWith reports whether tx, not yet in a, would be executable there.
func (p *Pool) readyWith(tx *Tx, a *account) bool {
	if tx.ticket {
		return true
	}
	i, _ := a.find(tx.Body.Nonce)
	return tx.Body.Nonce == a.nonce+1+uint64(i)
}
