package payroll

import (
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
)

var totalLabel = regexp.MustCompile(`(?i)^((grand|sub)[ -]?)?(totals?|totale|totaal|sum|summe|gesamt|gesamtsumme)( amount)? ?:?$`)

// sums are what a total may add up: all payments so far, those since the last total, or those in one asset.
type sums struct {
	all, section big.Rat
	byAsset      map[string]*big.Rat // by the value in the asset column
	rows         int
}

func (s *sums) add(row Row) {
	if s.byAsset == nil {
		s.byAsset = map[string]*big.Rat{}
	}
	if s.byAsset[row.Asset] == nil {
		s.byAsset[row.Asset] = new(big.Rat)
	}

	amount := amountOf(row)
	for _, sum := range []*big.Rat{&s.all, &s.section, s.byAsset[row.Asset]} {
		sum.Add(sum, amount)
	}
	s.rows++
}

func (s *sums) endSection() { s.section.SetInt64(0) }

// match reports whether a row's amount is one of the sums.
func (s *sums) match(row Row) bool {
	amount := amountOf(row)
	equals := func(sum *big.Rat) bool { return sum != nil && sum.Cmp(amount) == 0 }
	return equals(&s.all) || equals(&s.section) || equals(s.byAsset[row.Asset])
}

func amountOf(row Row) *big.Rat {
	amount, _ := new(big.Rat).SetString(row.Amount) // it is normalised
	return amount
}

// isTotal tells a total from a payment, and fails for a row that may be either.
func (p *parser) isTotal(row Row, r record) (bool, error) {
	labelAsRecipient := totalLabel.MatchString(row.To) && (p.options.IsKeyFile == nil || !p.options.IsKeyFile(row.To))
	if row.To != "" && !labelAsRecipient {
		hasIgnoredLabel := p.layout.hasValue(r, func(c *column, value string) bool {
			return c.role == "" && !c.named && totalLabel.MatchString(value)
		})
		if hasIgnoredLabel && p.sums.match(row) {
			return false, errors.New("the row may be a total or a payment: remove the row, or its label")
		}
		return false, nil
	}

	labelled := slices.ContainsFunc(r.fields, totalLabel.MatchString)
	hasText := p.layout.hasValue(r, func(c *column, value string) bool { return c.role != roleAsset && !isNumber(value) })
	isBareSum := !hasText && p.sums.rows > 1
	switch {
	case labelled && len(p.wrong) > 0:
		return true, nil // the sums lack the wrong rows
	case (labelled || isBareSum) && p.sums.match(row):
		return true, nil
	case labelled:
		digits, _ := p.sums.all.FloatPrec()
		return false, fmt.Errorf("the total is %s, but the rows above add up to %s: correct or remove it",
			row.Amount, p.sums.all.FloatString(digits))
	}
	return false, errors.New("the row has no recipient, and may be a total or a payment: complete or remove it")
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
