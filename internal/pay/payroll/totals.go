package payroll

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"

	"github.com/posnet/posnet/node/assets"
)

const totalWord = `(?i)^((grand|sub)[ -]?)?(totals?|totale|totaal|sum|summe|gesamt|gesamtsumme)`

var (
	// totalLabel matches "Total" and "Total amount (EUR):".
	totalLabel = regexp.MustCompile(totalWord + `( (amount|due|net|gross|paid))?(:? (in )?\(?` + currency + `\)?)? ?:?$`)
	// possibleLabel also matches "Total May", and a name such as "Total Energies".
	possibleLabel = regexp.MustCompile(totalWord + `\b`)
)

// sum is the amount of some rows.
type sum struct {
	amount big.Rat
	rows   int
}

func (s *sum) add(amount *big.Rat) {
	s.amount.Add(&s.amount, amount)
	s.rows++
}

// sums are what a total may add up: all payments so far, those since the last total, or those in one asset.
type sums struct {
	all, section sum
	byAsset      map[string]*sum // by the value in the asset column
}

func (s *sums) add(row Row) {
	if s.byAsset == nil {
		s.byAsset = map[string]*sum{}
	}
	if s.byAsset[row.Asset] == nil {
		s.byAsset[row.Asset] = &sum{}
	}

	amount := amountOf(row)
	for _, part := range []*sum{&s.all, &s.section, s.byAsset[row.Asset]} {
		part.add(amount)
	}
}

func (s *sums) endSection() { s.section = sum{} }

// match reports whether a row's amount is one of the sums of at least minRows rows.
func (s *sums) match(row Row, minRows int) bool {
	amount := amountOf(row)
	equals := func(part *sum) bool { return part != nil && part.rows >= minRows && part.amount.Cmp(amount) == 0 }
	return equals(&s.all) || equals(&s.section) || equals(s.byAsset[row.Asset])
}

func amountOf(row Row) *big.Rat {
	amount, _ := new(big.Rat).SetString(row.Amount) // it is normalised
	return amount
}

var errNoRecipient = errors.New("the row has no recipient, and may be a total or a payment: complete or remove it")

// hasRecipient reports whether a row names one, and not the label of a total in its place.
func (p *parser) hasRecipient(row Row) bool {
	if totalLabel.MatchString(row.To) {
		return p.options.IsKeyFile != nil && p.options.IsKeyFile(row.To)
	}
	return row.To != ""
}

// skipTotal skips a row without a recipient, and fails unless it is a total.
func (p *parser) skipTotal(row Row, r record) error {
	labelled := slices.ContainsFunc(r.fields, totalLabel.MatchString)
	hasText := p.layout.hasValue(r, func(c *column, _ string) bool { return c.role != roleAsset && c.role != roleAmount })
	switch {
	case labelled && len(p.errs) > 0: // the sums lack the wrong rows
	case labelled && p.sums.match(row, 1):
	case labelled:
		digits, _ := p.sums.all.amount.FloatPrec()
		return fmt.Errorf("the total is %s, but the rows above add up to %s: correct or remove it",
			assets.Grouped(row.Amount), assets.Grouped(p.sums.all.amount.FloatString(digits)))
	case !hasText && p.sums.match(row, 2):
		if p.layout.asShown(r).field(p.layout.column(roleTo).number-1) != "" {
			p.warn(KindTotal, r.line, "skipped as a total, although a merged cell shows a payee there")
		}
		p.bareTotalLines = append(p.bareTotalLines, r.line)
	default:
		return errNoRecipient
	}

	p.totalLines = append(p.totalLines, r.line)
	p.sums.endSection()
	return nil
}

// refuseBareTotals is called for each payment, because a total without a label must be below all of them.
func (p *parser) refuseBareTotals() {
	for _, line := range p.bareTotalLines {
		p.errs.Add(line, errNoRecipient)
	}
	p.bareTotalLines = nil
}

// checkNoTotal refuses a row with a recipient that has the label and the amount of a total. It only warns if the label
// is a memo, or may be a name.
func (p *parser) checkNoTotal(row Row, r record) error {
	if !p.sums.match(row, 1) {
		return nil
	}

	isLabel := func(c *column, value string) bool { return c.role == "" && totalLabel.MatchString(value) }
	if p.layout.hasValue(r, isLabel) {
		return errors.New("the row may be a total or a payment: remove the row, or its label")
	}
	mayBeLabel := func(c *column, value string) bool { return c.role != roleTo && possibleLabel.MatchString(value) }
	if p.layout.hasValue(r, mayBeLabel) {
		p.warn(KindTotal, r.line, mayBeTotalAbove)
	}
	return nil
}

// hasValue reports whether a field that is not empty matches.
func (l *layout) hasValue(r record, matches func(c *column, value string) bool) bool {
	for i, value := range r.fields {
		if value != "" && matches(l.columns[i], value) {
			return true
		}
	}
	return false
}
