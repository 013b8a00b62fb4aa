package payroll

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// AllowApprovals makes [Run.Check] count the fees of approved files if the signer has no key, or is one of several that
// must approve. It is for a run that only checks: [Run.Pay] must not follow.
func (p *Run) AllowApprovals(ctx context.Context) error {
	if key := p.job.Terms.Signer.Key; key != (chain.Address{}) {
		var agreement chain.Agreement
		err := p.withTimeout(ctx, func(ctx context.Context) (err error) {
			agreement, err = approval.ReadAgreement(ctx, p.nodes, &p.deals[0].order.Tx)
			return err
		})
		if err != nil {
			return err
		}

		signer := chain.Signer{Account: p.from, Key: key}
		suffices := len(agreement.Missing([]chain.Signer{signer})) == 0
		if suffices || !agreement.Counts(signer) {
			return nil // the check refuses a key that does not count
		}
	}

	for _, deal := range p.deals {
		deal.order.ProposeAs = deal.Name
	}
	return nil
}

// Unsent returns what a successful [Run.Check] has found neither final nor pending.
func (p *Run) Unsent() Unsent { return p.unsent }

// checkFunds fails unless the account can pay all deals that are not yet sent, with their fees. A pending deal is left
// out, because the balance may already include it.
func (p *Run) checkFunds(ctx context.Context) error {
	var account *api.Account
	err := p.withTimeout(ctx, func(ctx context.Context) (err error) {
		account, err = p.nodes.Account(ctx, p.from, false)
		return err
	})
	if err != nil {
		return err
	}

	p.unsent = Unsent{From: account}
	needs := map[chain.AssetID]uint64{}
	for _, deal := range p.deals {
		if deal.state == dealFinal || deal.state == dealPending {
			continue
		}
		for _, part := range deal.parts {
			needs[part.Asset] += part.Amount // Plan has bounded the sums
		}

		err := p.withTimeout(ctx, func(ctx context.Context) error {
			fee, err := p.job.Engine.Quote(ctx, p.toCheck(deal), account)
			if err != nil {
				return err
			}
			needs[chain.POS] = min(needs[chain.POS]+fee, 2*chain.MaxSupply)
			p.unsent.Fee += fee // it counts only if the balance covers the sum
			p.unsent.Parts = append(p.unsent.Parts, deal.parts...)
			return nil
		})
		if err != nil {
			return err
		}
	}

	for _, total := range p.totals {
		if err := p.checkHoldings(ctx, total.Asset); err != nil {
			return err
		}
	}
	for _, id := range slices.Sorted(maps.Keys(needs)) {
		err := p.withTimeout(ctx, func(ctx context.Context) error { return p.checkSum(ctx, id, needs[id]) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *Run) checkSum(ctx context.Context, id chain.AssetID, need uint64) error {
	asset, err := p.job.Assets.Numbered(ctx, id)
	if err != nil {
		return err
	}
	has, err := p.available(ctx, asset)
	if err == nil && has < need {
		return fmt.Errorf("nothing was signed: the unpaid rows and their fees need %s, and %s can give only %s",
			asset.Format(need), p.from, asset.Format(has))
	}
	return err
}

// available is the payer's balance, or what it can still mint if it is the issuer.
func (p *Run) available(ctx context.Context, asset amounts.Asset) (uint64, error) {
	if asset.Issuer == p.from {
		record, err := p.nodes.Asset(ctx, asset.Name, false)
		if err != nil {
			return 0, err
		}
		return uint64(record.Limit - record.Outstanding), nil
	}

	page, err := p.nodes.Balances(ctx, api.BalanceQuery{Accounts: []chain.Address{p.from}, Assets: []string{asset.Name}})
	if err != nil || len(page.Balances) == 0 {
		return 0, err
	}
	if page.Balances[0].Frozen {
		return 0, fmt.Errorf("nothing was signed: the paying account's holding of %s is frozen", asset.Name)
	}
	return uint64(max(page.Balances[0].Amount, 0)), nil
}

// checkHoldings fails if the recipient of a deal that is not yet sent has a frozen holding of an asset.
func (p *Run) checkHoldings(ctx context.Context, asset amounts.Asset) error {
	if asset.ID == chain.POS || asset.Control == api.ControlNone {
		return nil
	}

	var payees []chain.Address
	lines := map[chain.Address]int{}
	for _, deal := range p.deals {
		for i, part := range deal.parts {
			if deal.Height == 0 && deal.state != dealPending && part.Asset == asset.ID && lines[part.To] == 0 {
				lines[part.To] = deal.rows[i].Line
				payees = append(payees, part.To)
			}
		}
	}

	pages, err := review.ReadTogether(ctx, payees, func(ctx context.Context, some []chain.Address) (page *api.BalancePage, err error) {
		err = p.withTimeout(ctx, func(ctx context.Context) error {
			page, err = p.nodes.Balances(ctx, api.BalanceQuery{Accounts: some, Assets: []string{asset.Name}, Limit: len(some)})
			return err
		})
		return page, err
	})
	for _, page := range pages {
		for _, b := range page.Balances {
			if b.Frozen {
				return fmt.Errorf("nothing was signed: line %d: %s cannot receive %s, because its holding is frozen",
					lines[b.Account], b.Account, b.Asset)
			}
		}
	}
	return err
}
