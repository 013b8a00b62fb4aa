package payroll

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/payer"
)

// Pay makes the unpaid deals final, after [Run.Check]. It calls paid after each.
func (p *Run) Pay(ctx context.Context, paid func(*Deal)) error {
	if err := p.payAll(ctx, paid); err != nil {
		p.refresh(ctx)
		if p.hasBegun() { // otherwise a repetition can still leave out the rows that another name has just paid
			err = p.withAdvice(err)
		}
		return p.Classify(err)
	}
	p.Record()
	return nil
}

func (p *Run) payAll(ctx context.Context, paid func(*Deal)) error {
	if len(p.Unpaid()) == len(p.deals) {
		if err := p.payAlone(ctx, p.deals[0], paid); err != nil {
			return err
		}
	}

	for deals := range slices.Chunk(p.Unpaid(), payer.BatchDeals) {
		if !p.isNameless && len(deals) > 1 {
			if err := p.payTogether(ctx, deals, paid); err != nil {
				return err
			}
		}
		for _, deal := range deals {
			if deal.Height > 0 {
				continue
			}
			if err := p.payAlone(ctx, deal, paid); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *Run) payAlone(ctx context.Context, deal *Deal, paid func(*Deal)) error {
	order := deal.order
	order.Wait = true
	order.Preread = p.preread.For(deal.Name)

	var result payer.Result
	err := p.withTimeout(ctx, func(ctx context.Context) error {
		result = p.job.Engine.Pay(ctx, order)
		return result.Err
	})
	deal.state = dealUnpaid
	if result.Outcome == payer.Unknown {
		deal.state = dealPending
	}
	if err != nil {
		return fmt.Errorf("%s: %w", deal, err)
	}
	deal.record(result.Sent)
	paid(deal)
	return nil
}

// payTogether may leave deals unpaid without an error: see [payer.Batch].
func (p *Run) payTogether(ctx context.Context, deals []*Deal, paid func(*Deal)) error {
	batch, preread := p.job.Engine.NewBatch(), p.preread.For(namesOf(deals)...)
	for _, deal := range deals {
		order := deal.order
		order.Wait = true
		order.Preread = preread
		err := p.withTimeout(ctx, func(ctx context.Context) error {
			return batch.AddOrder(ctx, order, func(final *payer.Sent) {
				deal.record(final)
				paid(deal)
			})
		})
		if err != nil {
			return fmt.Errorf("%s: %w", deal, err)
		}
	}

	for _, deal := range deals {
		deal.state = dealPending // until refresh knows better
		deal.batched = batch.IDOf(deal.Name)
	}
	return batch.Send(ctx, p.job.Timeout)
}

// refresh reads the deals again after a stop, so that the report lists what is paid. A deal that cannot be read within
// the time of one step keeps its state.
func (p *Run) refresh(ctx context.Context) {
	if p.isNameless || len(p.Unpaid()) == len(p.deals) {
		return
	}
	p.preread.For(namesOf(p.Unpaid())...)
	_ = p.withTimeout(ctx, func(ctx context.Context) error {
		for _, deal := range p.Unpaid() {
			found, err := p.job.Engine.Compare(ctx, p.toCheck(deal))
			if err != nil {
				return err
			}
			p.learn(deal, found)
		}
		return nil
	})
}

func namesOf(deals []*Deal) []string {
	names := make([]string, len(deals))
	for i, deal := range deals {
		names[i] = deal.Name
	}
	return names
}
