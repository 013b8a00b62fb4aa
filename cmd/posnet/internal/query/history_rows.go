package query

import (
	"fmt"
	"io"
	"strconv"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// historyRow is a line in the history of an account. The sign of its amount is that of the change for this account.
type historyRow struct {
	from, to     chain.Address
	amount, memo string
}

func (u units) showHistoryTx(w io.Writer, book *addressbook.Book, who chain.Address, t *api.HistoryTx, at string) {
	isPayment := t.Tx.Kind == chain.TxTransfer || t.Tx.Kind == chain.TxDeal
	for _, row := range u.historyRows(who, &t.Tx) {
		paysAnother := isPayment && row.from == who && row.to != who && !row.to.IsZero()
		from, to := shortLabel(book, row.from, false), shortLabel(book, row.to, paysAnother)
		cli.Row(w, t.Position, at, kindOf(&t.Tx), from, to, row.amount, strconv.Quote(row.memo))
	}

	var given, received assets.Totals
	for _, part := range t.Tx.PartList() {
		switch who {
		case part.From:
			given.Add(u[part.Asset], uint64(part.Amount))
		case part.To:
			received.Add(u[part.Asset], uint64(part.Amount))
		}
	}
	showSubtotals(w, "-", given)
	showSubtotals(w, "+", received)
}

// showSubtotals writes the totals of more than one row. They have no position, because they are no further change.
func showSubtotals(w io.Writer, sign string, totals assets.Totals) {
	for _, total := range totals {
		if total.Count > 1 {
			cli.Row(w, "-", "-", "total", "-", "-", sign+total.String(), fmt.Sprintf("of %d payments above", total.Count))
		}
	}
}

// historyRows returns a row for each part of a deal that concerns an account, and one row for any other transaction.
func (u units) historyRows(who chain.Address, t *api.Tx) []historyRow {
	var rows []historyRow
	for _, part := range t.PartList() {
		row := historyRow{from: part.From, to: part.To, memo: memoOfPart(t, &part)}
		switch who {
		case part.From:
			row.amount = "-" + u.amount(part.Asset, part.Amount)
		case part.To:
			row.amount = "+" + u.amount(part.Asset, part.Amount)
		default:
			continue
		}
		rows = append(rows, row)
	}
	if len(rows) > 0 {
		return rows
	}

	return []historyRow{{from: t.From, to: recipientOf(t), amount: signOf(who, t) + u.summary(t), memo: t.Memo}}
}

// signOf is the sign before the summary of a transaction in the history of an account.
func signOf(who chain.Address, t *api.Tx) string {
	switch {
	case t.Taken != nil && t.To == who:
		return "-"
	case t.Taken != nil:
		return "+"
	case t.Kind.Version() >= chain.Version3:
		return ""
	case t.To == who && t.From != who:
		return "+"
	case t.Target != nil || t.Amount == 0 || t.Kind == chain.TxTransfer && t.To == who:
		return ""
	}
	return "-"
}
