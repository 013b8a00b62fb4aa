package payroll

import (
	"slices"
	"strings"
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
