package query

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
)

// AccountWithAsset implements httpapi.Chain.
func (c *Chain) AccountWithAsset(_ context.Context, addr chain.Address, name string, proof bool) (*api.Account, error) {
	number, _, err := assetNumber(name)
	if err != nil {
		return nil, err
	}
	holdingKey, assetKey := ledger.HoldingKey(addr, number), ledger.AssetKey(number)
	var proven [][]byte
	if proof {
		proven = [][]byte{ledger.AccountKey(addr), ledger.KeysKey(addr), holdingKey, assetKey}
	}
	view, state, err := c.latest(proven...)
	if err != nil {
		return nil, err
	}
	defer view.Close()

	found, err := newAssets(view).find(name)
	if err != nil {
		return nil, err
	}
	held, err := ledger.ReadHolding(state.State, addr, number, found.Asset)
	if err != nil {
		return nil, err
	}
	holding := &api.Holding{
		Asset: found.id, Amount: api.SignedUnits(held.Amount), Decimals: int(found.Decimals), Frozen: held.Frozen,
	}
	if addr == found.Issuer {
		holding.Amount = -holding.Amount
	}

	out, err := c.account(view, state, addr, proof)
	if err != nil {
		return nil, err
	}
	out.Holding = holding
	if !proof {
		return out, nil
	}

	holding.Proof, err = c.prove(view, state.Height, holdingKey)
	if err != nil {
		return nil, err
	}
	holding.AssetProof, err = c.prove(view, state.Height, assetKey)
	return out, err
}
