package payroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/textfile"
)

// These never made --strict refuse a file. They have no bearing on which rows are marked.
var (
	plainStatuses       = strings.Fields("approved authorised authorized released open unpaid due overdue freigegeben offen fällig")
	invoiceDateHeadings = strings.Fields(`invoicedate documentdate billdate issuedate postingdate
		rechnungsdatum belegdatum buchungsdatum factuurdatum datefacture datedefacture fechafactura fechadefactura datafattura`)
)

// isCoveredByStrict reports whether --strict refuses the file if a row stands out. It does if an unused column has dates or
// statuses: release 0.7.0 refused each such file, and paid the others. Covering more files would let a wrong guess stop a
// script that works, and covering fewer would pay a wrong row that was refused.
func (l *layout) isCoveredByStrict() bool {
	for _, c := range l.matching(l.isQuestioned) {
		isInvoiceDate := slices.Contains(invoiceDateHeadings, simplify(c.name))
		for _, v := range c.cells {
			if what, _ := l.resemblance(c.words, v.value); what != "" || hold.MatchString(v.value) {
				return true
			}
			isStatus := c.has(scheduleWords) && !slices.Contains(plainStatuses, strings.ToLower(v.value))
			if !isInvoiceDate && (isStatus || date.MatchString(v.value)) {
				return true
			}
		}
	}
	return false
}

const allRowsArePayable = "all rows are unpaid and may be paid now"

// assumptionAbout is empty unless a column in which no row stands out may still speak against its rows. A clean export
// can look the same, so this is no warning. --strict refuses it, because scripts run unattended.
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
		return isInSomeRows || (days <= pastEverywhere && paymentDate.MatchString(c.heading()))
	}
	const isUnusual = true // whatever the other rows say
	return c.hasStatuses() && !c.has(nameWords) && p.speaksAgainst(c, v, isUnusual, order)
}
