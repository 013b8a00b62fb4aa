package query

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

func showStatement(w io.Writer, s *statement.Statement) {
	end := timeCell(s.Period, s.End.Time)
	if s.Provisional {
		end += fmt.Sprintf(" (so far: block %d)", s.Height)
	}

	cli.Row(w, "account", s.Account)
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
	for i := range s.Months {
		fmt.Fprintln(w)
		showMonth(w, s.Period, &s.Months[i], numbers)
	}
}

func showMonth(w io.Writer, p statement.Period, m *statement.Month, numbers numberColumn) {
	const counterpartyTitle = "COUNTERPARTY  " // as wide as a short address, so that all months line up
	cli.Row(w, "TIME", "KIND", counterpartyTitle, numbers.pad("AMOUNT"), numbers.pad("BALANCE")+"  MEMO")
	cli.Row(w, m.Name, "opening balance", "", "", numbers.cell(m.Opening))

	for i := range m.Rows {
		row := &m.Rows[i]
		counterparty := "-"
		if row.Counterparty != nil {
			counterparty = cli.Short(*row.Counterparty)
		}

		// A memo is not a cell of its own, so that rows without one end without spaces.
		balanceAndMemo := numbers.cell(row.Balance)
		switch memo := row.MemoBytes(); {
		case row.Blocks > 0:
			balanceAndMemo += "  " + row.Text()
		case len(memo) > 0:
			balanceAndMemo += "  " + strconv.Quote(string(memo))
		}
		cli.Row(w, timeCell(p, row.Time.Time), row.Kind, counterparty, numbers.cell(row.Amount), balanceAndMemo)
	}

	cli.Row(w, m.Name, "closing balance", "", "", numbers.cell(m.Closing))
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
