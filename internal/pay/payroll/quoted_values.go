package payroll

import (
	"slices"
	"strings"
)

// These phrases lead to the values of an unused column in a warning. They must not change, because commands of earlier
// releases send their warnings to a desk as text.
const (
	beforeExample  = ", whatever it says there: "
	beforeBalances = " is below the amount: "
	beforeValue    = " says "
	afterValue     = ", so the amount " + mayBeOwed
)

const (
	insteadOfValue = " sets these rows apart"
	// beforeUnit leads to the currency of an amount.
	beforeUnit = "the amount is shown in "
)

// WithoutValues returns a warning without the unused values that it quotes, which may be private. Other text stays.
func WithoutValues(warning string) string {
	for _, phrase := range []string{beforeExample, beforeBalances} {
		if start, _, found := strings.Cut(warning, phrase); found {
			warning = start + strings.TrimSuffix(phrase, ": ")
		}
	}
	if start, _, found := strings.Cut(warning, beforeValue); found && strings.HasSuffix(warning, afterValue) {
		return start + insteadOfValue + afterValue
	}
	return warning
}

// RemoveValues applies [WithoutValues] to the notes. It does not change a copy of the report.
func (r *Report) RemoveValues() {
	r.Notes = slices.Clone(r.Notes)
	for i, note := range r.Notes {
		r.Notes[i] = WithoutValues(note)
	}
}

// Outline returns the report of a command without any value or sum of its file, so that it may be part of a URL. The
// headings stay, and so do the warnings and their rows.
func (r *Report) Outline() (outline Report) {
	if r.ControlTotal != "" {
		outline.ControlTotal = "the figures that the author has stated"
	}
	for _, warning := range r.Warnings() {
		warning.Text = WithoutValues(warning.Text)
		if start, _, found := strings.Cut(warning.Text, beforeUnit); found {
			warning.Text = start + beforeUnit + "another currency, but is paid without conversion"
		}
		outline.Warn(warning)
	}

	summary := SummaryOf(r.Groups)
	if summary.Assumption != "" {
		outline.Groups = append(outline.Groups, assumptionPrefix+allRowsArePayable)
	}
	for _, c := range summary.Columns {
		switch {
		case c.Sums != nil: // another line names this column too
		case NamesWithheld(": " + c.Text):
			outline.Groups = append(outline.Groups, c.Names+afterWithheld)
		default:
			outline.Groups = append(outline.Groups, c.Names+": only the author has seen the values")
		}
	}
	return outline
}
