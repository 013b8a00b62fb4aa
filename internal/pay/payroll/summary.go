package payroll

import (
	"regexp"
	"strings"
)

// Summary is [Report.Groups] in parts, for a table. Desks store and receive these as lines of text, so it is read from
// them. A value that imitates their punctuation is divided in the wrong place, but none of its text is lost.
type Summary struct {
	Assumption string // a sentence, or ""
	Columns    []ColumnSummary
}

// ColumnSummary says one thing about one or more unused columns. It has either a text or sums.
type ColumnSummary struct {
	Names string
	Text  string // the value of all rows, or why no value is shown
	Sums  []ValueSum
}

// ValueSum is the number and the total of the payments that have one value in an unused column.
type ValueSum struct{ Value, Rows, Total string }

// valueSum matches what [group.describe] writes, and the separator after it.
var valueSum = regexp.MustCompile(`^(.*?), ([\d,]+) rows?, (\d[^;]*)(; |$)`)

// SummaryOf divides the lines of [Report.Groups].
func SummaryOf(lines []string) (summary Summary) {
	for _, line := range lines {
		if summary.Assumption == "" && strings.HasPrefix(line, assumptionPrefix) {
			summary.Assumption = line
			continue
		}

		names, text, _ := strings.Cut(line, ": ")
		column := ColumnSummary{Names: names, Sums: sumsIn(text)}
		if column.Sums == nil {
			column.Text = text
		}
		summary.Columns = append(summary.Columns, column)
	}
	return summary
}

// sumsIn returns nil unless the whole text is a list of sums.
func sumsIn(text string) (sums []ValueSum) {
	for text != "" {
		found := valueSum.FindStringSubmatch(text)
		if found == nil {
			return nil
		}
		sums = append(sums, ValueSum{Value: found[1], Rows: found[2], Total: found[3]})
		text = text[len(found[0]):]
	}
	return sums
}
