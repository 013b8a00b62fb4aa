package txcmd

import (
	"context"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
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

// warnOfFunds warns if the signer's account cannot pay its part of a file now. Often --for was forgotten.
func warnOfFunds(ctx context.Context, s *session, account chain.Address, tx *chain.Tx) {
	for _, warning := range requests.FundsWarnings(ctx, s.client, s.assets, account, tx.Payments()) {
		cli.Warn(s.cmd, warning)
	}
}
