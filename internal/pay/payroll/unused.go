package payroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/pkg/program/terminal"
)

// Approvers see the columns that a clerk shows as they are written, so that they need not rely on guesses about them.
const (
	maxValueBytes = 1000
	titlesInLine  = 20
	// maxUnusedBytes is for all rows together, each of which gets an equal share.
	maxUnusedBytes = 20 << 20
)

// afterWithheld ends a line of [Report.Groups] that names withheld columns. Desks have stored it, so it must not change.
const afterWithheld = ": withheld by the author"

// ReportForDesk returns the report for approvers. Its groups name every unused column, and it has each row's values of
// those that are shown.
func (f *File) ReportForDesk() Report {
	report := f.Report
	report.Notes = WithoutAssumption(f.Notes)
	report.Groups = slices.Concat(f.describeUnused(), f.Groups) // a limit drops the last ones

	if varying := f.varyingColumns(); len(varying) > 0 {
		for row := range f.Rows {
			report.UnusedByRow = append(report.UnusedByRow, showRow(varying, row, maxUnusedBytes/len(f.Rows)))
		}
	}
	return report
}

// describeUnused has the assumption, and names the unused columns that [layout.describeGroups] may leave out.
func (f *File) describeUnused() []string {
	var lines []string
	if f.Assumption != "" {
		lines = append(lines, assumptionPrefix+f.Assumption)
	}
	withheld := f.parser.layout.matching(func(c *column) bool { return c.isUnused() && c.withheld && (c.name != "" || len(c.cells) > 0) })
	for some := range slices.Chunk(withheld, titlesInLine) {
		lines = append(lines, titles(some)+afterWithheld)
	}
	for varying := range slices.Chunk(f.varyingColumns(), titlesInLine) {
		lines = append(lines, titles(varying)+": the desk shows the values below each row")
	}
	empty := slices.DeleteFunc(f.shownColumns(), func(c *column) bool { return len(c.cells) > 0 || c.name == "" })
	for some := range slices.Chunk(empty, titlesInLine) {
		lines = append(lines, titles(some)+": (empty)")
	}
	return lines
}

// WithoutAssumption returns the notes or the groups of a [Report] without its assumption, which may depend on the day.
func WithoutAssumption(lines []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return strings.HasPrefix(line, assumptionPrefix) })
}

// shownColumns returns the unused columns that are not withheld, in a new slice.
func (f *File) shownColumns() []*column {
	return f.parser.layout.matching(func(c *column) bool { return c.isUnused() && !c.withheld })
}

func (f *File) varyingColumns() []*column {
	return slices.DeleteFunc(f.shownColumns(), func(c *column) bool { return len(c.cells) == 0 || c.isConstant(len(f.Rows)) })
}

// showRow returns a line such as "Due: 1 May · Note: paid by check". It counts the values for which it has no room.
func showRow(columns []*column, row, room int) string {
	const separator = " · "

	var shown []string
	leftOut := 0
	for _, c := range columns {
		v := c.cellOf(row)
		if v.value == "" {
			continue
		}
		if text := c.show(v); len(text) <= room {
			shown = append(shown, text)
			room -= len(text) + len(separator)
		} else {
			leftOut++
		}
	}

	if leftOut > 0 {
		shown = append(shown, fmt.Sprintf("(no room for %s: ask for the file)", plural(leftOut, "more value")))
	}
	return strings.Join(shown, separator)
}

func (c *column) isUnused() bool { return c.role == "" }

// isConstant reports whether an unused column has the same value in all rows.
func (c *column) isConstant(rows int) bool {
	return len(c.cells) == rows && !slices.ContainsFunc(c.cells, func(v cell) bool { return v.value != c.cells[0].value })
}

func (c *column) show(v cell) string {
	return terminal.Line(c.title() + ": " + withoutMiddle(v.value, maxValueBytes))
}

func (c *column) title() string {
	if c.name == "" || c.anonymous {
		return c.String()
	}
	return label(c.name)
}

func titles(columns []*column) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.title()
	}
	return strings.Join(names, ", ")
}
