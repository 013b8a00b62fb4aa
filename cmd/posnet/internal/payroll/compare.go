package payroll

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/internal/payer"
)

// compare finds the deals that are paid, and fails if anything else was sent under the payroll's names.
func (p *Run) compare(ctx context.Context) error {
	for _, deal := range p.deals {
		err := p.timed(ctx, func(ctx context.Context) error { return p.compareDeal(ctx, deal) })
		if err != nil {
			return err
		}
	}
	return p.timed(ctx, func(ctx context.Context) error {
		return p.checkUnused(ctx, payer.DealName(p.job.Name, len(p.deals)), "a longer file")
	})
}

func (p *Run) checkUnused(ctx context.Context, name, purpose string) error {
	state, err := p.job.Engine.TicketState(ctx, p.from, name)
	if err == nil && state.Taken() {
		return payer.AsRefused(fmt.Errorf("nothing was signed: the name %s was used for %s; "+
			"use a new name only for rows that are not paid", name, purpose))
	}
	return err
}

func (p *Run) compareDeal(ctx context.Context, deal *Deal) error {
	found, err := p.job.Engine.Compare(ctx, deal.order)
	deal.pending = found.State == payer.NamePending
	switch {
	case err != nil:
		return err
	case found.Other != nil && deal.pending:
		return p.differsFrom(ctx, deal, found.Other, "may still become final")
	case found.Other != nil:
		return p.differsFrom(ctx, deal, found.Other, "is final")
	case found.Paid != nil:
		deal.record(found.Paid)
	}
	return nil
}
