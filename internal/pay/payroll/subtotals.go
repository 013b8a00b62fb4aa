package payroll

import (
	"math/big"
	"strings"
)

const (
	mayBeTotalAbove = "read as a payment, but may be a total: the amount is the sum of the rows above"
	mayBeTotalBelow = "read as a payment, but may be a total: the amount is the sum of the payee's rows below"
)

// payeeRows are consecutive payments to one payee. A subtotal among them repeats the payee, and needs no label.
type payeeRows struct {
	first, last Row
	lastDetails int // the fields of the last row that have a digit, such as an invoice's number and date
	sum         sum
	// earlierSums has what the sum was before each row except the last. The present sum minus one of these is that of
	// two or more rows at the end.
	earlierSums map[string]bool
}

// checkSubtotal warns of a payment that adds up others of its payee. It must precede adding the row to the sums.
func (p *parser) checkSubtotal(row Row, r record) {
	amount, details := amountOf(row), 0
	for _, field := range r.fields {
		if hasDigit(field) {
			details++
		}
	}

	above := p.payeeRows
	if above == nil || !strings.EqualFold(above.last.To, row.To) {
		p.endPayeeRows()
		above = &payeeRows{first: row, earlierSums: map[string]bool{}}
		p.payeeRows = above
	} else {
		addsUpSeveral := above.earlierSums[new(big.Rat).Sub(&above.sum.amount, amount).String()] || p.sums.match(row, 2)
		repeatsOne := above.last.Amount == row.Amount && details < above.lastDetails
		if addsUpSeveral || repeatsOne {
			p.warn(r.line, mayBeTotalAbove)
		}
		above.earlierSums[new(big.Rat).Sub(&above.sum.amount, amountOf(above.last)).String()] = true
	}

	above.last, above.lastDetails = row, details
	above.sum.add(amount)
}

// endPayeeRows warns if the first payment to a payee is the sum of the others.
func (p *parser) endPayeeRows() {
	rows := p.payeeRows
	if rows == nil || rows.sum.rows < 3 {
		return
	}
	first := amountOf(rows.first)
	if others := new(big.Rat).Sub(&rows.sum.amount, first); others.Cmp(first) == 0 {
		p.warn(rows.first.Line, mayBeTotalBelow)
	}
}
