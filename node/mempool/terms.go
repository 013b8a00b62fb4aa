package mempool

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// terms are what a transaction involves besides its sender's POS. They are decoded once, when it arrives.
type terms struct {
	debits  []debit
	credits []credit        // the parts of a deal
	assets  []chain.AssetID // those of credits, once each, without POS
	others  []chain.Address // the accounts other than the sender that approve or lose units, once each
	ownPart int             // the first part in which the sender gives POS
	shared  bool            // it is a deal in which another account gives

	records []*account // of others, from the first admission on
}

// source is what a debit draws on.
type source struct {
	account chain.Address
	asset   chain.AssetID
	// forced is set for a take. Takes reserve among themselves: otherwise a holder could keep them out of every pool
	// with a payment that waits behind a gap.
	forced bool
}

// debit is all that a transaction takes from one source.
type debit struct {
	source
	amount    uint64
	part      int    // the first part that adds to it
	available uint64 // what the source had at the last check

	owner *account // set at the first admission, like fund
	fund  *fund
}

// credit is the receiving side of a part.
type credit struct {
	to    chain.Address
	asset chain.AssetID
}

// readTerms sets the terms of a transaction that has any, and adds the sender's parts in POS to its cost.
func (tx *Tx) readTerms() error {
	body := tx.Body
	if body.Kind != chain.TxDeal && body.Kind != chain.TxTake && len(tx.signed.Approvals) == 0 {
		return nil
	}

	tx.terms = &terms{}
	for _, approval := range tx.signed.Approvals {
		tx.involve(approval.Account)
	}

	switch body.Kind {
	case chain.TxDeal:
		return tx.readDeal()
	case chain.TxTake:
		return tx.readTake()
	}
	return nil
}

func (tx *Tx) readDeal() error {
	parts, err := tx.Body.Parts()
	if err != nil {
		return err
	}

	t := tx.terms
	t.credits = make([]credit, len(parts))
	for i := range parts {
		t.credits[i] = credit{to: parts[i].To, asset: parts[i].Asset}
	}

	for _, d := range chain.Debits(parts) {
		if d.Asset != chain.POS && !slices.Contains(t.assets, d.Asset) {
			t.assets = append(t.assets, d.Asset)
		}
		if d.Account != tx.Body.From {
			t.shared = true
			tx.involve(d.Account)
		} else if d.Asset == chain.POS {
			tx.cost += d.Amount // both are at most 2^60
			t.ownPart = d.Part
			continue
		}
		t.debits = append(t.debits, debit{source: source{account: d.Account, asset: d.Asset}, amount: d.Amount, part: d.Part})
	}
	return nil
}

func (tx *Tx) readTake() error {
	take, err := tx.Body.Take()
	if err != nil {
		return err
	}

	tx.involve(tx.Body.To)
	tx.terms.debits = []debit{{source: source{account: tx.Body.To, asset: take.Asset, forced: true}, amount: take.Amount}}
	return nil
}

func (tx *Tx) involve(addr chain.Address) {
	if addr != tx.Body.From && !slices.Contains(tx.terms.others, addr) {
		tx.terms.others = append(tx.terms.others, addr)
	}
}

// takes is how much the transaction takes from a source. tx may be nil.
func (tx *Tx) takes(from source) uint64 {
	if tx == nil {
		return 0
	}
	if from == (source{account: tx.Body.From}) {
		return tx.cost
	}
	if tx.terms == nil {
		return 0
	}

	for i := range tx.terms.debits {
		if d := &tx.terms.debits[i]; d.source == from {
			return d.amount
		}
	}
	return 0
}

// isShared reports whether the transaction is a deal in which another account gives.
func (tx *Tx) isShared() bool { return tx.terms != nil && tx.terms.shared }
