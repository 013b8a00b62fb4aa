package request

import (
	"context"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// FindPaidInvoices asks the chain about the invoices that an open request has yet to pay. An error carries no outcome.
func (o *Opened) FindPaidInvoices(ctx context.Context) (found invoices.Findings, err error) {
	if !o.IsOpen() {
		return found, nil
	}

	var deals []invoices.Deal
	for i, deal := range o.Deals {
		rows, before := make([]int, deal.Rows), o.rowsBefore(i)
		for part := range rows {
			rows[part] = before + part + 1
		}
		if len(rows) > 0 && (deal.Status == Final || deal.Height == 0) {
			deals = append(deals, invoices.Deal{Tx: &o.request.files[i].Tx, Height: deal.Height, Rows: rows})
		}
	}

	err = o.tracker.timed(ctx, func(ctx context.Context) (err error) {
		found, err = invoices.FindPaid(ctx, o.tracker.engine, deals)
		return err
	})
	return found, err
}

// CheckInvoices fails if the chain would refuse a deal because of a paid invoice, or if that cannot be read. A nameless
// request passes, since the chain may accept it. The error carries no outcome.
func (o *Opened) CheckInvoices(ctx context.Context, reader audience.Audience) error {
	if !o.request.hasField() {
		return nil
	}
	found, err := o.FindPaidInvoices(ctx)
	if err != nil {
		return err
	}
	return found.InvoiceRefusal(invoices.Rows, reader)
}

// WithPaidInvoices returns the IDs of the requests that name a paid invoice, with few reads for all together. None of the
// requests may have paid a deal.
func WithPaidInvoices(ctx context.Context, nodes *client.Client, unpaid []*Opened) (map[chain.Hash]bool, error) {
	var claimed, claimants []chain.Hash
	for _, o := range unpaid {
		if o.sender.Protocol < chain.Version4 {
			continue
		}
		for _, file := range o.request.files {
			for _, invoice := range invoices.Claimed(&file.Tx) {
				claimed, claimants = append(claimed, invoice), append(claimants, o.request.id)
			}
		}
	}

	recorded, err := invoices.Recorded(ctx, nodes, claimed)
	ids := map[chain.Hash]bool{}
	for i, invoice := range claimed {
		if recorded[invoice] {
			ids[claimants[i]] = true
		}
	}
	return ids, err
}

// AgainRows returns the rows, counted from 1, that are paid even if their invoice is.
func (r *Request) AgainRows() (rows []int) {
	before := 0
	for i, file := range r.files {
		for _, number := range review.PaidAgain(&file.Tx) {
			rows = append(rows, before+number)
		}
		before += len(r.rows[i])
	}
	return rows
}
