package payroll

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
)

// CheckInvoices refuses a run if another name has paid the invoice of an unpaid row, or if that cannot be read. It must
// follow [Run.Compare]. Pass the error to [Run.Classify].
//
// A run that began without the field name gets warnings instead: the chain may accept its rows, and they cannot have again.
func (p *Run) CheckInvoices(ctx context.Context) ([]Warning, error) {
	found, err := p.readInvoices(ctx)
	if unpaid := len(p.Unpaid()); len(found.PaidInvoices) > 0 {
		// A deal of the run may have become final during the read. If it is nameless or has again, its records have no owner.
		if err := p.Compare(ctx); err != nil {
			return nil, err
		}
		if len(p.Unpaid()) != unpaid {
			return p.CheckInvoices(ctx)
		}
	}
	if err == nil {
		err = found.InvoiceRefusal(invoices.Lines, p.job.Terms.Audience)
	}
	if err != nil {
		return nil, payer.AsRefused(fmt.Errorf("nothing was signed: %w", err))
	}

	var warnings []Warning
	for _, w := range found.InvoiceWarnings(invoices.Lines) {
		lines := w.Rows.Numbers(p.deals[len(p.deals)-1].LastLine)
		warnings = append(warnings, Warning{Kind: KindAlreadyPaid, Text: w.Text, Lines: lines})
	}
	return warnings, nil
}

func (p *Run) readInvoices(ctx context.Context) (found invoices.Findings, _ error) {
	deals := make([]invoices.Deal, len(p.deals))
	for i, deal := range p.deals {
		deals[i] = invoices.Deal{Tx: &deal.order.Tx, Height: deal.Height}
		for _, row := range deal.rows {
			deals[i].Rows = append(deals[i].Rows, row.Line)
		}
	}

	err := p.withTimeout(ctx, func(ctx context.Context) (err error) {
		found, err = invoices.FindPaid(ctx, p.job.Engine, deals)
		return err
	})
	return found, err
}
