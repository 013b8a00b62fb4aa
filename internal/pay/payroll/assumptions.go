package payroll

import (
	"fmt"

	"github.com/posnet/posnet/pkg/files/textfile"
)

const allRowsArePayable = "all rows are unpaid and may be paid now"

// assumptionAbout is empty unless a column in which no row stands out may still speak against its rows. A clean export
// can look the same, so this is no warning.
func (p *parser) assumptionAbout(c *column, order dateOrder) string {
	for _, v := range c.cells {
		switch {
		case !p.isUnclear(c, v, order):
		case c.withheld:
			return fmt.Sprintf("%s, whatever the column %s says", allRowsArePayable, c)
		default:
			return fmt.Sprintf("rows with %s in the column %s are unpaid and may be paid now", textfile.Quote(v.value), c)
		}
	}
	return ""
}

// isUnclear reports whether a cell has an unknown status, a date of payment that has passed, or a date that other rows
// lack, such as "Settled on".
func (p *parser) isUnclear(c *column, v cell, order dateOrder) bool {
	const pastEverywhere = -1.5 // a date has ended in every time zone 36 hours after it began in UTC

	if days, isDate := p.daysUntil(c, v, order); isDate {
		isInSomeRows := len(c.cells) < len(p.rows) && !c.has(dueDateWords) && !c.has(unrelatedDateWords)
		return isInSomeRows || (days <= pastEverywhere && c.hasPaymentDays)
	}
	const isUnusual = true // whatever the other rows say
	return c.hasStatuses() && !c.has(nameWords) && p.speaksAgainst(c, v, isUnusual, order)
}
