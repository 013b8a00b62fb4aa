package statement

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The kinds of the first and the last row of a file.
const (
	KindOpening = "opening"
	KindClosing = "closing"
)

// Write writes the statement for a spreadsheet: a header, the opening balance, the rows, and the closing balance. The two
// balances have no amount, so that the sum of that column is their difference. Unless nameOf is nil, a last column has
// the names of the counterparties.
func (s *Statement) Write(to io.Writer, format Format, nameOf func(chain.Address) string) error {
	if nameOf == nil {
		return s.WriteExtended(to, format, nil, func(*Row) []string { return nil })
	}
	return s.WriteExtended(to, format, []string{"name"}, func(row *Row) []string {
		if row.Counterparty == nil {
			return []string{""}
		}
		return []string{nameOf(*row.Counterparty)}
	})
}

// WriteExtended is [Statement.Write] with further columns at the end. textsOf returns a text for each of them.
func (s *Statement) WriteExtended(to io.Writer, format Format, headings []string, textsOf func(*Row) []string) error {
	sheet := Sheet{Columns: []Column{
		{"time (" + cmp.Or(s.TimeZone, "UTC") + ")", Time}, {"kind", Text}, {"amount", Number}, {"balance", Number}, {"asset", Text},
		{"counterparty", Text}, {"memo", Text}, {"account", Text}, {"height", Number}, {"transaction", Text}, {"id", Text},
	}}
	for _, heading := range headings {
		sheet.Columns = append(sheet.Columns, Column{heading, Text})
	}

	empty := make([]string, len(headings))
	sheet.Rows = func(yield func([]string) bool) {
		goesOn := yield(append(s.balanceCells(KindOpening, s.Start, s.Opening), empty...))
		for i := 0; goesOn && i < len(s.Rows); i++ {
			goesOn = yield(append(s.rowCells(&s.Rows[i]), textsOf(&s.Rows[i])...))
		}
		if goesOn {
			yield(append(s.balanceCells(KindClosing, s.End, s.Closing), empty...))
		}
	}

	if err := sheet.Write(to, format); err != nil {
		return fmt.Errorf("write the statement: %w", err)
	}
	return nil
}

func (s *Statement) balanceCells(kind string, at api.Timestamp, balance api.SignedUnits) []string {
	return []string{s.timeCell(at), kind, "", s.Format(balance), s.Asset, "", "", s.Account.String(), "", "", ""}
}

func (s *Statement) rowCells(r *Row) []string {
	var counterparty, transaction string
	if r.Counterparty != nil {
		counterparty = r.Counterparty.String()
	}
	if r.Transaction != nil {
		transaction = r.Transaction.String()
	}

	memo := string(r.MemoBytes()) // each format escapes what it must
	if r.Blocks > 0 {
		memo = r.Text()
	}

	return []string{
		s.timeCell(r.Time), r.Kind, s.Format(r.Amount), s.Format(r.Balance), s.Asset, counterparty,
		memo, s.Account.String(), strconv.FormatUint(r.Height, 10), transaction, r.ID,
	}
}

func (s *Statement) timeCell(t api.Timestamp) string {
	return s.Period.Local(t.Time).Format(time.DateTime)
}
