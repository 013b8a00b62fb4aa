package mempool

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// Each account and holding of a transaction is looked up in the store's cache once, and read from its slot afterwards.
// A lookup can evict another entry, so each waits until a check needs it. The order is: the sender and the receiver, the
// accounts that approve, the holdings that give, and after the signatures are verified the receivers of a deal.
// A giver that has not approved gets no slot: its account is read only to tell the sender which approvals are missing.

// readCached reads the cached senders and receivers all at once, and records the slot of each, cached or not.
func (p *Pool) readCached(results []Result) {
	if p.cfg.Cached == nil {
		return
	}

	txs := make([]*Tx, 0, chunkSize)
	parties := make([]ledger.Party, 0, 2*len(results))
	for _, r := range results {
		if r.Err == nil {
			txs = append(txs, r.Tx)
			parties = append(parties, ledger.Party{Address: r.Tx.Body.From}, ledger.Party{Address: r.Tx.Body.To})
		}
	}

	p.cfg.Cached(parties, func(i int, a ledger.Account) {
		if tx := txs[i/2]; i%2 == 0 {
			tx.fromExists = true
			tx.precheckedAt.sender = a
		} else {
			tx.toExists = true
		}
	})
	for i, tx := range txs {
		tx.fromSlot = parties[2*i].Slot
		tx.toSlot = parties[2*i+1].Slot
	}
}

// lookUpApprovers records the slots of the other accounts that approve.
func (p *Pool) lookUpApprovers(tx *Tx) {
	if t := tx.terms; t != nil {
		p.lookUp(t.parties[:t.approvers])
	}
}

// lookUpHoldings records the slots of the holdings, except for those that receive in a deal.
func (p *Pool) lookUpHoldings(tx *Tx) {
	if t := tx.terms; t != nil {
		p.lookUp(t.beforeCredits()[t.approvers:])
	}
}

func (p *Pool) lookUp(parties []ledger.Party) {
	if p.cfg.Cached != nil && len(parties) > 0 {
		p.cfg.Cached(parties, func(int, ledger.Account) {})
	}
}

// lookUpCredits records the slots of the receivers of a deal, and reports which of them are known to exist.
func (p *Pool) lookUpCredits(tx *Tx) (exists [chain.MaxParts]bool) {
	if p.cfg.Cached == nil {
		return exists
	}

	credits := tx.terms.credits
	for i, c := range credits {
		credits[i].Slot = tx.slotOf(c.Address, c.Asset) // in an exchange, a receiver also gives
	}
	p.cfg.Cached(credits, func(part int, _ ledger.Account) { exists[part] = true })
	return exists
}

// slotOf returns the slot of an account or a holding of a transaction with terms. It is 0 for one that only receives in a deal.
func (tx *Tx) slotOf(addr chain.Address, asset chain.AssetID) ledger.Slot {
	switch {
	case asset == chain.POS && addr == tx.Body.From:
		return tx.fromSlot
	case asset == chain.POS && addr == tx.Body.To:
		return tx.toSlot
	default:
		return ledger.SlotAmong(tx.terms.beforeCredits(), addr, asset)
	}
}

// stateFor is the decided state, with the slots of all parties of a transaction except for the receivers of a deal.
func (p *Pool) stateFor(tx *Tx) ledger.Reader {
	parties := []ledger.Party{{Address: tx.Body.From, Slot: tx.fromSlot}, {Address: tx.Body.To, Slot: tx.toSlot}}
	if tx.terms != nil {
		parties = slices.Concat(parties, tx.terms.beforeCredits())
	}
	return ledger.WithSlots(p.cfg.State, parties)
}

// admitted is what the execution of a block can reuse of the transaction.
func (tx *Tx) admitted() ledger.Admitted {
	known := ledger.Admitted{Tx: tx.signed, ID: tx.ID, From: tx.fromSlot, To: tx.toSlot}
	if tx.terms != nil {
		known.Others = tx.terms.parties
	}
	if tx.claims != nil {
		known.Claims = tx.claims.invoices
	}
	return known
}
