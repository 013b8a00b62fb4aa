package payroll

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// WarningPrefix begins each note of a [Report] that is a warning.
const WarningPrefix = "warning: "

const assumptionPrefix = "assuming that "

// Report is what clerks and approvers are told about a file. A desk stores it; up to release 0.6.0, only its notes.
type Report struct {
	// Notes say which columns were used, what was left out, and what may be a mistake.
	Notes []string `json:"notes,omitempty"`
	// WarnedRows has the payments that each warning among the notes is about, in the same order.
	WarnedRows []review.RowRanges `json:"warnedRows,omitempty"`
	// ControlTotal has the figures that the clerk has stated, and that the file agrees with. It is empty without any.
	ControlTotal string `json:"controlTotal,omitempty"`
	// Groups has a line for each unused column that has few values, with the sum of the rows for each value. For a
	// desk, further lines name the other columns and the assumption. Up to release 0.8.0, a desk's records have them.
	Groups []string `json:"groups,omitempty"`
	// UnusedByRow has a line for each payment of an uploaded file, with the unused values that differ between rows.
	UnusedByRow []string `json:"-"`
	// Undecided means that a command has left warnings to the approvers, so its signature must not be the last. It is not stored.
	Undecided bool `json:"-"`
}

// Warn adds a warning.
func (r *Report) Warn(warning review.Warning) {
	r.Notes = append(r.Notes, WarningPrefix+warning.Text)
	r.WarnedRows = append(r.WarnedRows, warning.Rows)
}

// Warnings returns those among the notes, without their prefix.
func (r *Report) Warnings() (warnings []review.Warning) {
	for _, note := range r.Notes {
		text, isWarning := strings.CutPrefix(note, WarningPrefix)
		if !isWarning {
			continue
		}
		warning := review.Warning{Text: text}
		if len(warnings) < len(r.WarnedRows) {
			warning.Rows = r.WarnedRows[len(warnings)]
		}
		warnings = append(warnings, warning)
	}
	return warnings
}

// Figures has the control total and the groups as sentences for a terminal.
func (r *Report) Figures() (lines []string) {
	if r.ControlTotal != "" {
		lines = append(lines, "the control total matches: "+r.ControlTotal)
	}
	for _, group := range r.Groups {
		if !strings.HasPrefix(group, assumptionPrefix) {
			group = "unused column " + group
		}
		lines = append(lines, group)
	}
	return lines
}

// Shortened returns the report within bounds, because a desk reads it with each list of its requests.
func (r *Report) Shortened() *Report {
	const maxLines, maxGroupLines, maxNoteBytes, maxGroupBytes = 100, 2 * maxPreviewColumns, 500, 2000

	short := &Report{
		WarnedRows:   r.WarnedRows[:min(len(r.WarnedRows), maxLines)],
		ControlTotal: withoutMiddle(r.ControlTotal, maxNoteBytes),
	}
	for _, note := range r.Notes[:min(len(r.Notes), maxLines)] {
		short.Notes = append(short.Notes, withoutMiddle(note, maxNoteBytes))
	}
	for _, group := range r.Groups[:min(len(r.Groups), maxGroupLines)] {
		short.Groups = append(short.Groups, withoutMiddle(group, maxGroupBytes))
	}
	return short
}

// withoutMiddle shortens a text that may list most lines of a file. Its end has the reason.
func withoutMiddle(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit/2]+" … "+text[len(text)-limit/2:], "")
}

func (p *parser) report(t *table) Report {
	report := Report{Notes: p.layout.describe(), Groups: p.layout.describeGroups(len(p.rows))}
	skipped := func(lines []int, why string) {
		if len(lines) > 0 {
			report.Notes = append(report.Notes, fmt.Sprintf("skipped %s: %s", listLines(lines), why))
		}
	}
	for _, name := range t.text.OtherSheets {
		report.Notes = append(report.Notes, fmt.Sprintf("skipped the sheet %s: it names no payee", textfile.Quote(name)))
	}
	if t.hasHeader {
		skipped(t.titleLines(), "above the header")
	} else {
		skipped(t.titleLines(), "above the first payment")
	}
	skipped(p.unpaidLines, "the amount is 0, so the payee gets nothing")
	skipped(p.zeroLines, "the amount is 0")
	skipped(p.totalLines, "a total of the rows above")
	return report
}
