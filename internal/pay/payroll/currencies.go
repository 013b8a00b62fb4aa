package payroll

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	iso "golang.org/x/text/currency"

	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/pkg/files/textfile"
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

var (
	// ordinaryCodes are currencies, but far more often words, names or other abbreviations.
	ordinaryCodes = strings.Fields("ALL AMD BOB CUP GEL MAD MOP PEN PHP SOS TOP")
	// letterSymbols are the symbols without a currency sign that are hardly ever anything else.
	letterSymbols = strings.Fields("Kč zł Ft kr lei лв грн")
)

// isCurrency reports whether a word is a currency's code or symbol.
func isCurrency(word string) bool {
	isCode := currencySymbols()[word] != nil && !slices.Contains(ordinaryCodes, word)
	isSign := word != "" && strings.TrimFunc(word, func(r rune) bool { return unicode.Is(unicode.Sc, r) }) == ""
	return isCode || isSign || slices.Contains(letterSymbols, word)
}

// codesIn returns the currencies whose codes are a part of a name, as EUR is of EURB.812.3.
func codesIn(name string) (codes []string) {
	const length = 3
	for i := 0; i+length <= len(name); i++ {
		if code := name[i : i+length]; currencySymbols()[code] != nil {
			codes = append(codes, code)
		}
	}
	return codes
}

// isUnitIn reports whether a unit such as €, EUR or Euro is the currency or the symbol in the name of an asset.
func isUnitIn(unit, name string) bool {
	symbol, _, _ := strings.Cut(name, ".")
	return strings.EqualFold(unit, symbol) || slices.ContainsFunc(codesIn(symbol), func(code string) bool {
		return slices.Contains(currencySymbols()[code], strings.ToLower(unit)) || strings.HasPrefix(strings.ToUpper(unit), code)
	})
}

// isUnitOf reports whether a unit fits an asset: by the asset's name, or by --asset SYMBOL=ASSET.
func (o *Options) isUnitOf(unit, asset string) bool {
	for written, meant := range o.symbols {
		if meant == asset && isUnitIn(unit, strings.ToUpper(written)) {
			return true
		}
	}
	return isUnitIn(unit, asset)
}

// checkUnit refuses amounts of one asset that a workbook formats as different currencies, and warns of one that is
// formatted as another currency than its asset's.
func (p *parser) checkUnit(row Row, r record) error {
	cell := csvtext.Cell{Line: r.line, Column: p.layout.column(roleAmount).number}
	shown := shownUnit.FindString(r.field(cell.Column-1) + p.layout.text.Units[cell])
	if shown == "" {
		return nil
	}
	if first := p.units[row.Asset]; first != "" && first != shown {
		return fmt.Errorf("the amount is formatted as %s, and one above as %s, but both would be paid in %s: "+
			"correct the format, or add a column asset", textfile.Quote(shown), textfile.Quote(first), row.Asset)
	}
	p.units[row.Asset] = shown

	if !p.options.isUnitOf(shown, row.Asset) {
		p.warnOfUnit(row, shown)
	}
	return nil
}

func (p *parser) warnOfUnit(row Row, unit string) {
	reason := fmt.Sprintf("the amount is shown in %s, but is paid in %s without conversion", textfile.Quote(unit), row.Asset)
	p.warn(KindCurrency, row.Line, reason)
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

// checkWrittenAsset warns of a currency that a clerk has mapped to the asset of another one, and notes an empty field.
func (p *parser) checkWrittenAsset(row Row, written string) {
	if written == "" {
		if p.lastNamedAsset != "" && p.lastNamedAsset != row.Asset {
			p.emptyAssetLines = append(p.emptyAssetLines, row.Line)
		}
		return
	}

	p.lastNamedAsset = row.Asset
	p.namesDefaultAsset = p.namesDefaultAsset || row.Asset == p.options.asset
	if isCurrency(written) && slices.ContainsFunc(codesIn(row.Asset), isCurrency) && !isUnitIn(written, row.Asset) {
		p.warnOfUnit(row, written)
	}
}

// checkEmptyAssets warns of empty fields that may mean "as above", as when merged cells are saved as CSV. A file that
// never names the default asset leaves it out on purpose.
func (p *parser) checkEmptyAssets() {
	if !p.namesDefaultAsset {
		return
	}
	for _, line := range p.emptyAssetLines {
		p.warn(KindCurrency, line, fmt.Sprintf("the asset is empty, so the row is paid in %s, unlike the one above", p.options.asset))
	}
}
