package payroll

import (
	"math/big"
	"regexp"
	"strings"
)

const (
	mayBeTotalAbove = "read as a payment, but may be a total: the amount is the sum of the rows above"
	mayBeTotalBelow = "read as a payment, but may be a total: the amount is the sum of the payee's rows below"
)

var (
	// subtotalLabel only adds weight to an amount that equals a sum, so it can be broad.
	subtotalLabel = regexp.MustCompile(`(?i)totaa?l|\bsum\b|summ[ae]|\bsuma\b|` +
		`gesamt|ergebnis|saldo|celkem|součet|razem|összesen|итого`)
	digit = regexp.MustCompile(`\d`)
)

// subtotals finds totals that name a payee, and so look like payments.
type subtotals struct {
	byPayee map[string]*sum // of the whole file so far
	last    Row
	// lastShape is that of the last row that is not taken for a total.
	lastShape shape

	// The other fields describe the block of consecutive payments to the last payee.
	first Row
	// firstIsInvoice is set if the second row continues the numbering of the first one's memo.
	firstIsInvoice bool
	block          sum
	// earlierSums has what the block's sum was before each row except the last. Its present sum minus one of these is
	// that of two or more rows at its end.
	earlierSums map[string]bool
}

// shape counts the fields of a row. A total lacks some that an invoice has, such as its number and date.
type shape struct{ filled, withDigits int }

func shapeOf(r record) (s shape) {
	for _, field := range r.fields {
		if field != "" {
			s.filled++
		}
		if hasDigit(field) {
			s.withDigits++
		}
	}
	return s
}

// continuesNumbering reports whether two memos differ only in their digits, as those of two invoices do.
func continuesNumbering(above, memo string) bool {
	return above != memo && digit.ReplaceAllString(above, "0") == digit.ReplaceAllString(memo, "0")
}

// checkSubtotal warns of a payment that adds up others. It must precede adding the row to the parser's sums.
func (p *parser) checkSubtotal(row Row, r record) {
	s, payee, own := &p.subtotals, strings.ToLower(row.To), shapeOf(r)
	if payee != strings.ToLower(s.last.To) {
		p.checkTotalOnTop()
		s.first, s.block, s.earlierSums = row, sum{}, map[string]bool{}
	}
	if s.byPayee[payee] == nil {
		s.byPayee[payee] = &sum{}
	}

	isInvoice := continuesNumbering(s.last.Memo, row.Memo) && own.withDigits >= s.lastShape.withDigits
	if s.block.rows == 1 {
		s.firstIsInvoice = isInvoice
		if row.Amount == s.first.Amount && own.filled > s.lastShape.filled && s.first.Memo == "" {
			p.warn(KindTotal, s.first.Line, mayBeTotalBelow)
		}
	}
	if !isInvoice && p.addsUpRowsAbove(row, r) {
		p.warn(KindTotal, r.line, mayBeTotalAbove)
	} else {
		s.lastShape = own
	}

	if s.block.rows > 0 {
		s.earlierSums[new(big.Rat).Sub(&s.block.amount, amountOf(s.last)).String()] = true
	}
	s.last = row
	s.block.add(amountOf(row))
	s.byPayee[payee].add(amountOf(row))
}

// addsUpRowsAbove asks for more signs of a total, the likelier it is that the amount equals a sum by chance.
func (p *parser) addsUpRowsAbove(row Row, r record) bool {
	s, amount, own := &p.subtotals, amountOf(row), shapeOf(r)
	ofPayee := s.byPayee[strings.ToLower(row.To)]
	equalsPayee, equalsFile := ofPayee.amount.Cmp(amount) == 0, p.sums.match(row, 2)
	isLabel := func(c *column, value string) bool { return c.role != roleTo && subtotalLabel.MatchString(value) }

	switch {
	case s.earlierSums[new(big.Rat).Sub(&s.block.amount, amount).String()], equalsFile && s.block.rows > 0:
		return true
	case equalsFile, equalsPayee && ofPayee.rows > 1:
		return own.withDigits < s.lastShape.withDigits || own.filled < s.lastShape.filled || p.layout.hasValue(r, isLabel)
	case equalsPayee:
		return (row.Memo == "" && own.filled < s.lastShape.filled) || p.layout.hasValue(r, isLabel)
	}
	return false
}

// checkTotalOnTop warns if the first payment of the block that has ended is the sum of the others.
func (p *parser) checkTotalOnTop() {
	s := &p.subtotals
	if s.block.rows < 3 || s.firstIsInvoice {
		return
	}
	first := amountOf(s.first)
	if others := new(big.Rat).Sub(&s.block.amount, first); others.Cmp(first) == 0 {
		p.warn(KindTotal, s.first.Line, mayBeTotalBelow)
	}
}
