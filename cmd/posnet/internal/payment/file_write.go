package payment

import (
	"context"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/cmd/posnet/internal/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// propose signs an order into the file of --out, and shows it. It sends nothing.
func (s *session) propose(ctx context.Context, order payer.Order) error {
	result := s.engine.Pay(ctx, order)
	if result.Proposal == nil {
		return s.show(result)
	}
	if result.Outcome == payer.Proposed {
		warnOfFunds(ctx, s, order.Signer.Account, &result.Proposal.File.Tx)
	}
	return s.writeFile(ctx, result.Proposal, order.ProposeAs)
}

// writeFile signs a proposal into a new file, and shows it.
func (s *session) writeFile(ctx context.Context, p *payer.Proposal, path string) error {
	view, err := cosign.Describe(ctx, s.client, s.assets, s.book, p, path)
	if err != nil {
		return err
	}
	if err := view.Create(ctx); err != nil {
		return err
	}
	return cli.Render(s.cmd.OutOrStdout(), s.remote.Output, view, cosign.Show)
}

// warnOfFunds warns if the signer's account cannot give now what a file asks of it. Often --for was forgotten.
func warnOfFunds(ctx context.Context, s *session, account chain.Address, tx *chain.Tx) {
	for _, debit := range chain.Debits(tx.Payments()) {
		asset, err := s.assets.Numbered(ctx, debit.Asset)
		if err != nil || debit.Account != account || debit.Account == asset.Issuer {
			continue
		}

		query := api.BalanceQuery{Accounts: []chain.Address{debit.Account}, Assets: []string{asset.Name}}
		page, err := cli.TryingOnce(s.client).Balances(ctx, query)
		if err != nil || len(page.Balances) != 1 {
			continue // the chain checks it when the file is sent
		}
		if has := uint64(max(page.Balances[0].Amount, 0)); has < debit.Amount {
			s.warn("the account %s has only %s now, and is to give %s", debit.Account, asset.Format(has), asset.Format(debit.Amount))
		}
	}
}
