package payroll

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/settlement"
)

// Compare finds the deals that are paid, and fails if anything else was sent under the run's name, or if it is cancelled.
func (p *Run) Compare(ctx context.Context) error {
	p.preread.For(namesOf(p.deals)...)

	// All deals are read before one is refused, because the refusal says which rows are paid.
	var stopped *Deal
	var obstacle payer.Comparison
	for _, deal := range p.deals {
		var found payer.Comparison
		err := p.withTimeout(ctx, func(ctx context.Context) (err error) {
			found, err = p.job.Engine.Compare(ctx, p.toCheck(deal))
			return err
		})
		if err != nil {
			return p.Classify(err)
		}
		if p.learn(deal, found); found.Other != nil && stopped == nil {
			stopped, obstacle = deal, found
		}
	}

	err := p.withTimeout(ctx, func(ctx context.Context) error {
		if stopped != nil {
			return payer.AsRefused(fmt.Errorf("nothing was signed: %s", p.explain(ctx, stopped, obstacle)))
		}
		return p.checkLength(ctx)
	})
	p.isCompared = err == nil
	return err
}

func (p *Run) learn(d *Deal, found payer.Comparison) {
	switch {
	case found.Paid != nil:
		d.record(found.Paid)
	case found.State == payer.NamePending && found.Other == nil:
		d.state = dealPending
	default:
		d.state = dealUnpaid
	}
	p.isCancelled = p.isCancelled || found.IsRunCancelled
}

// checkLength fails if a nameless run has more deals on the chain than the file. The content of any other covers its length.
func (p *Run) checkLength(ctx context.Context) error {
	if !p.isNameless {
		return nil
	}
	next := p.deals[0].order
	next.Name = settlement.DealName(p.job.Name, len(p.deals))
	found, err := p.job.Engine.Compare(ctx, next)
	if err == nil && found.State.Taken() {
		return payer.AsRefused(fmt.Errorf("nothing was signed: the name %s was used for a longer file; "+
			"use a new name only for rows that are not paid", next.Name))
	}
	return err
}
