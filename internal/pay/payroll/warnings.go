package payroll

import (
	"slices"

	"github.com/posnet/posnet/internal/pay/review"
)

// Kind is the name by which a person accepts some warnings.
type Kind string

// The kinds of warnings. docs/payment-files.md describes them.
const (
	KindStatus    Kind = "status"
	KindDate      Kind = "date"
	KindBalance   Kind = "balance"
	KindTotal     Kind = "total"
	KindCredit    Kind = "credit"
	KindCurrency  Kind = "currency"
	KindFormat    Kind = "format"
	KindCell      Kind = "cell"
	KindEqualRows Kind = "equal-rows"

	KindMissingHistory Kind = "missing-history"
)

// Kinds has them all.
var Kinds = []Kind{
	KindStatus, KindDate, KindBalance, KindTotal, KindCredit, KindCurrency, KindFormat, KindCell, KindEqualRows, KindMissingHistory,
}

// Warning is a reason why a file may not be meant as it would be paid.
type Warning struct {
	Kind Kind
	Text string
	// Lines are those that it is about, in ascending order. It has none if it is about the whole file.
	Lines []int
	// Column is the value of --ignore-column that would end the warning, or empty if there is none.
	Column string
}

// Where names the lines of some warnings, for a sentence.
func Where(warnings []Warning) string {
	var lines []int
	for _, w := range warnings {
		if len(w.Lines) == 0 {
			return "the whole file"
		}
		lines = append(lines, w.Lines...)
	}
	slices.Sort(lines)
	return listLines(slices.Compact(lines))
}

// add records warnings, and puts them into the report.
func (f *File) add(warnings ...Warning) {
	for _, w := range warnings {
		f.warnings = append(f.warnings, w)
		f.Warn(review.Warning{Text: w.Text, Rows: f.parser.rowsIn(w.Lines)})
	}
}

// AllWarnings returns the warnings of the report, with their kinds.
func (f *File) AllWarnings() []Warning { return slices.Clone(f.warnings) }

// warn records a warning about a line. Lines with the same reason share one.
func (p *parser) warn(kind Kind, line int, reason string) { p.warnOfColumn(kind, nil, line, reason) }

// warnOfColumn is [parser.warn] for a reason that lies in one column, which may be nil.
func (p *parser) warnOfColumn(kind Kind, c *column, line int, reason string) {
	column := p.layout.ignoreFlagOf(c)
	at := slices.IndexFunc(p.warnings, func(w Warning) bool { return w.Text == reason && w.Column == column })
	if at < 0 {
		at = len(p.warnings)
		p.warnings = append(p.warnings, Warning{Kind: kind, Text: reason, Column: column})
	}
	p.warnings[at].Lines = append(p.warnings[at].Lines, line)
}

// lineWarnings returns what [parser.warn] has recorded, each text with its lines.
func (p *parser) lineWarnings() (warnings []Warning) {
	for _, w := range p.warnings {
		w.Lines = slices.Compact(slices.Sorted(slices.Values(w.Lines)))
		w.Text = listLines(w.Lines) + ": " + w.Text
		warnings = append(warnings, w)
	}
	return warnings
}

// fileWarnings are those that are about no particular payment.
func (p *parser) fileWarnings(t *table) (warnings []Warning) {
	if doubt, isDoubtful := t.doubtAboutStart(p.layout, p.options); isDoubtful {
		warnings = append(warnings, doubt)
	}
	if t.text.StrikesByRule {
		const text = "a conditional format may show rows as struck through, but all rows are paid: delete such rows and the format"
		warnings = append(warnings, Warning{Kind: KindCell, Text: text})
	}
	if unit := p.foreignHeading(t); unit != "" {
		text := "a heading names the currency " + unit + ", but the amounts are paid in " + p.options.asset + " without conversion"
		warnings = append(warnings, Warning{Kind: KindCurrency, Text: text})
	}
	return warnings
}

// rowsIn returns the numbers of the payments in some lines.
func (p *parser) rowsIn(lines []int) review.RowRanges {
	var numbers []int
	for _, line := range lines {
		if at, found := slices.BinarySearchFunc(p.rows, line, compareLine); found {
			numbers = append(numbers, at+1)
		}
	}
	return review.RangesOf(numbers)
}

func compareLine(row Row, line int) int { return row.Line - line }

// OfUnpaid returns the warnings that still matter after [Run.Compare], without the lines that are paid or skipped.
func (p *Run) OfUnpaid(warnings []Warning) (open []Warning) {
	if len(p.Unpaid()) == 0 {
		return nil
	}
	isPaid := func(line int) bool {
		deal := p.dealOf(line)
		return p.Skips(line) || (deal != nil && deal.Height > 0)
	}

	for _, w := range warnings {
		unpaid := slices.DeleteFunc(slices.Clone(w.Lines), isPaid)
		if len(unpaid) > 0 || len(w.Lines) == 0 {
			w.Lines = unpaid
			open = append(open, w)
		}
	}
	return open
}

// PendingDeal returns the name of a deal that has one of the lines and may still become final, or "". Its rows cannot be
// corrected any more.
func (p *Run) PendingDeal(lines []int) string {
	for _, line := range lines {
		if deal := p.dealOf(line); deal != nil && deal.state == dealPending {
			return deal.Name
		}
	}
	return ""
}

// dealOf returns the deal that pays a line, or nil if the line is skipped.
func (p *Run) dealOf(line int) *Deal {
	at, _ := slices.BinarySearchFunc(p.deals, line, func(d *Deal, line int) int { return d.LastLine - line })
	if at == len(p.deals) {
		return nil
	}
	if _, found := slices.BinarySearchFunc(p.deals[at].rows, line, compareLine); !found {
		return nil
	}
	return p.deals[at]
}
