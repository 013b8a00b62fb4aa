// Package assets shows amounts of assets to people. Entries and transactions have only an asset's ID and base
// units, so a [Catalog] asks a node for its decimals.
package assets

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Unit is what an amount is counted in.
type Unit struct {
	Asset    string // the ID
	Decimals int
}

// POS returns the unit of fees and stake.
func POS() Unit { return Unit{Asset: api.AssetPOS, Decimals: chain.POSDecimals} }

// UnitOf returns the unit of an asset.
func UnitOf(asset *api.Asset) Unit { return Unit{Asset: asset.Asset, Decimals: asset.Decimals} }

// UnitOfBalance returns the unit of a balance.
func UnitOfBalance(balance *api.Balance) Unit {
	return Unit{Asset: balance.Asset, Decimals: balance.Decimals}
}

// IsPOS reports whether the unit is the chain's own.
func (u Unit) IsPOS() bool { return u.Asset == api.AssetPOS }

// Number writes base units as a decimal number, such as -1.50. POS has no trailing zeros, and any other asset has all
// its decimals.
func (u Unit) Number(units api.SignedUnits) string {
	if units < 0 {
		return "-" + u.Unsigned(uint64(-units))
	}
	return u.Unsigned(uint64(units))
}

// Unsigned is [Unit.Number] for an amount without a sign.
func (u Unit) Unsigned(units uint64) string {
	if u.IsPOS() {
		return chain.FormatAmount(units, chain.POSDecimals)
	}
	return chain.FormatAmountFixed(units, uint64(u.Decimals))
}

// Amount writes base units with the asset's ID, such as -1.50 EURB.812.3.
func (u Unit) Amount(units api.SignedUnits) string { return u.Number(units) + " " + u.Asset }

// Change is [Unit.Amount] with a plus sign before what is positive.
func (u Unit) Change(units api.SignedUnits) string {
	if units > 0 {
		return "+" + u.Amount(units)
	}
	return u.Amount(units)
}

// Node has the records of assets. Both the client of the API and the chain behind the API are one.
type Node interface {
	Asset(ctx context.Context, name string, proof bool) (*api.Asset, error)
}

// maxRemembered bounds a catalog, because anyone can issue assets.
const maxRemembered = 10_000

// Catalog looks up assets, and remembers them because assets never change. It is not safe for concurrent use.
type Catalog struct {
	node  Node
	known map[string]*api.Asset
}

// NewCatalog returns an empty catalog of a node's assets.
func NewCatalog(node Node) *Catalog { return &Catalog{node: node, known: map[string]*api.Asset{}} }

// Unit returns the unit of the asset with an ID or a decimal number. For POS it does not ask the node.
func (c *Catalog) Unit(ctx context.Context, name string) (Unit, error) {
	if name == api.AssetPOS {
		return POS(), nil
	}
	asset, err := c.Asset(ctx, name)
	if err != nil {
		return Unit{}, fmt.Errorf("look up asset %s: %w", name, err)
	}
	return UnitOf(asset), nil
}

// ErrMisdescribed means that a node has answered with an invalid record, or with that of another asset.
var ErrMisdescribed = errors.New("the node describes the asset wrongly")

// Asset returns the record of the asset with an ID or a decimal number. Its outstanding amount may be out of date.
func (c *Catalog) Asset(ctx context.Context, name string) (*api.Asset, error) {
	if asset, ok := c.known[name]; ok {
		return asset, nil
	}
	asset, err := c.node.Asset(ctx, name, false)
	if err != nil {
		return nil, err
	}
	if !describes(asset, name) {
		return nil, ErrMisdescribed
	}

	if len(c.known) >= maxRemembered {
		clear(c.known)
	}
	c.known[name] = asset
	return asset, nil
}

// describes reports whether a record is valid, and has the number of the asset that was asked for.
func describes(asset *api.Asset, asked string) bool {
	found, err := chain.ParseAssetName(asset.Asset)
	if err != nil || asset.Decimals < 0 || asset.Decimals > chain.MaxDecimals {
		return false
	}
	if number, err := strconv.ParseUint(asked, 10, 64); err == nil {
		return uint64(found.ID) == number
	}
	wanted, err := chain.ParseAssetName(asked)
	return err == nil && found.ID == wanted.ID
}
