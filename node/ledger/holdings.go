package ledger

import "github.com/posnet/posnet/node/chain"

// heldAsset is a holding with its account and its asset.
type heldAsset struct {
	Holding
	account chain.Address
	id      chain.AssetID
	asset   *Asset
}

func (x *execution) holding(a chain.Address, id chain.AssetID) (heldAsset, error) {
	asset, err := x.assets.read(x.state, id)
	if err != nil {
		return heldAsset{}, err
	}
	h, found, err := x.state.getHolding(holder{a, id})
	if !found {
		h = emptyHolding(a, asset)
	}
	return heldAsset{Holding: h, account: a, id: id, asset: asset}, err
}

func (x *execution) putHolding(h *heldAsset) { x.state.putHolding(holder{h.account, h.id}, h.Holding) }

// checkHolder refuses an address that is no usable key. One with a record for the asset was checked before.
func (x *execution) checkHolder(a chain.Address, id chain.AssetID) error {
	if id == chain.POS {
		_, err := x.usableAccount(a)
		return err
	}

	_, found, err := x.state.getHolding(holder{a, id})
	if err != nil || found {
		return err
	}
	return checkAddress(a)
}

// give takes an amount out of the holding. The issuer mints it instead.
func (h *heldAsset) give(amount uint64) error {
	if h.account == h.asset.Issuer {
		return h.mint(amount)
	}
	if h.Frozen {
		return h.frozen("give")
	}
	return h.subtract(amount)
}

// receive adds an amount to the holding. The issuer burns it instead.
func (h *heldAsset) receive(amount uint64) (err error) {
	if h.account == h.asset.Issuer {
		h.Amount, err = chain.Sub(h.Amount, amount)
		return err
	}
	if h.Frozen {
		return h.frozen("receive")
	}
	h.Amount, err = chain.Add(h.Amount, amount)
	return err
}

func (h *heldAsset) mint(amount uint64) error {
	if room := h.asset.Limit - h.Amount; amount > room {
		return chain.Refuse(chain.RefusedSupply, "%s is limited to %s, and %s are outstanding: its issuer can give at most %s more",
			h.name(), h.format(h.asset.Limit), h.format(h.Amount), h.format(room))
	}
	h.Amount += amount
	return nil
}

func (h *heldAsset) subtract(amount uint64) error {
	if h.Amount < amount {
		return chain.Refuse(chain.RefusedBalance, "%s has %s %s and needs %s %[3]s",
			h.account, h.format(h.Amount), h.name(), h.format(amount))
	}
	h.Amount -= amount
	return nil
}

func (h *heldAsset) frozen(verb string) error {
	return chain.Refuse(chain.RefusedFrozen, "%s cannot %s %s: its holding is frozen, and only the issuer, %s, can unfreeze it",
		h.account, verb, h.name(), h.asset.Issuer)
}

func (h *heldAsset) name() chain.AssetName {
	return chain.AssetName{Name: string(h.asset.Name), ID: h.id}
}

func (h *heldAsset) format(amount uint64) string {
	return chain.FormatAmountFixed(amount, h.asset.Decimals)
}
