package reference

import "github.com/posnet/posnet/node/chain"

// partsOf is the parts of a deal, and none of another kind.
func partsOf(t *chain.Tx) ([]chain.Part, error) {
	if t.Kind != chain.TxDeal {
		return nil, nil
	}
	return t.Parts()
}

// deal debits all parts, then credits all parts: section 5, "Deals".
func (b *Ledger) deal(t *chain.Tx) error {
	parts, err := t.Parts()
	if err != nil {
		return err
	}

	var givers []Holder
	totals := map[Holder]Int{}
	for _, p := range parts {
		if err := checkUsable(p.From, p.To); err != nil {
			return err
		}
		giver := Holder{p.From, p.Asset}
		if totals[giver].IsZero() {
			givers = append(givers, giver)
		}
		totals[giver] = totals[giver].Plus(N(p.Amount))
	}

	for _, giver := range givers {
		if err := b.debit(giver, totals[giver]); err != nil {
			return err
		}
	}
	for _, p := range parts {
		if err := b.credit(Holder{p.To, p.Asset}, N(p.Amount)); err != nil {
			return err
		}
	}
	return nil
}

func (b *Ledger) debit(giver Holder, amount Int) error {
	switch {
	case giver.Asset == 0:
		return b.charge(giver.Account, amount)
	case giver.Account == b.Assets[giver.Asset].Issuer:
		return b.raise(giver, amount)
	case b.HoldingOf(giver.Account, giver.Asset).Frozen:
		return chain.Refuse(chain.RefusedFrozen, "the holding of %s cannot give", giver.Account)
	}
	return b.lower(giver, amount)
}

func (b *Ledger) credit(receiver Holder, amount Int) error {
	switch {
	case receiver.Asset == 0:
		b.pay(receiver.Account, amount)
		return nil
	case receiver.Account == b.Assets[receiver.Asset].Issuer:
		return b.lower(receiver, amount)
	case b.HoldingOf(receiver.Account, receiver.Asset).Frozen:
		return chain.Refuse(chain.RefusedFrozen, "the holding of %s cannot receive", receiver.Account)
	}
	return b.raise(receiver, amount)
}
