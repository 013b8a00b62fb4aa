package explorer

import (
	"strings"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// decimals is the width of the longest fraction in a column of amounts, with its point: 4 for 0.001.
type decimals int

// Padding returns the characters that an amount lacks to fill the column. The style sheet leaves room for them, which
// aligns the decimal points.
func (d decimals) Padding(unit assets.Unit, units api.SignedUnits) string {
	return d.paddingOf(amount(unit, units))
}

// paddingOf is [decimals.Padding] for an amount that is already written.
func (d decimals) paddingOf(number string) string {
	own := decimalsIn(number)
	return longestFraction[own:max(own, d)]
}

var longestFraction = "." + strings.Repeat("0", chain.MaxDecimals)

func decimalsOf(unit assets.Unit, units api.SignedUnits) decimals {
	return decimalsIn(unit.Number(units))
}

func decimalsIn(number string) decimals {
	_, fraction, found := strings.Cut(number, ".")
	if !found {
		return 0
	}
	return decimals(1 + len(fraction))
}

// Decimals is the width of the fractions in both columns of the account's entries.
func (p *accountPage) Decimals() decimals {
	var widest decimals
	fit := func(units api.SignedUnits) { widest = max(widest, decimalsOf(p.Unit, units)) }

	if p.List != nil {
		for _, row := range p.List.Familiar.Rows {
			widest = max(widest, decimalsOf(row.Unit, row.Amount))
		}
	}
	if p.Statement != nil {
		for i := range p.Statement.Parts {
			part := &p.Statement.Parts[i]
			fit(part.Opening.Balance) // no later balance has more decimals than this one and the amounts
			for _, row := range part.Rows {
				fit(row.Amount)
			}
		}
	}
	return widest
}

// Decimals is the width of the fractions of the latest payments.
func (p *homePage) Decimals() decimals {
	var widest decimals
	for i := range p.Payments {
		widest = max(widest, decimalsOf(p.Payments[i].Unit, p.Payments[i].Amount))
	}
	return widest
}
