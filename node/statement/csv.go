package statement

import (
	"encoding/csv"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/pkg/program/terminal"
)

// byteOrderMark makes spreadsheets read a file as UTF-8.
const byteOrderMark = "\ufeff"

// BeginCSV begins a file for a spreadsheet. Pass text that others may have written through [TextCell].
func BeginCSV(to io.Writer) (*csv.Writer, error) {
	if _, err := io.WriteString(to, byteOrderMark); err != nil {
		return nil, err
	}
	w := csv.NewWriter(to)
	w.UseCRLF = true
	return w, nil
}

// writeCSV stops at the first error of the writer.
func writeCSV(to io.Writer, sheet Sheet) error {
	w, err := BeginCSV(to)
	if err != nil {
		return err
	}

	_ = w.Write(sheet.headings()) // the writer keeps its first error
	for cells := range sheet.Rows {
		cells = slices.Clone(cells)
		for i, column := range sheet.Columns {
			if column.Type == Text {
				cells[i] = TextCell(cells[i])
			}
		}
		if err := w.Write(cells); err != nil {
			return err
		}
	}
	w.Flush()
	return w.Error()
}

// Spreadsheets run a cell that begins with one of these characters, also in its full-width form, as a formula.
const formulaSigns = `=+\-@＝＋－＠`

// otherSeparators are those at which a spreadsheet may split a line, besides the comma and the tab.
const otherSeparators = ";|"

var (
	formulaAtStart = regexp.MustCompile(`^[\s\pZ]*[` + formulaSigns + `]`)
	// A spreadsheet that splits at another separator than the comma does not see the quotes around a field. It begins
	// a cell within the text, and takes a quote there for the opening one.
	formulaAfterSeparator = regexp.MustCompile(`([` + otherSeparators + `])([\s\pZ]*["` + formulaSigns + `])`)
)

// TextCell keeps a spreadsheet from running text that anyone may have written as a formula. Tabs and line ends become
// escapes.
func TextCell(text string) string {
	text = terminal.Line(text)
	if strings.ContainsAny(text, otherSeparators) { // the expression would take most of the time of a file
		text = formulaAfterSeparator.ReplaceAllString(text, "$1'$2")
	}
	if formulaAtStart.MatchString(text) {
		return "'" + text
	}
	return text
}
