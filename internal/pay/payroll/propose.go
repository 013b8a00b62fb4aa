package payroll

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

// Propose is [Run.Check] for a run that is approved as a whole. It returns an unsigned file for each deal: for a paid
// one with its final transaction, and for the others with one expiry. Package request sends them.
func (p *Run) Propose(ctx context.Context) ([]*approval.File, error) {
	for _, deal := range p.deals {
		deal.order.ProposeAs = deal.Name
	}
	if err := p.Check(ctx); err != nil {
		return nil, err
	}

	p.preread.Expire() // the checks may have taken a while
	var files []*approval.File
	expiry := p.job.Terms.Expiry
	for _, deal := range p.deals {
		file, isNew, err := p.proposeDeal(ctx, deal, expiry)
		if err != nil {
			return nil, p.Classify(fmt.Errorf("%s: %w", deal, err))
		}
		if isNew {
			expiry = payer.Expiry{Given: true, At: file.Tx.ValidUntil}
		}
		files = append(files, file)
	}
	return files, nil
}

func (p *Run) proposeDeal(ctx context.Context, deal *Deal, expiry payer.Expiry) (_ *approval.File, isNew bool, _ error) {
	order := p.toCheck(deal)
	order.Expiry = expiry
	order.Review = nil // the run is reviewed as a whole
	if deal.Height > 0 {
		order.Warn = nil // it would say that the deal is final
	}

	var result payer.Result
	err := p.withTimeout(ctx, func(ctx context.Context) error {
		result = p.job.Engine.Pay(ctx, order)
		return result.Err
	})
	if err != nil {
		return nil, false, err
	}

	// A nameless first deal may have been paid with the ticket of the run's name, which is found again when the file is opened.
	file := result.Proposal.File
	file.Name = deal.Name
	file.Tx.Nonce, err = chain.TicketFor(file.Genesis, deal.Name)
	return file, result.Outcome == payer.Proposed, err
}
