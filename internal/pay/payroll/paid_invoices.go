package payroll

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
)

// CheckInvoices refuses a run if another name has paid the invoice of an unpaid row, or if that cannot be read. It must
// follow [Run.Compare]. Pass the error to [Run.Classify].
//
// It returns a warning if no node has some blocks in which such a payment could be.
func (p *Run) CheckInvoices(ctx context.Context) ([]Warning, error) {
	found, err := p.job.Invoices.FindPaid(ctx, p.invoiceDeals())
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
		found.IsSkipping = p.job.SkipPaid != nil
		err = p.withAdvice(found.InvoiceRefusal(invoices.Lines, p.job.Terms.Audience))
	}
	if err != nil {
		return nil, payer.AsRefused(fmt.Errorf("nothing was signed: %w", err))
	}

	if gap := found.Gap(); gap != "" {
		return []Warning{{Kind: KindMissingHistory, Text: gap}}, nil
	}
	return nil, nil
}

// withAdvice adds what only the run knows to the refusal of paid invoices, which may be nil.
func (p *Run) withAdvice(refusal error) error {
	if _, isPaid := errors.AsType[*payer.InvoicePaidError](refusal); !isPaid {
		return refusal
	}
	if p.hasBegun() {
		return fmt.Errorf("%w.\n%s", refusal, p.wayOn(p.restOfSameFile(payer.RunOpen)))
	}
	if p.job.SkipPaid != nil {
		return fmt.Errorf("%w.\nThose rows were not left out. Either their invoices were paid with another sum than the file's, "+
			"or under several names, or no node has the blocks since then. Compare them with the statement, and remove what is paid", refusal)
	}
	return refusal
}

func (p *Run) invoiceDeals() []invoices.Deal {
	deals := make([]invoices.Deal, len(p.deals))
	for i, deal := range p.deals {
		deals[i] = invoices.Deal{Tx: &deal.order.Tx, Height: deal.Height, InRun: true}
		for _, row := range deal.rows {
			deals[i].Rows = append(deals[i].Rows, row.Line)
		}
	}
	return deals
}
