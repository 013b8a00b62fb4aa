package ledger

import "github.com/posnet/posnet/node/chain"

// assetCache keeps decoded assets, which never change. The zero value is ready to use.
type assetCache struct{ byID map[chain.AssetID]*Asset }

// read returns an asset, or a refusal if there is none.
func (c *assetCache) read(r Reader, id chain.AssetID) (*Asset, error) {
	if asset, ok := c.byID[id]; ok {
		return asset, nil
	}

	asset, err := ReadAsset(r, id)
	switch {
	case err != nil:
		return nil, err
	case id == chain.POS:
		return nil, chain.Refuse(chain.RefusedNoAsset, "POS has no issuer: name an issued asset")
	case asset == nil:
		return nil, chain.Refuse(chain.RefusedNoAsset, "transaction %d of block %d issued no asset", id.Index(), id.Height())
	}

	if c.byID == nil {
		c.byID = map[chain.AssetID]*Asset{}
	}
	c.byID[id] = asset
	return asset, nil
}

// hasAsset reports whether an asset exists, and can be read.
func (x *execution) hasAsset(id chain.AssetID) bool {
	_, err := x.assets.read(x.state, id)
	return err == nil
}

// issue creates an asset, which is numbered by the place of the transaction.
func (x *execution) issue(t *chain.Tx) error {
	issue, err := t.Issue()
	if err != nil {
		return malformed(err)
	}

	x.state.put(AssetKey(chain.AssetAt(x.in.Height, len(x.ids))), Asset{
		Issuer: t.From, Name: []byte(issue.Name), Decimals: issue.Decimals, Limit: issue.Limit, Control: issue.Control,
		About: t.Memo,
	})
	return nil
}

// freeze freezes or unfreezes a holding.
func (x *execution) freeze(t *chain.Tx) error {
	order, err := t.Freeze()
	if err != nil {
		return malformed(err)
	}
	h, err := x.controlledHolding(t, order.Asset)
	if err != nil {
		return err
	}

	h.Frozen = order.Frozen
	x.putHolding(&h)
	x.others = append(x.others, t.To)
	return nil
}

// take moves units back to their issuer, also out of a frozen holding.
func (x *execution) take(t *chain.Tx) error {
	order, err := t.Take()
	if err != nil {
		return malformed(err)
	}
	h, err := x.controlledHolding(t, order.Asset)
	if err != nil {
		return err
	}

	if err := h.subtract(order.Amount); err != nil {
		return err
	}
	x.putHolding(&h)
	x.others = append(x.others, t.To)
	return x.credit(t.From, order.Asset, order.Amount)
}

// controlledHolding returns the holding that a freeze or take names, if the sender has the right to either.
func (x *execution) controlledHolding(t *chain.Tx, id chain.AssetID) (heldAsset, error) {
	h, err := x.holding(t.To, id)
	switch {
	case err != nil:
		return h, err
	case h.asset.Issuer != t.From:
		return h, chain.Refuse(chain.RefusedNotEntitled, "only the issuer of %s, %s, can %s", h.name(), h.asset.Issuer, t.Kind)
	case h.asset.Control == chain.ControlNone:
		return h, chain.Refuse(chain.RefusedNotEntitled, "%s was issued without control: no account can %s", h.name(), t.Kind)
	}
	return h, x.checkHolder(t.To, id)
}
