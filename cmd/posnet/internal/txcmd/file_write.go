package txcmd

import (
	"context"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// propose signs an order into the file of --out, and shows it. It sends nothing.
func (s *session) propose(ctx context.Context, order payer.Order) error {
	result := s.engine.Pay(ctx, order)
	if result.Proposal == nil {
		return s.show(result)
	}
	if result.Outcome == payer.Proposed {
		s.warnOfPayments(ctx, order.Signer.Account, &result.Proposal.File.Tx)
	}
	return s.writeFile(ctx, result.Proposal, order.ProposeAs)
}

// writeFile signs a proposal into a new file, and shows it.
func (s *session) writeFile(ctx context.Context, p *payer.Proposal, path string, others ...cosign.OtherCancellation) error {
	view, err := s.createFile(ctx, p, path)
	if err != nil {
		return err
	}
	view.Others = others
	s.addKeyFiles(&view.Parties)
	return cli.Render(s.cmd.OutOrStdout(), s.remote.Output, view, cosign.Show)
}

func (s *session) createFile(ctx context.Context, p *payer.Proposal, path string) (*cosign.View, error) {
	view, err := cosign.Describe(ctx, s.client, s.assets, s.book, p, path)
	if err != nil {
		return nil, err
	}
	return view, view.Create(ctx)
}

// warnOfPayments warns of the payees of a file, and if an account cannot pay its part now. Often --for was forgotten.
func (s *session) warnOfPayments(ctx context.Context, account chain.Address, tx *chain.Tx) {
	if review.IsCancellation(tx) {
		return
	}
	parts := tx.Payments()
	warnings := review.Texts(s.reviewer.PayeeWarnings(ctx, review.RowsOf(parts, 0)))
	for _, warning := range append(warnings, requests.FundsWarnings(ctx, s.client, s.assets, account, parts)...) {
		cli.Warn(s.cmd, warning)
	}
}
