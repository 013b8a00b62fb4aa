package payroll

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/pkg/files/textfile"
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
	return hasAny(c.words, list) || slices.Contains(list, c.heading)
}

// isQuestioned reports whether a column is ignored, and its values lead to warnings. At a terminal, --ignore-column
// silences those, except for a desk, because those who approve there have not seen the clerk's choice.
func (l *layout) isQuestioned(c *column) bool {
	isSilenced := l.isIgnoredByFlag(c) && !l.forDesk
	return c.role == "" && !isSilenced
}

func (l *layout) isIgnoredByFlag(c *column) bool {
	return c.role == "" && c.setByFlag && l.audience == audience.Terminal
}

// ignoreFlagOf returns the value of --ignore-column that silences a column, or "" if none does. c may be nil.
func (l *layout) ignoreFlagOf(c *column) string {
	if c == nil || c.role != "" || l.forDesk {
		return ""
	}
	return l.flagValueOf(c)
}

// flagValueOf returns how a command line can name a column.
func (l *layout) flagValueOf(c *column) string {
	isUnique := len(l.matching(func(other *column) bool { return sameName(other.name, c.name) })) == 1
	survivesShell := c.asWritten() == `"`+c.name+`"` && !strings.ContainsAny(c.name, "$`!")
	if isUnique && survivesShell {
		return c.asWritten()
	}
	return strconv.Itoa(c.number)
}

// keepUnused records the unused values of a payment, because only the whole column shows which of them stand out.
func (l *layout) keepUnused(row int, r record) {
	for i, value := range r.fields {
		if c := l.columns[i]; value != "" && c.role == "" {
			c.cells = append(c.cells, cell{row: row, value: value, plain: plainWords(value)})
		}
	}
}

// cautions returns the warnings about rows that an unused column speaks against, and [File.Assumption].
func (p *parser) cautions() (warnings []Warning, assumption string) {
	order := p.likelyDateOrder()
	for _, c := range p.layout.matching(func(c *column) bool { return len(c.cells) > 0 && p.layout.isQuestioned(c) }) {
		marked := p.standingOut(c, order)
		if len(marked) == 0 && assumption == "" {
			assumption = p.assumptionAbout(c, order)
		}

		// Whoever accepts dates that are far ahead has not accepted a status in the same column.
		isEarly := func(v cell) bool { return p.isOnlyEarly(c, v, order) }
		early := cellsWhere(marked, isEarly)
		warnings = slices.Concat(warnings,
			p.cautionAbout(KindCurrency, c, p.inOtherCurrency(c), "no amount is converted"),
			p.cautionAbout(KindStatus, c, slices.DeleteFunc(marked, isEarly), "every row is paid at once"),
			p.cautionAbout(KindDate, c, early, "every row is paid at once"))
	}
	return warnings, assumption
}

// cautionAbout returns the warning about some cells, if there are any.
func (p *parser) cautionAbout(kind Kind, c *column, marked []cell, result string) []Warning {
	if len(marked) == 0 {
		return nil
	}
	lines := p.linesOf(marked)
	what := listLines(lines)
	if !c.withheld {
		what = fmt.Sprintf("values such as %s in %s", textfile.Quote(marked[0].value), what)
	}
	text := fmt.Sprintf("the column %s is not used, so %s"+beforeExample+"check %s", c, result, what)
	return []Warning{{Kind: kind, Text: text, Lines: lines, Column: p.layout.ignoreFlagOf(c)}}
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
