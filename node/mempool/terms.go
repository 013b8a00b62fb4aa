package mempool

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// terms are what a transaction involves besides its sender's POS. They are decoded once, when it arrives.
type terms struct {
	debits  []debit
	assets  []chain.AssetID // those of credits, once each, without POS
	others  []chain.Address // the accounts other than the sender that approve or lose units, once each
	ownPart int             // the first part in which the sender gives POS
	shared  bool            // it is a deal in which another account gives

	// parties are the accounts that approve, other than the sender and the receiver, then the holdings, and then credits.
	parties   []ledger.Party
	approvers int            // how many parties are accounts that approve
	credits   []ledger.Party // what receives in each part of a deal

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

// beforeCredits returns the parties without the receivers of a deal.
func (t *terms) beforeCredits() []ledger.Party { return t.parties[:len(t.parties)-len(t.credits)] }

// readTerms sets the terms of a transaction that has any, and adds the sender's parts in POS to its cost.
func (tx *Tx) readTerms() error {
	body := tx.Body
	hasHoldings := body.Kind == chain.TxDeal || body.Kind == chain.TxTake || body.Kind == chain.TxFreeze
	if !hasHoldings && len(tx.signed.Approvals) == 0 {
		return nil
	}

	tx.terms = &terms{}
	for _, approval := range tx.signed.Approvals {
		tx.involve(approval.Account)
	}
	for _, addr := range tx.terms.others {
		if addr != body.To {
			tx.terms.parties = append(tx.terms.parties, ledger.Party{Address: addr})
		}
	}
	tx.terms.approvers = len(tx.terms.parties)

	switch body.Kind {
	case chain.TxDeal:
		return tx.readDeal()
	case chain.TxTake:
		return tx.readTake()
	case chain.TxFreeze:
		return tx.readFreeze()
	}
	return nil
}

func (tx *Tx) readDeal() error {
	parts, err := tx.Body.Parts()
	if err != nil {
		return err
	}

	t := tx.terms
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
		t.debits = append(t.debits, debit{account: d.Account, asset: d.Asset, amount: d.Amount, part: d.Part})
		t.addHolding(d.Account, d.Asset)
	}

	first := len(t.parties)
	t.parties = slices.Grow(t.parties, len(parts))
	for i := range parts {
		t.parties = append(t.parties, ledger.Party{Address: parts[i].To, Asset: parts[i].Asset})
	}
	t.credits = t.parties[first:]
	return nil
}

func (tx *Tx) readTake() error {
	take, err := tx.Body.Take()
	if err != nil {
		return err
	}

	tx.involve(tx.Body.To)
	tx.terms.debits = []debit{{account: tx.Body.To, asset: take.Asset, forced: true, amount: take.Amount}}
	tx.terms.addHolding(tx.Body.To, take.Asset)
	tx.terms.addHolding(tx.Body.From, take.Asset)
	return nil
}

func (tx *Tx) readFreeze() error {
	order, err := tx.Body.Freeze()
	if err != nil {
		return err
	}

	tx.terms.addHolding(tx.Body.To, order.Asset)
	return nil
}

func (tx *Tx) involve(addr chain.Address) {
	if addr != tx.Body.From && !slices.Contains(tx.terms.others, addr) {
		tx.terms.others = append(tx.terms.others, addr)
	}
}

// addHolding adds a holding to the parties. POS has none: it is in the account.
func (t *terms) addHolding(addr chain.Address, asset chain.AssetID) {
	if asset != chain.POS {
		t.parties = append(t.parties, ledger.Party{Address: addr, Asset: asset})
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
