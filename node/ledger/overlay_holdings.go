package ledger

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// holder names the holding of an account in an asset.
type holder struct {
	address chain.Address
	asset   chain.AssetID
}

// ownHolding is a holding that a block has changed or read.
type ownHolding struct {
	holder
	slot    Slot
	exists  bool // it has a record
	changed bool
	Holding
}

// getHolding is [findHolding], which reads and decodes each holding once.
func (o *overlay) getHolding(of holder) (h Holding, found bool, err error) {
	if place, ok := o.holdingIndex[of]; ok {
		return o.holdings[place].Holding, o.holdings[place].exists, nil
	}
	if below, ok := o.base.(*overlay); ok {
		return below.getHolding(of)
	}

	h, found, err = findHolding(o.base, Party{Address: of.address, Asset: of.asset, Slot: o.slots.of(of.address, of.asset)})
	if err != nil {
		return Holding{}, false, err
	}
	own := o.ownHolding(of)
	own.Holding, own.exists = h, found
	return h, found, nil
}

func (o *overlay) putHolding(of holder, h Holding) {
	own := o.ownHolding(of)
	own.Holding, own.exists, own.changed = h, true, true
}

// ownHolding returns the overlay's entry of a holding, which it adds if there is none. It is valid until the next call.
func (o *overlay) ownHolding(of holder) *ownHolding {
	if o.holdingIndex == nil {
		o.holdingIndex = map[holder]int{}
	}
	place, found := o.holdingIndex[of]
	if !found {
		place = len(o.holdings)
		o.holdingIndex[of] = place
		o.holdings = append(o.holdings, ownHolding{holder: of, slot: o.slots.of(of.address, of.asset)})
	}
	return &o.holdings[place]
}

// sortedHoldings lists the changed holdings in the order of their keys.
func (o *overlay) sortedHoldings() []*ownHolding {
	sorted := make([]*ownHolding, 0, len(o.holdings))
	for i := range o.holdings {
		if o.holdings[i].changed {
			sorted = append(sorted, &o.holdings[i])
		}
	}
	slices.SortFunc(sorted, func(a, b *ownHolding) int {
		return cmp.Or(slices.Compare(a.address[:], b.address[:]), cmp.Compare(a.asset, b.asset))
	})
	return sorted
}
