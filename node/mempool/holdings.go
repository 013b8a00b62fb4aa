package mempool

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// supply is what the decided state lets a source give.
type supply struct {
	amount uint64
	short  chain.RefusalCode // why more is refused
	asset  *ledger.Asset     // nil for POS
}

// readSupply reads a source from its slot. The error is a refusal if there is no such asset.
func (p *Pool) readSupply(from source, slot ledger.Slot) (supply, error) {
	if from.asset == chain.POS && !from.forced {
		decided, err := p.readAccount(from.account, slot)
		return supply{amount: decided.Balance, short: chain.RefusedBalance}, err
	}

	asset, err := p.readAsset(from.asset)
	if err != nil {
		return supply{}, err
	}
	holding, err := ledger.ReadHoldingAt(p.cfg.State, ledger.Party{Address: from.account, Asset: from.asset, Slot: slot}, asset)
	switch {
	case err != nil:
		return supply{}, stateError(from.account, err)
	case from.account == asset.Issuer:
		return supply{amount: asset.Limit - holding.Amount, short: chain.RefusedSupply, asset: asset}, nil
	case holding.Frozen && !from.forced:
		return supply{short: chain.RefusedFrozen, asset: asset}, nil
	}
	return supply{amount: holding.Amount, short: chain.RefusedBalance, asset: asset}, nil
}

// checkDebits refuses a transaction that takes more from a source than the waiting ones leave. old is the one that it
// replaces, or nil.
func (p *Pool) checkDebits(tx, old *Tx) error {
	if tx.terms == nil {
		return nil
	}

	for i := range tx.terms.debits {
		d := &tx.terms.debits[i]
		has, err := p.readSupply(d.source, tx.slotOf(d.account, d.asset))
		if err != nil {
			return err
		}

		reserved := uint64(0)
		if f := p.accounts[d.account].fund(d.source); f != nil && has.short != chain.RefusedFrozen {
			has.amount = max(has.amount, f.available)
			reserved = f.reserved - old.takes(d.source)
		}
		if reserved+d.amount > has.amount {
			return d.refusal(has, reserved)
		}
		d.available = has.amount
	}
	return nil
}

// refusal says why a supply, of which some is reserved, does not cover the debit.
func (d *debit) refusal(has supply, reserved uint64) error {
	name, units := chain.AssetName{}, chain.FormatPOS
	if has.asset != nil {
		name = chain.AssetName{Name: string(has.asset.Name), ID: d.asset}
		units = func(amount uint64) string { return chain.FormatAmountFixed(amount, has.asset.Decimals) }
	}

	refusal := chain.Refuse(has.short, "%s has %s %s and needs %s %[3]s", d.account, units(has.amount), name, units(d.amount))
	switch has.short {
	case chain.RefusedFrozen:
		refusal = frozen(d.account, "give", d.asset, has.asset)
	case chain.RefusedSupply:
		refusal.Message = fmt.Sprintf("%s is limited to %s: its issuer can give at most %s more",
			name, units(has.asset.Limit), units(has.amount))
	}
	if reserved > 0 {
		refusal.Message += fmt.Sprintf(", and waiting transactions take %s", units(reserved))
	}

	if d.forced {
		return refusal
	}
	return refusal.InPart(d.part)
}

// checkReceivers refuses a deal that pays into a frozen holding.
func (p *Pool) checkReceivers(tx *Tx) error {
	if tx.terms == nil {
		return nil
	}

	for _, id := range tx.terms.assets {
		asset, err := p.readAsset(id)
		if err != nil {
			return err
		}
		if asset.Control == chain.ControlNone {
			continue
		}

		for part, c := range tx.terms.credits {
			if c.Asset != id {
				continue
			}
			holding, err := ledger.ReadHoldingAt(p.cfg.State, c, asset)
			if err != nil {
				return stateError(c.Address, err)
			}
			if holding.Frozen {
				return frozen(c.Address, "receive", id, asset).InPart(part)
			}
		}
	}
	return nil
}

func frozen(holder chain.Address, verb string, id chain.AssetID, asset *ledger.Asset) *chain.Refusal {
	return chain.Refuse(chain.RefusedFrozen, "%s cannot %s %s: its holding is frozen, and only the issuer, %s, can unfreeze it",
		holder, verb, chain.AssetName{Name: string(asset.Name), ID: id}, asset.Issuer)
}
