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

	view, err := cosign.Describe(ctx, s.client, s.assets, s.book, result.Proposal, order.ProposeAs)
	if err != nil {
		return err
	}
	if err := view.Create(ctx); err != nil {
		return err
	}
	s.addKeyFiles(&view.Parties)
	return cli.Render(s.cmd.OutOrStdout(), s.remote.Output, view, cosign.Show)
}

// warnOfPayments warns of the payees of a file, and if an account cannot pay its part now. Often --for was forgotten.
func (s *session) warnOfPayments(ctx context.Context, account chain.Address, tx *chain.Tx) {
	if review.IsCancellation(tx) {
		return
	}
	parts := tx.Payments()
	warnings := review.Texts(s.reviewer.PayeeWarnings(ctx, review.RowsOf(parts, 0)))
	for _, warning := range append(warnings, requests.FundsWarnings(ctx, s.reviewer, account, parts)...) {
		cli.Warn(s.cmd, warning)
	}
}
