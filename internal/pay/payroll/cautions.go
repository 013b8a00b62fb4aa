package payroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/textfile"
)

// cell is a payment's value in an unused column.
type cell struct {
	row   int // the index of the payment
	value string
	plain string // see [plainWords]
}

func cellsWhere(cells []cell, matches func(cell) bool) (found []cell) {
	for _, v := range cells {
		if matches(v) {
			found = append(found, v)
		}
	}
	return found
}

// cellOf returns the cell of a payment. Its value may be empty.
func (c *column) cellOf(row int) cell {
	if at, found := slices.BinarySearchFunc(c.cells, row, func(v cell, row int) int { return v.row - row }); found {
		return c.cells[at]
	}
	return cell{row: row}
}

// has reports whether the list has a word of the column's name, or the whole heading.
func (c *column) has(list []string) bool {
	return hasAny(c.words, list) || slices.Contains(list, c.heading())
}

// heading returns the words of the column's name in lower case, with spaces between them.
func (c *column) heading() string { return strings.Join(c.words, " ") }

// isQuestioned reports whether a column is ignored, and its values lead to warnings. At a terminal, --ignore-column
// silences those, except for a desk, because those who approve there have not seen the clerk's choice.
func (l *layout) isQuestioned(c *column) bool {
	isSilenced := l.isIgnoredByFlag(c) && !l.forDesk
	return c.role == "" && !isSilenced
}

func (l *layout) isIgnoredByFlag(c *column) bool {
	return c.role == "" && c.setByFlag && l.audience == audience.Terminal
}

// keepUnused records the unused values of a payment, because only the whole column shows which of them stand out.
func (l *layout) keepUnused(row int, r record) {
	for i, value := range r.fields {
		if c := l.columns[i]; value != "" && c.role == "" {
			c.cells = append(c.cells, cell{row: row, value: value, plain: plainWords(value)})
		}
	}
}

// cautions returns the first warnings about rows that an unused column speaks against, and [File.Assumption].
func (p *parser) cautions() (warnings []lineWarning, assumption string) {
	order, isStrict := p.likelyDateOrder(), p.layout.isCoveredByStrict()
	for _, c := range p.layout.matching(func(c *column) bool { return len(c.cells) > 0 }) {
		if len(warnings) >= maxErrors {
			break
		}
		if c.hasBalances() {
			warnings = append(warnings, p.checkBalance(c, isStrict)...)
		}
		if !p.layout.isQuestioned(c) {
			continue
		}

		if foreign := p.inOtherCurrency(c); len(foreign) > 0 {
			warnings = append(warnings, p.cautionAbout(c, foreign, "no amount is converted"))
		}
		if marked := p.standingOut(c, order); len(marked) > 0 {
			warning := p.cautionAbout(c, marked, "every row is paid at once")
			warning.isAdvisory = !isStrict
			warnings = append(warnings, warning)
		} else if isStrict && assumption == "" {
			assumption = p.assumptionAbout(c, order)
		}
	}
	return warnings, assumption
}

func (p *parser) cautionAbout(c *column, marked []cell, result string) lineWarning {
	lines := p.linesOf(marked)
	what := listLines(lines)
	if !c.withheld {
		what = fmt.Sprintf("values such as %s in %s", textfile.Quote(marked[0].value), what)
	}
	return lineWarning{lines: lines, text: fmt.Sprintf("the column %s is not used, so %s"+beforeExample+"check %s", c, result, what)}
}

func (p *parser) linesOf(cells []cell) []int {
	lines := make([]int, len(cells))
	for i, v := range cells {
		lines[i] = p.rows[v.row].Line
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// inOtherCurrency returns the cells that name another currency or asset than the one that their row pays.
func (p *parser) inOtherCurrency(c *column) []cell {
	return cellsWhere(c.cells, func(v cell) bool {
		// Such a column may also have exchange rates, or say which of two currencies the amount is in.
		isName := !hasDigit(v.value) && !slices.Contains([]string{"source", "target"}, strings.ToLower(v.value))
		isUnit := isCurrency(v.value) || isAsset(v.value) || (isName && resemblesAsset(c.words, v.value))
		asset := p.rows[v.row].Asset
		if isUnit && strings.Contains(v.value, ".") && isAsset(v.value) {
			return v.value != asset
		}
		return isUnit && !p.options.isUnitOf(v.value, asset)
	})
}
