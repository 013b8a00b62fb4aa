package assets

import (
	"math/big"
	"slices"
	"strings"
)

// Total is a sum of amounts of one asset. It may exceed 64 bits, because a deal can move the same units many times.
type Total struct {
	Unit  Unit
	Count int // of the amounts
	units *big.Int
}

// Totals has a total for each asset, in the order in which they were first added.
type Totals []Total

// Add adds base units to the total of their asset.
func (all *Totals) Add(unit Unit, units uint64) {
	i := slices.IndexFunc(*all, func(t Total) bool { return t.Unit == unit })
	if i < 0 {
		i = len(*all)
		*all = append(*all, Total{Unit: unit, units: new(big.Int)})
	}

	total := &(*all)[i]
	total.units.Add(total.units, new(big.Int).SetUint64(units))
	total.Count++
}

// Number writes the total as [Unit.Number] writes an amount.
func (t Total) Number() string {
	one := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(t.Unit.Decimals)), nil)
	whole, fraction := new(big.Int).QuoRem(t.units, one, new(big.Int))
	return whole.String() + strings.TrimPrefix(t.Unit.Unsigned(fraction.Uint64()), "0")
}

// String writes the total with the asset's ID, such as 1.50 EURB.812.3.
func (t Total) String() string { return t.Number() + " " + t.Unit.Asset }
