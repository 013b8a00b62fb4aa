package txcmd

import (
	"context"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// warnBeforeSigning prints the warnings about a transaction that is about to be signed, or refuses it.
func (s *session) warnBeforeSigning(ctx context.Context, from *api.Account, tx *chain.Tx) error {
	if from.Protocol >= chain.Version3 {
		if err := s.refuseImpliedPOS(ctx, tx.From); err != nil {
			return err
		}
	}
	warnings, err := s.reviewer.Warnings(ctx, tx)
	for _, warning := range warnings {
		cli.Warn(s.cmd, warning)
	}
	if err != nil || s.reviewsAsRun {
		return err
	}

	if shouldKeepFees(tx) {
		cli.Warn(s.cmd, review.FeeWarning(from, tx.Fee, tx.Payments(), audience.Terminal))
	}
	if !s.expectsNewPayees {
		s.note(s.reviewer.NewPayeeNote(ctx, tx.Payments()))
	}
	return nil
}

// shouldKeepFees reports whether the sender of a transaction is expected to keep POS for many more. That excludes the
// kinds of validators, whose accounts have few fees by design, and 'transfer all', which has no amount yet.
func shouldKeepFees(tx *chain.Tx) bool {
	return tx.Kind.Version() >= chain.Version3 || tx.Kind == chain.TxTransfer && tx.Amount > 0
}

// warnBeforeRun prints the warnings about all that a checked run has yet to pay, before its first deal is signed.
func (s *session) warnBeforeRun(run *payroll.Run) {
	s.reviewsAsRun = true
	unsent := run.Unsent()
	if len(unsent.Parts) == 0 {
		return
	}

	ctx, cancel := s.stepContext()
	defer cancel()
	cli.Warn(s.cmd, review.FeeWarning(unsent.From, unsent.Fee, unsent.Parts, audience.Terminal))
	s.note(s.reviewer.NewPayeeNote(ctx, unsent.Parts))
}

// warnBeforeLeavingPending is [session.warnBeforeSigning] for a command that does not wait. A node replaces a pending payment only for a
// higher fee, which an account without POS cannot pay.
func (s *session) warnBeforeLeavingPending(ctx context.Context, from *api.Account, tx *chain.Tx) error {
	if tx.Fee == 0 && from.Balance == 0 && tx.Kind == chain.TxDeal {
		s.warn("the account %s has no POS, so it cannot cancel this payment once a node holds it: that takes a fee", from.Address)
	}
	return s.warnBeforeSigning(ctx, from, tx)
}

// warnOfLeaving warns if a validator is no member of its private chain once it has less stake by an amount. Without an
// answer there is nothing to warn of.
func (s *session) warnOfLeaving(ctx context.Context, validator chain.Address, amount uint64) {
	if status, err := s.client.Status(ctx); err != nil || status.Privacy == nil {
		return
	}
	stake, stakeErr := s.client.StakeOf(ctx, validator)
	rules, rulesErr := s.client.Rules(ctx)
	if stakeErr != nil || rulesErr != nil || stake.Own == nil {
		return
	}

	if uint64(stake.Own.Bonded) < amount+max(1, rules.Params.Staking.MinStake) {
		s.warn("with this, %s leaves the private chain, and its node gets no more blocks. To see and spend the returned "+
			"stake, use a member's API, or ask a member to list %s as a guest", cli.Short(validator), stake.Own.PeerID)
	}
}

// note prints a text on standard error, unless it is empty.
func (s *session) note(text string) {
	if text != "" {
		_ = cli.Printf(s.cmd.ErrOrStderr(), "posnet: note: %s", text)
	}
}
