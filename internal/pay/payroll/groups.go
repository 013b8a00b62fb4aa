package payroll

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"unicode"
)

const (
	// maxGroups is how many values an unused column may have and still be summed. One with more identifies its rows.
	maxGroups = 10
	// maxLabelLength is how many characters of a value or a heading are shown.
	maxLabelLength = 40
)

// group is the payments that have one value in an unused column.
type group struct {
	value string
	lines []int
	sums  map[string]*big.Rat // by asset
}

// addToGroups counts a payment for its value in each unused column.
func (l *layout) addToGroups(row Row, r record) {
	amount := amountOf(row)
	for i, c := range l.columns[:min(len(l.columns), maxPreviewColumns)] {
		if c.role != "" || len(c.groups) > maxGroups {
			continue
		}

		g := c.groupOf(r.field(i))
		g.lines = append(g.lines, r.line)
		if g.sums[row.Asset] == nil {
			g.sums[row.Asset] = new(big.Rat)
		}
		g.sums[row.Asset].Add(g.sums[row.Asset], amount)
	}
}

func (c *column) groupOf(value string) *group {
	for _, g := range c.groups {
		if strings.EqualFold(g.value, value) {
			return g
		}
	}
	g := &group{value: value, sums: map[string]*big.Rat{}}
	c.groups = append(c.groups, g)
	return g
}

// sortsRows reports whether a column has few values, and these are not a number or a date of its own for each row.
func (c *column) sortsRows() bool {
	hasValue := func(g *group) bool { return g.value != "" }
	isCategory := func(g *group) bool { return len(g.lines) > 1 || !hasDigit(g.value) }
	return len(c.groups) <= maxGroups && slices.ContainsFunc(c.groups, hasValue) && slices.ContainsFunc(c.groups, isCategory)
}

func hasLetter(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

func hasDigit(text string) bool { return strings.ContainsFunc(text, unicode.IsDigit) }

// describeGroups returns lines such as "Status: Open" and "Type: Invoice, 11 rows, 3,900.00; Credit note, 1 row, 450.00".
func (l *layout) describeGroups(rows int) (lines []string) {
	for _, c := range l.columns {
		switch {
		case c.withheld:
		case c.isConstant(rows):
			lines = append(lines, c.show(c.cells[0]))
		case c.sortsRows():
			lines = append(lines, c.title()+": "+c.describeSums())
		}
	}
	return lines
}

func (c *column) describeSums() string {
	byAsset := map[string]*big.Rat{}
	for _, g := range c.groups {
		maps.Copy(byAsset, g.sums)
	}

	var groups []string
	for _, g := range c.groups {
		groups = append(groups, g.describe(len(byAsset) > 1))
	}
	return strings.Join(groups, "; ")
}

func (g *group) describe(withAssets bool) string {
	var sums []string
	for _, asset := range slices.Sorted(maps.Keys(g.sums)) {
		sum := formatSum(g.sums[asset])
		if withAssets {
			sum += " " + asset
		}
		sums = append(sums, sum)
	}
	return fmt.Sprintf("%s, %s, %s", label(cmp.Or(g.value, "(empty)")), plural(len(g.lines), "row"), strings.Join(sums, " and "))
}

func label(text string) string {
	letters := []rune(text)
	if len(letters) > maxLabelLength {
		letters = append(letters[:maxLabelLength], '…')
	}
	return string(letters)
}
