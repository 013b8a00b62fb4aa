package desk

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// entriesPause keeps a busy account from using up the desk's rate limit.
	entriesPause = 500 * time.Millisecond
	// entriesRetry is the time after a failed request.
	entriesRetry = 2 * time.Second
)

func (d *Desk) newInvoiceReader() *invoices.Reader {
	return invoices.NewReader(d.Nodes(), d.config.Accounts, []string{api.AllAssets}, d.config.Timeout)
}

// followInvoices keeps the index of paid invoices current until the context ends. The pages say when it is not.
func (d *Desk) followInvoices(ctx context.Context) {
	for hasFailed := false; ; {
		err := d.invoices.Update(ctx, d.config.Timeout/2) // a node holds the request, and must answer within the limit
		if err != nil && !hasFailed && ctx.Err() == nil {
			d.config.Log.Warn("failed to follow the accounts' payments, retrying", "error", err)
		}
		hasFailed = err != nil

		delay := entriesPause
		if hasFailed {
			delay = entriesRetry
		}
		if !pause.For(ctx, delay) {
			return
		}
	}
}

// paidElsewhere warns of the rows whose invoices the chain has seen paid, by anyone. It leaves out those that other
// cautions call paid, which name the desk's request. It asks no node.
func (d *Desk) paidElsewhere(e *Entry, rows []history.Row, others []history.Caution) (cautions []history.Caution) {
	isWarned := map[int]bool{}
	for _, other := range others {
		for _, number := range other.Rows.Numbers(e.Rows) {
			isWarned[number] = isWarned[number] || other.IsPaid
		}
	}

	hasOwnMemo := ownMemos(e.Opened.Request())
	var payments []invoices.Payment
	rowsOf := map[invoices.Payment][]history.Row{}
	for _, row := range rows {
		number := max(row.Number, 1)
		key := invoices.KeyOf(cmp.Or(row.From, e.Sender), row.To, row.Asset, uint64(row.Amount), row.Memo)
		payment, found := d.invoices.Find(key)
		if !found || isWarned[number] || !hasOwnMemo[number-1] || e.hasTransaction(payment.Transaction) {
			continue
		}
		if rowsOf[payment] == nil {
			payments = append(payments, payment)
		}
		rowsOf[payment] = append(rowsOf[payment], row)
	}

	for _, payment := range payments {
		cautions = append(cautions, history.Duplicates(rowsOf[payment], chain.Hash{}, "paid "+payment.String()))
	}
	return cautions
}

func (e *Entry) hasTransaction(id chain.Hash) bool {
	return slices.ContainsFunc(e.Opened.Deals, func(deal request.Deal) bool { return deal.ID == id || deal.UsedBy == id })
}

// ownMemos reports for each row whether it names an invoice. The memo of a deal names none if the request has several rows.
func ownMemos(r *request.Request) (has []bool) {
	files := r.Files()
	for _, file := range files {
		tx := file.Tx
		if tx.Kind == chain.TxDeal && (len(files) > 1 || len(tx.Payments()) > 1) {
			tx.Memo = nil
		}
		for _, part := range tx.Payments() {
			has = append(has, len(part.Memo) > 0)
		}
	}
	return has
}

// NotCompared says with which earlier payments the invoices of an open request were not compared. It is empty if none are
// missing.
func (d *Desk) NotCompared(e *Entry) string {
	if e.Status != request.Incomplete || e.Rows == 0 {
		return ""
	}

	r := e.Opened.Request()
	first := &r.Files()[0].Tx
	isGuarded := len(first.Name) > 0 && len(invoices.Claimed(first)) > 0 // by the deal's memo, or by its name
	switch hasMemos := slices.Contains(ownMemos(r), true); {
	case hasMemos:
		return d.invoices.Missing()
	case e.Rows > 1 && !isGuarded:
		return "the rows have no memos of their own, so they were not compared with the payments of other programs"
	}
	return ""
}
