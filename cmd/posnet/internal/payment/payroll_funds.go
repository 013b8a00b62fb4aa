package payment

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/internal/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// checkFunds fails unless the account can pay all deals that are not yet sent, with their fees. A pending deal is left
// out, because the balance may already include it.
func (p *payrollRun) checkFunds(ctx context.Context) error {
	payer, err := p.client.Account(ctx, p.by.account, false)
	if err != nil {
		return err
	}

	needs := map[chain.AssetID]uint64{}
	for _, deal := range p.deals {
		if deal.Height > 0 || deal.pending {
			continue
		}
		for _, part := range deal.parts {
			needs[part.Asset] += part.Amount // plan has bounded the sums
		}

		err := p.timed(func(ctx context.Context) error {
			fee, err := p.feeOfDeal(ctx, payer, &deal.request.tx)
			if err != nil {
				return err
			}
			needs[chain.POS] = min(needs[chain.POS]+fee, 2*chain.MaxSupply)
			return p.checkHoldings(ctx, deal)
		})
		if err != nil {
			return err
		}
	}

	for _, id := range slices.Sorted(maps.Keys(needs)) {
		err := p.timed(func(ctx context.Context) error { return p.checkSum(ctx, id, needs[id]) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *payrollRun) feeOfDeal(ctx context.Context, payer *api.Account, tx *chain.Tx) (uint64, error) {
	if p.out == "" {
		if err := p.checkSuffices(ctx, payer, p.by, tx); err != nil {
			return 0, err
		}
		return p.feeOf(payer, settlement.WeightFor(tx, p.by.address))
	}

	weight, err := p.mostWeight(ctx, tx)
	if err != nil {
		return 0, err
	}
	return p.feeOf(payer, weight)
}

func (p *payrollRun) checkSum(ctx context.Context, id chain.AssetID, need uint64) error {
	asset, err := p.assets.Numbered(ctx, id)
	if err != nil {
		return err
	}
	has, err := p.available(ctx, asset)
	if err == nil && has < need {
		return fmt.Errorf("nothing was signed: the unpaid rows and their fees need %s, and %s can give only %s",
			asset.Format(need), p.by.account, asset.Format(has))
	}
	return err
}

// available is the payer's balance, or what it can still mint if it is the issuer.
func (p *payrollRun) available(ctx context.Context, asset amounts.Asset) (uint64, error) {
	if asset.Issuer == p.by.account {
		record, err := p.client.Asset(ctx, asset.Name, false)
		if err != nil {
			return 0, err
		}
		return uint64(record.Limit - record.Outstanding), nil
	}

	page, err := p.client.Balances(ctx, api.BalanceQuery{Accounts: []chain.Address{p.by.account}, Assets: []string{asset.Name}})
	if err != nil || len(page.Balances) == 0 {
		return 0, err
	}
	if page.Balances[0].Frozen {
		return 0, fmt.Errorf("nothing was signed: the paying account's holding of %s is frozen", asset.Name)
	}
	return uint64(max(page.Balances[0].Amount, 0)), nil
}

// checkHoldings fails if the holding of a recipient is frozen.
func (p *payrollRun) checkHoldings(ctx context.Context, deal *payrollDeal) error {
	for _, total := range p.totals {
		query := api.BalanceQuery{Assets: []string{total.Name}, Limit: chain.MaxParts}
		lines := map[chain.Address]int{}
		for i, part := range deal.parts {
			if part.Asset == total.ID && lines[part.To] == 0 {
				lines[part.To] = deal.rows[i].Line
				query.Accounts = append(query.Accounts, part.To)
			}
		}
		if len(lines) == 0 || total.ID == chain.POS || total.Control == api.ControlNone {
			continue
		}

		page, err := p.client.Balances(ctx, query)
		if err != nil {
			return err
		}
		for _, b := range page.Balances {
			if b.Frozen {
				return fmt.Errorf("nothing was signed: line %d: %s cannot receive %s, because its holding is frozen",
					lines[b.Account], b.Account, b.Asset)
			}
		}
	}
	return nil
}
