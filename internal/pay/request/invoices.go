package request

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/approval"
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
			deals = append(deals, invoices.Deal{Tx: &o.request.files[i].Tx, Height: deal.Height, Rows: rows, InRun: o.request.isRun()})
		}
	}

	return o.tracker.Invoices.FindPaid(ctx, deals)
}

// isRun reports whether the request pays rows of a file.
func (r *Request) isRun() bool {
	return len(r.files) > 1 || r.files[0].Name != r.name || r.IsLoneDeal()
}

// IsLoneNameless reports whether the request is a single payment or deal as the releases up to 0.11.0 write it. A paid
// invoice does not stop that: see [invoices.Findings.IsInvoiceRefused].
func (r *Request) IsLoneNameless() bool { return !r.hasField() && !r.isRun() }

// CheckInvoices fails if a paid invoice stops the request, or if that cannot be read. The error carries no outcome.
func (o *Opened) CheckInvoices(ctx context.Context, reader audience.Audience) error {
	if o.request.IsLoneNameless() {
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
	ids := map[chain.Hash]bool{}
	for _, o := range unpaid {
		ids[o.request.id] = slices.ContainsFunc(o.request.files, func(file *approval.File) bool {
			return o.tracker.Invoices.HasSeen(&file.Tx)
		})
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
