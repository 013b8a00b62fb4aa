package statement

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/terminal"
)

// CSVType is the media type of what [Statement.WriteCSV] writes.
const CSVType = "text/csv; charset=utf-8"

// The kinds of the first and the last row of the CSV.
const (
	KindOpening = "opening"
	KindClosing = "closing"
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

func (s *Statement) csvHeader() []string {
	return []string{
		"time (" + cmp.Or(s.TimeZone, "UTC") + ")",
		"kind", "amount", "balance", "asset", "counterparty", "memo", "account", "height", "transaction", "id",
	}
}

// WriteCSV writes the statement for a spreadsheet: a header, the opening balance, the rows, and the closing balance.
// The two balances have no amount, so that the sum of that column is their difference.
func (s *Statement) WriteCSV(to io.Writer) error { return s.WriteNamedCSV(to, nil) }

// WriteNamedCSV is [Statement.WriteCSV] with a last column for the names of the counterparties, unless nameOf is nil.
func (s *Statement) WriteNamedCSV(to io.Writer, nameOf func(chain.Address) string) error {
	if nameOf == nil {
		return s.WriteExtendedCSV(to, nil, nil)
	}
	return s.WriteExtendedCSV(to, []string{"name"}, func(row *Row) []string {
		if row.Counterparty == nil {
			return []string{""}
		}
		return []string{nameOf(*row.Counterparty)}
	})
}

// WriteExtendedCSV is [Statement.WriteCSV] with further columns at the end. textsOf returns a text for each of them.
func (s *Statement) WriteExtendedCSV(to io.Writer, columns []string, textsOf func(*Row) []string) error {
	w, err := BeginCSV(to) // it keeps its first error
	if err != nil {
		return fmt.Errorf("write the statement: %w", err)
	}

	write := func(cells, texts []string) {
		for _, text := range texts {
			cells = append(cells, TextCell(text))
		}
		_ = w.Write(cells)
	}

	empty := make([]string, len(columns))
	write(s.csvHeader(), columns)
	write(s.balanceCells(KindOpening, s.Start, s.Opening), empty)
	for i := range s.Rows {
		texts := empty
		if len(columns) > 0 {
			texts = textsOf(&s.Rows[i])
		}
		write(s.rowCells(&s.Rows[i]), texts)
	}
	write(s.balanceCells(KindClosing, s.End, s.Closing), empty)

	w.Flush()
	if err := w.Error(); err != nil {
		return fmt.Errorf("write the statement: %w", err)
	}
	return nil
}

func (s *Statement) balanceCells(kind string, at api.Timestamp, balance api.SignedUnits) []string {
	return []string{
		s.timeCell(at), kind, "", s.Format(balance), TextCell(s.Asset), "", "", s.Account.String(), "", "", "",
	}
}

func (s *Statement) rowCells(r *Row) []string {
	var counterparty, transaction string
	if r.Counterparty != nil {
		counterparty = r.Counterparty.String()
	}
	if r.Transaction != nil {
		transaction = r.Transaction.String()
	}

	return []string{
		s.timeCell(r.Time), TextCell(r.Kind), s.Format(r.Amount), s.Format(r.Balance), TextCell(s.Asset), counterparty,
		TextCell(r.Text()), s.Account.String(), strconv.FormatUint(r.Height, 10), transaction, TextCell(r.ID),
	}
}

// timeCell has no zone, because spreadsheets take a time with one for text.
func (s *Statement) timeCell(t api.Timestamp) string {
	return s.Period.Local(t.Time).Format(time.DateTime)
}

// Spreadsheets run a cell that begins with one of these characters, also in its full-width form, as a formula.
const formulaSigns = `=+\-@＝＋－＠`

var (
	formulaAtStart = regexp.MustCompile(`^[\s\pZ]*[` + formulaSigns + `]`)
	// A spreadsheet that splits at another separator than the comma does not see the quotes around a field. It begins
	// a cell within the text, and takes a quote there for the opening one.
	formulaAfterSeparator = regexp.MustCompile(`([;|])([\s\pZ]*["` + formulaSigns + `])`)
)

// TextCell keeps a spreadsheet from running text that anyone may have written as a formula. Tabs and line ends become
// escapes.
func TextCell(text string) string {
	text = formulaAfterSeparator.ReplaceAllString(terminal.Line(text), "$1'$2")
	if formulaAtStart.MatchString(text) {
		return "'" + text
	}
	return text
}
