package query

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

func showStatement(w io.Writer, s *statement.Statement, book *addressbook.Book) {
	end := timeCell(s.Period, s.End.Time)
	if s.Provisional {
		end += fmt.Sprintf(" (so far: block %d)", s.Height)
	}

	cli.Row(w, "account", book.Label(s.Account))
	cli.Row(w, "asset", s.Asset)
	cli.Rows(w, "other assets", s.OtherAssets...)
	if s.TimeZone != "" {
		cli.Row(w, "time zone", s.TimeZone)
	}
	cli.Row(w, "from", timeCell(s.Period, s.Start.Time))
	cli.Row(w, "to", end)
	cli.Row(w, "opening balance", s.Format(s.Opening))
	cli.Row(w, "closing balance", s.Format(s.Closing))

	if len(s.Months) == 0 {
		fmt.Fprintln(w, "\nThere are no entries in this period.")
	}
	numbers := numbersOf(s)
	others := counterpartiesOf(s, book)
	for i := range s.Months {
		fmt.Fprintln(w)
		showMonth(w, s.Period, &s.Months[i], others, numbers)
	}
}

func showMonth(w io.Writer, p statement.Period, m *statement.Month, others counterpartyColumn, numbers numberColumn) {
	cli.Row(w, "TIME", "KIND", others.title(), numbers.pad("AMOUNT"), numbers.pad("BALANCE")+"  MEMO")
	cli.Row(w, m.Name, "opening balance", "", "", numbers.cell(m.Opening))

	for i := range m.Rows {
		row := &m.Rows[i]

		// A memo is not a cell of its own, so that rows without one end without spaces.
		balanceAndMemo := numbers.cell(row.Balance)
		switch memo := row.MemoBytes(); {
		case row.Blocks > 0:
			balanceAndMemo += "  " + row.Text()
		case len(memo) > 0:
			balanceAndMemo += "  " + strconv.Quote(string(memo))
		}
		cli.Row(w, timeCell(p, row.Time.Time), row.Kind, others.cell(row), numbers.cell(row.Amount), balanceAndMemo)
	}

	cli.Row(w, m.Name, "closing balance", "", "", numbers.cell(m.Closing))
}

// counterpartyColumn writes the counterparties of a statement, with the same width in all months.
type counterpartyColumn struct {
	book    *addressbook.Book
	account chain.Address
	width   int
}

func counterpartiesOf(s *statement.Statement, book *addressbook.Book) counterpartyColumn {
	const shortAddressWidth = 14
	c := counterpartyColumn{book: book, account: s.Account, width: shortAddressWidth}
	for i := range s.Rows {
		c.width = max(c.width, utf8.RuneCountInString(c.cell(&s.Rows[i])))
	}
	return c
}

func (c *counterpartyColumn) title() string { return fmt.Sprintf("%-*s", c.width, "COUNTERPARTY") }

func (c *counterpartyColumn) cell(row *statement.Row) string {
	if row.Counterparty == nil {
		return "-"
	}
	other := *row.Counterparty
	isPayee := row.Kind == api.EntrySent && other != c.account
	return shortLabel(c.book, other, isPayee)
}

// shortLabel is a short address with its name. It marks a payee that the book lacks.
func shortLabel(book *addressbook.Book, address chain.Address, isPayee bool) string {
	if isPayee {
		return book.BesidePayee(cli.Short(address), address)
	}
	return book.Beside(cli.Short(address), address)
}

// numberColumn writes the amounts of a statement with their decimal points below each other.
type numberColumn struct {
	format   func(api.SignedUnits) string
	whole    int // the most characters before the point
	decimals int // the most digits after it
}

func numbersOf(s *statement.Statement) numberColumn {
	c := numberColumn{format: s.Format}
	c.fit(s.Opening)
	for i := range s.Rows {
		c.fit(s.Rows[i].Amount)
		c.fit(s.Rows[i].Balance)
	}
	return c
}

func (c *numberColumn) fit(units api.SignedUnits) {
	whole, decimals, _ := strings.Cut(c.format(units), ".")
	c.whole = max(c.whole, len(whole))
	c.decimals = max(c.decimals, len(decimals))
}

func (c *numberColumn) cell(units api.SignedUnits) string {
	whole, decimals, _ := strings.Cut(c.format(units), ".")
	if c.decimals == 0 {
		return c.pad(whole)
	}
	return c.pad(whole + "." + decimals + strings.Repeat("0", c.decimals-len(decimals)))
}

// pad aligns text to the right.
func (c *numberColumn) pad(text string) string {
	width := max(c.whole+len(".")+c.decimals, len("BALANCE"))
	return fmt.Sprintf("%*s", width, text)
}
