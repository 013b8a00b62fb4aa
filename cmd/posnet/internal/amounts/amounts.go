// Package amounts turns the names and amounts that people write into the numbers of a transaction, and back.
package amounts

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Asset is what never changes about an asset.
type Asset struct {
	ID       chain.AssetID `json:"-"`
	Name     string        `json:"asset"` // in full, such as EURB.812.3
	Decimals uint64        `json:"decimals"`
	Issuer   chain.Address `json:"issuer,omitzero"`   // zero for POS
	Control  api.Control   `json:"control,omitempty"` // empty for POS
	About    string        `json:"about,omitempty"`   // the issuer's own description
}

// POS is asset 0.
var POS = Asset{Name: api.AssetPOS, Decimals: chain.POSDecimals}

// Parse reads an amount above 0 into base units.
func (a Asset) Parse(amount string) (uint64, error) {
	units, err := chain.ParseAmount(amount, a.Decimals)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", a.Name, err)
	}
	if units == 0 {
		return 0, fmt.Errorf("the amount of %s is 0: give at least %s", a.Name, chain.FormatAmount(1, a.Decimals))
	}
	return units, nil
}

// Format writes base units with the asset's name: "1.50 EURB.812.3", or "1.5 POS".
func (a Asset) Format(units uint64) string {
	if a.ID == chain.POS {
		return chain.FormatPOS(units) + " " + a.Name
	}
	return chain.FormatAmountFixed(units, a.Decimals) + " " + a.Name
}

// Catalog asks the nodes for each asset once.
type Catalog struct {
	nodes *client.Client
	known map[chain.AssetID]Asset
}

// NewCatalog returns the catalog of the chain of these nodes.
func NewCatalog(nodes *client.Client) *Catalog {
	return &Catalog{nodes: nodes, known: map[chain.AssetID]Asset{chain.POS: POS}}
}

// Named returns the asset of a full name, or POS. It refuses a name that is not that of the asset with its number.
func (c *Catalog) Named(ctx context.Context, name string) (Asset, error) {
	parsed, err := chain.ParseAssetName(name)
	if err != nil {
		return Asset{}, fmt.Errorf("%w; 'posnet query balances ACCOUNT' lists the full names of an account's assets", err)
	}

	asset, err := c.Numbered(ctx, parsed.ID)
	if client.Code(err) == api.CodeAssetNotFound {
		return Asset{}, fmt.Errorf("this chain has no asset %s: %w", parsed, err)
	}
	if err != nil {
		return Asset{}, err
	}
	if asset.Name != parsed.String() {
		return Asset{}, fmt.Errorf("this chain has no asset %s: the one with that number is %s", parsed, asset.Name)
	}
	return asset, nil
}

// Numbered returns the asset that an encoded transaction names.
func (c *Catalog) Numbered(ctx context.Context, id chain.AssetID) (Asset, error) {
	if asset, ok := c.known[id]; ok {
		return asset, nil
	}

	found, err := c.nodes.AssetByNumber(ctx, uint64(id), false)
	if err != nil {
		return Asset{}, fmt.Errorf("read asset %s: %w", id, err)
	}
	name, err := chain.ParseAssetName(found.Asset)
	if err != nil || name.ID != id || found.Decimals < 0 || found.Decimals > chain.MaxDecimals {
		return Asset{}, fmt.Errorf("the node at %s describes asset %s wrongly: ask another with --node", c.nodes.Address(), id)
	}

	c.known[id] = Asset{
		ID: id, Name: found.Asset, Decimals: uint64(found.Decimals),
		Issuer: found.Issuer, Control: found.Control, About: found.About,
	}
	return c.known[id], nil
}
