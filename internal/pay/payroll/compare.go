package payroll

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/settlement"
)

// Compare finds the deals that are paid, and fails if anything else was sent under the payroll's names.
func (p *Run) Compare(ctx context.Context) error {
	p.preread.Expire()
	for _, deal := range p.deals {
		err := p.withTimeout(ctx, func(ctx context.Context) error { return p.compareDeal(ctx, deal) })
		if err != nil {
			return err
		}
	}
	err := p.withTimeout(ctx, p.checkLength)
	p.isCompared = err == nil
	return err
}

// checkLength fails if the payroll has more deals on the chain than the file.
func (p *Run) checkLength(ctx context.Context) error {
	next := settlement.DealName(p.job.Name, len(p.deals))
	state, err := p.job.Engine.TicketState(ctx, p.from, next)
	if err == nil && state.Taken() {
		return payer.AsRefused(fmt.Errorf("nothing was signed: the name %s was used for a longer file; "+
			"use a new name only for rows that are not paid", next))
	}
	return err
}

func (p *Run) compareDeal(ctx context.Context, deal *Deal) error {
	found, err := p.job.Engine.Compare(ctx, p.toCheck(deal))
	deal.pending = found.State == payer.NamePending
	switch {
	case err != nil:
		return err
	case found.Other != nil && found.Name != deal.Name:
		return p.usedOutsidePayroll(deal, found)
	case found.Other != nil && deal.pending:
		return p.differsFrom(ctx, deal, found.Other, "may still become final")
	case found.Other != nil:
		return p.differsFrom(ctx, deal, found.Other, "is final")
	case found.Paid != nil:
		deal.record(found.Paid)
	}
	return nil
}

// usedOutsidePayroll is the error of a payroll whose name was used for a single payment, or cancelled.
func (p *Run) usedOutsidePayroll(deal *Deal, found payer.Comparison) error {
	name := p.job.Name
	if found.State == payer.NameCancelled {
		return payer.AsRefused(fmt.Errorf("nothing was signed: the name %s was cancelled, and never pays; use a new one", name))
	}
	return payer.AsRefused(fmt.Errorf("nothing was signed: the name %s was used for a single payment, transaction %s, which is %s%s; "+
		"use a new name only for rows that are not paid", name, found.Other.ID(), found.State,
		p.job.Engine.Differences(found.Other, &deal.order.Tx)))
}
