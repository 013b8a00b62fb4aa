package reference

import "github.com/posnet/posnet/node/chain"

// Asset is a unit that an account has issued: section 5, "Assets".
type Asset struct {
	Issuer   chain.Address
	Name     string
	Decimals uint64
	Limit    Int
	Control  uint64
	About    string
}

// Holder names a holding.
type Holder struct {
	Account chain.Address
	Asset   chain.AssetID
}

// Holding is what an account has of an asset. The issuer's is the outstanding amount.
type Holding struct {
	Amount Int
	Frozen bool
}

// HoldingOf is an account's holding of an existing asset, with or without a record.
func (b *Ledger) HoldingOf(account chain.Address, asset chain.AssetID) Holding {
	if h, ok := b.Holdings[Holder{account, asset}]; ok {
		return h
	}
	a := b.Assets[asset]
	return Holding{Frozen: a.Control == 2 && account != a.Issuer}
}

// AssetSum is all holdings of an asset, minus the outstanding amount. It is always 0.
func (b *Ledger) AssetSum(asset chain.AssetID) Int {
	sum := N(0)
	for holder, h := range b.Holdings {
		switch {
		case holder.Asset != asset:
		case holder.Account == b.Assets[asset].Issuer:
			sum = sum.Minus(h.Amount)
		default:
			sum = sum.Plus(h.Amount)
		}
	}
	return sum
}

// issue creates an asset, numbered by the place of the transaction.
func (b *Ledger) issue(t *chain.Tx, index int) error {
	i, err := t.Issue()
	if err != nil {
		return err
	}

	number := chain.AssetID(b.Height*65536 + uint64(index))
	b.Assets[number] = Asset{
		Issuer: t.From, Name: i.Name, Decimals: i.Decimals, Limit: N(i.Limit), Control: uint64(i.Control), About: string(t.Memo),
	}
	return nil
}

// checkControl requires that the sender may freeze and take an asset, and that the holder can exist.
func (b *Ledger) checkControl(t *chain.Tx, number chain.AssetID) error {
	asset, exists := b.Assets[number]
	if !exists {
		return chain.Refuse(chain.RefusedNoAsset, "there is no asset %d", number)
	}
	if asset.Issuer != t.From || asset.Control == 0 {
		return chain.Refuse(chain.RefusedNotEntitled, "the sender has no control of asset %d", number)
	}
	return checkUsable(t.To)
}

// freeze sets whether a holding is frozen.
func (b *Ledger) freeze(t *chain.Tx) error {
	f, err := t.Freeze()
	if err != nil {
		return err
	}
	if err := b.checkControl(t, f.Asset); err != nil {
		return err
	}

	h := b.HoldingOf(t.To, f.Asset)
	h.Frozen = f.Frozen
	b.Holdings[Holder{t.To, f.Asset}] = h
	return nil
}

// take returns units of a holding, frozen or not, to their issuer.
func (b *Ledger) take(t *chain.Tx) error {
	take, err := t.Take()
	if err != nil {
		return err
	}
	if err := b.checkControl(t, take.Asset); err != nil {
		return err
	}

	if err := b.lower(Holder{t.To, take.Asset}, N(take.Amount)); err != nil {
		return err
	}
	return b.lower(Holder{t.From, take.Asset}, N(take.Amount))
}

// lower subtracts from the amount of a holding, and writes its record.
func (b *Ledger) lower(holder Holder, amount Int) error {
	h := b.HoldingOf(holder.Account, holder.Asset)
	if h.Amount.Less(amount) {
		return chain.Refuse(chain.RefusedBalance, "it needs %s, and the holding has %s", amount, h.Amount)
	}
	h.Amount = h.Amount.Minus(amount)
	b.Holdings[holder] = h
	return nil
}

// raise adds to the amount of a holding, and writes its record. Only the outstanding amount can exceed the limit.
func (b *Ledger) raise(holder Holder, amount Int) error {
	h := b.HoldingOf(holder.Account, holder.Asset)
	h.Amount = h.Amount.Plus(amount)
	if limit := b.Assets[holder.Asset].Limit; limit.Less(h.Amount) {
		return chain.Refuse(chain.RefusedSupply, "%s would be outstanding, and the limit is %s", h.Amount, limit)
	}
	b.Holdings[holder] = h
	return nil
}
