// Package amounts turns the names and amounts that people write into the numbers of a transaction, and back.
package amounts

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/posnet/posnet/node/assets"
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
		return 0, chain.AmountError(fmt.Sprintf("the amount of %s is 0: give at least %s", a.Name, chain.FormatAmount(1, a.Decimals)))
	}
	return units, nil
}

// Format writes base units with the asset's name: "1.50 EURB.812.3", or "1.5 POS".
func (a Asset) Format(units uint64) string {
	return assets.Unit{Asset: a.Name, Decimals: int(a.Decimals)}.Unsigned(units) + " " + a.Name
}

// Catalog is an [assets.Catalog] for the names that people write, and the numbers in transactions.
type Catalog struct {
	nodes *client.Client
	known *assets.Catalog
}

// NewCatalog returns the catalog of the chain of these nodes.
func NewCatalog(nodes *client.Client) *Catalog {
	return &Catalog{nodes: nodes, known: assets.NewCatalog(nodes)}
}

// Named returns the asset of an ID, or POS. It refuses an ID whose name is not that of the asset with its number.
func (c *Catalog) Named(ctx context.Context, name string) (Asset, error) {
	parsed, err := ParseName(name)
	if err != nil {
		return Asset{}, err
	}

	asset, err := c.Numbered(ctx, parsed.ID)
	if client.Code(err) == api.CodeAssetNotFound {
		return Asset{}, fmt.Errorf("this chain has no asset %s: %w", parsed, err)
	}
	if err != nil {
		return Asset{}, err
	}
	if asset.Name != parsed.String() {
		return Asset{}, NameError(fmt.Sprintf("this chain has no asset %s: the one with that number is %s", parsed, asset.Name))
	}
	return asset, nil
}

// Numbered returns the asset that an encoded transaction names.
func (c *Catalog) Numbered(ctx context.Context, id chain.AssetID) (Asset, error) {
	if id == chain.POS {
		return POS, nil
	}
	found, err := c.known.Asset(ctx, strconv.FormatUint(uint64(id), 10))
	if errors.Is(err, assets.ErrMisdescribed) {
		return Asset{}, fmt.Errorf("the node at %s describes asset %s wrongly: ask another with --node", c.nodes.Address(), id)
	}
	if err != nil {
		return Asset{}, fmt.Errorf("read asset %s: %w", id, c.explainLoss(ctx, id, err))
	}
	return Asset{
		ID: id, Name: found.Asset, Decimals: uint64(found.Decimals),
		Issuer: found.Issuer, Control: found.Control, About: found.About,
	}, nil
}

// explainLoss adds the first lost height to the error for an asset whose issue a recovery has undone.
func (c *Catalog) explainLoss(ctx context.Context, id chain.AssetID, err error) error {
	mark, _ := c.nodes.LossMark()
	if mark.Count == 0 || client.Code(err) != api.CodeAssetNotFound {
		return err
	}

	losses, _ := c.nodes.Losses(ctx) // without them, the error only says less
	loss, isLost := losses.Covering(id.Height())
	if !isLost {
		return err
	}
	return fmt.Errorf("%w; a recovery has undone the block of its issue (the first lost height is %d), "+
		"so no payment can use it: see 'posnet tx lost'", err, loss.FirstHeight)
}
