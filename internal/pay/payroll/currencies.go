package payroll

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	iso "golang.org/x/text/currency"

	"github.com/posnet/posnet/node/textfile"
)

// currencySymbols has the codes of the currencies in use, each with its symbols in lower case.
var currencySymbols = sync.OnceValue(func() map[string][]string {
	symbols := map[string][]string{"CHF": {"fr", "sfr"}, "INR": {"rs"}}
	for all := iso.Query(); all.Next(); {
		code := all.Unit().String()
		for _, written := range []any{code, iso.Symbol(all.Unit()), iso.NarrowSymbol(all.Unit())} {
			if symbol := strings.ToLower(fmt.Sprint(written)); !slices.Contains(symbols[code], symbol) {
				symbols[code] = append(symbols[code], symbol)
			}
		}
	}
	return symbols
})

// isCurrency reports whether a word is a currency's code or sign. Some codes are far more often ordinary words.
func isCurrency(word string) bool {
	isCode := currencySymbols()[word] != nil && !slices.Contains([]string{"ALL", "BOB", "CUP", "PEN", "TOP"}, word)
	return isCode || (word != "" && strings.TrimFunc(word, func(r rune) bool { return unicode.Is(unicode.Sc, r) }) == "")
}

// isUnitOf reports whether a unit such as € or EUR fits an asset: by the asset's symbol, or by --asset SYMBOL=ASSET.
func (o *Options) isUnitOf(unit, asset string) bool {
	own, _, _ := strings.Cut(asset, ".")
	names := []string{own}
	for written, meant := range o.symbols {
		if meant == asset {
			names = append(names, strings.ToUpper(written))
		}
	}

	for code, symbols := range currencySymbols() {
		meansCode := slices.Contains(symbols, strings.ToLower(unit)) || strings.HasPrefix(strings.ToUpper(unit), code)
		if meansCode && strings.Contains(strings.Join(names, " "), code) {
			return true
		}
	}
	return slices.Contains(names, strings.ToUpper(unit))
}

// assetUnit is the currency with which a workbook shows the amounts of an asset.
type assetUnit struct {
	shown string
	fits  bool
}

// checkUnit refuses amounts of one asset that a workbook formats as different currencies, and warns of one that is
// formatted as another currency than its asset's.
func (p *parser) checkUnit(row Row, r record) error {
	shown := shownUnit.FindString(r.field(p.layout.column(roleAmount).number - 1))
	if shown == "" {
		return nil
	}
	unit, isKnown := p.units[row.Asset]
	if !isKnown {
		unit = assetUnit{shown: shown, fits: p.options.isUnitOf(shown, row.Asset)}
		p.units[row.Asset] = unit
	}

	if unit.shown != shown {
		return fmt.Errorf("the amount is formatted as %s, and one above as %s, but both would be paid in %s: "+
			"correct the format, or add a column asset", textfile.Quote(shown), textfile.Quote(unit.shown), row.Asset)
	}
	if !unit.fits {
		p.warn(r.line, fmt.Sprintf("the amount is shown in %s, but is paid in %s without conversion", textfile.Quote(shown), row.Asset))
	}
	return nil
}

// foreignHeading returns a currency that the amount's heading or else a title names, unless that also names the one
// in which all rows are paid.
func (p *parser) foreignHeading(t *table) string {
	if p.layout.column(roleAsset) != nil {
		return ""
	}

	headings := []string{p.layout.column(roleAmount).name}
	for _, title := range t.titles {
		headings = append(headings, strings.Join(title.fields, " "))
	}
	for _, heading := range headings {
		named := slices.DeleteFunc(shownUnit.FindAllString(heading, -1), func(word string) bool { return !isCurrency(word) })
		if slices.ContainsFunc(named, func(unit string) bool { return p.options.isUnitOf(unit, p.options.asset) }) {
			return ""
		}
		if len(named) > 0 {
			return named[0]
		}
	}
	return ""
}

// checkEmptyAsset warns of an empty field that may mean "as above", as when merged cells are saved as CSV. A file that
// never names the default asset leaves it out on purpose.
func (p *parser) checkEmptyAsset(row Row, written string) {
	if written != "" {
		p.lastNamedAsset = row.Asset
		p.namesDefaultAsset = p.namesDefaultAsset || row.Asset == p.options.asset
		return
	}
	if p.namesDefaultAsset && p.lastNamedAsset != row.Asset {
		p.warn(row.Line, fmt.Sprintf("the asset is empty, so the row is paid in %s, unlike the one above", row.Asset))
	}
}
