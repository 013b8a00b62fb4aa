package txcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// feesToKeep is for how many transactions a staker should keep POS.
const feesToKeep = 10

// Parts of the messages about protocol version 1.
const (
	stakeNeverLeaves = "this network has protocol version 1, in which stake never leaves"
	seeUpgrade       = `see "Upgrade the protocol" in docs/upgrading.md`
)

func fillStake(ctx context.Context, s *session, a *api.Account, _ []*outbox.Entry, tx *chain.Tx) error {
	if err := awaitRegistration(ctx, s, a, tx); err != nil {
		return err
	}
	return warnOfStake(ctx, s, a, tx)
}

// awaitRegistration waits for a pending registration of the sender's own validator, if it has a ticket. The stake could
// otherwise be executed first, and would be dropped.
func awaitRegistration(ctx context.Context, s *session, a *api.Account, tx *chain.Tx) error {
	if tx.To != tx.From {
		return nil
	}
	pending, err := payer.PendingTickets(ctx, s.client, a, tx)
	if err != nil {
		return err
	}

	for _, other := range pending {
		if other.Kind != chain.TxRegister {
			continue
		}
		if _, err := s.client.WaitFinal(ctx, other.ID()); err != nil {
			return fmt.Errorf("nothing was sent: wait for the registration %s: %w", other.ID(), err)
		}
	}
	return nil
}

// warnOfStake warns of the drawbacks of a stake: a validator outside the set earns nothing, fees are paid from the
// balance, and under version 1 stake never comes back.
func warnOfStake(ctx context.Context, s *session, a *api.Account, tx *chain.Tx) error {
	balance, cost := uint64(a.Balance), tx.Amount+tx.Fee
	switch {
	case a.Protocol < 2:
		s.warn("%s; it can be taken back after an upgrade: %s", stakeNeverLeaves, seeUpgrade)
	case balance >= cost && balance-cost < feesToKeep*tx.Fee:
		s.warn("%s POS stay in your balance. 'posnet tx unstake' and 'posnet tx collect' cost a fee of %s POS each, which is taken from there: keep a little",
			chain.FormatPOS(balance-cost), chain.FormatPOS(tx.Fee))
	}
	to, err := s.client.StakeOf(ctx, tx.To)
	if err != nil || to.Own == nil { // an unregistered validator is refused by the chain
		return nil //nolint:nilerr // without an answer there is nothing to warn of
	}
	if rules, err := s.client.Rules(ctx); err == nil {
		warnOfValidator(ctx, s, tx, to.Own, rules.Params.Staking.MinStake)
	}
	return nil
}

// warnOfValidator warns if a validator earns nothing, or would get a third of all stake: the chain then halts whenever it stops.
func warnOfValidator(ctx context.Context, s *session, tx *chain.Tx, v *api.Validator, least uint64) {
	joins := !v.Barred && !v.Jailed && uint64(v.Bonded) < least && uint64(v.Bonded)+tx.Amount >= least // by this very stake
	switch {
	case tx.To == tx.From: // the validator's own stake is how it joins the set
	case v.Note != "" && !joins:
		s.warn("stake with %s earns nothing while that is not in the validator set: %s", cli.Short(tx.To), v.Note)
	case v.Trailing:
		s.warn("stake with %s earns nothing until its node has caught up, which is behind now", cli.Short(tx.To))
	case !v.Online:
		s.warn("stake with %s earns nothing until its node runs, which is offline now", cli.Short(tx.To))
	}
	all, err := s.client.Validators(ctx, 0)
	if err != nil {
		return
	}
	total := uint64(0) // as it will be when all that is bonded counts
	for _, w := range all.Validators {
		if w.Member {
			total += uint64(w.Bonded)
		}
	}
	has, becomes := uint64(v.Bonded), uint64(v.Bonded)+tx.Amount
	if 3*has < total && 3*becomes >= total+tx.Amount {
		s.warn("with this, %s has %d %% of all stake, and the chain halts whenever it stops. Up to %s POS leave it below a third: stake the rest with other validators: see "+
			"'posnet query validators'", cli.Short(tx.To), int(100*float64(becomes)/float64(total+tx.Amount)), chain.FormatPOS((total-3*has-1)/2))
	}
}

func unstakeCommand(s *txFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "unstake VALIDATOR POS|all",
		Short: "Withdraw stake from a validator",
		Long: `Take stake back from the validator with this address. It comes to your balance after the unbonding time: 'posnet query
stake' shows when. Until then it earns nothing, and is slashed with the validator if that signs two conflicting messages. What it has earned is
paid at once.`,
		Example: "  posnet tx unstake pos1… 5 --key-file alice.pem --wait\n  posnet tx unstake pos1… all --key-file alice.pem --wait",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			all, summary, amount := args[1] == "all", "unstake all", uint64(0)
			if !all {
				var err error
				amount, err = chain.ParsePOS(args[1])
				if err == nil && amount == 0 {
					err = errors.New("0 POS are nothing")
				}
				if err != nil {
					return fmt.Errorf("%w: give the amount to take back, or all", err)
				}
				summary = "unstake " + chain.FormatPOS(amount) + " POS"
			}
			advice := func(_ context.Context, _ *session, from chain.Address) string {
				return fmt.Sprintf("\nWhen it comes back: posnet query stake %s\n", from)
			}
			r := request{summary: summary, advice: advice, changesSet: true}
			return adjust(cmd, s, args[0], r, func(b *api.AccountBond) (uint64, error) {
				bonded := uint64(b.Bonded)
				switch {
				case all:
					return 0, nil
				case amount == 1 && bonded > 1:
					return 0, errors.New("stake is counted in shares, which are too coarse for 0.000001 POS: take back more, or all")
				case amount > bonded:
					return 0, fmt.Errorf("you have %s POS with this validator: take back up to that, or all", chain.FormatPOS(bonded))
				}
				return bonded - amount, nil
			})
		},
	}
}

func collectCommand(s *txFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "collect VALIDATOR",
		Short: "Collect your staking rewards from a validator",
		Long: `Pay out what your stake with this validator has earned, without changing the stake. Whatever changes the
stake, such as 'posnet tx stake', pays that too. It can wait: nothing is lost.`,
		Example: "  posnet tx collect pos1… --key-file alice.pem --wait",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			pays := "" // stays so if the name of --once was used before
			advice := func(context.Context, *session, chain.Address) string { return pays }
			return adjust(cmd, s, args[0], request{summary: "collect", advice: advice}, func(b *api.AccountBond) (uint64, error) {
				if b.Earned == 0 {
					return 0, errors.New("this stake has earned nothing since you last collected")
				}
				pays = fmt.Sprintf("\nIt pays what was earned until then: %s or a little more.\n", cli.POS(b.Earned))
				return uint64(b.Bonded), nil
			})
		},
	}
}

// adjust changes what the sender has with a validator to what target makes of it.
func adjust(cmd *cobra.Command, s *txFlags, validator string, r request, target func(*api.AccountBond) (uint64, error)) error {
	to, err := keyfile.ReadAddress(cmd, validator)
	if err != nil {
		return err
	}
	if r.signer, err = s.signer(cmd); err != nil {
		return err
	}
	r.summary, r.tx = r.summary+" from "+to.String(), chain.Tx{Kind: chain.TxAdjust, To: to}
	r.fill = func(ctx context.Context, s *session, a *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error {
		if err := needVersion2(a); err != nil {
			return err
		}
		if err := ensureNonePending(s, a, inFlight, tx); err != nil {
			return err
		}
		if err := ensureNoTicketPending(ctx, s, a, tx); err != nil {
			return err
		}
		if uint64(a.Balance) < tx.Fee {
			return fmt.Errorf("your balance is %s POS, and the fee of %s POS is taken from there: "+
				"send a little POS to %s from another account, then run this again; "+
				"if the key signs for another account, name that with --for",
				chain.FormatPOS(uint64(a.Balance)), chain.FormatPOS(tx.Fee), tx.From)
		}
		own, err := s.client.StakeOf(ctx, tx.From)
		if err != nil {
			return err
		}
		for i := range own.Validators {
			if b := &own.Validators[i]; b.Validator == to && (b.Bonded > 0 || b.Earned > 0) {
				worth, err := target(b)
				tx.Payload = chain.TargetPayload(worth)
				if err == nil && worth < uint64(b.Bonded) {
					s.warnOfLeaving(ctx, to, uint64(b.Bonded)-worth)
				}
				return err
			}
		}
		return fmt.Errorf("you have nothing with this validator: 'posnet query stake %s' lists what you have", tx.From)
	}
	return s.send(cmd, r)
}

// ensureNonePending refuses to change a bond while another change of it is pending, since the amount that remains is not known yet. Changes from other
// machines are detected by the nonces for which the node has transactions.
func ensureNonePending(s *session, a *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error {
	harmless := map[uint64]bool{}
	for _, e := range inFlight {
		old := e.Tx()
		if old.From == tx.From && e.State == settlement.Sent {
			harmless[old.Nonce] = true // or it is refused below
		}
		if old.From != tx.From || old.To != tx.To || old.Kind != chain.TxAdjust && old.Kind != chain.TxStake || e.State == settlement.Refused {
			continue
		}
		if payer.MayStillHappen(a, old) {
			return fmt.Errorf("another change of this stake is in progress: wait for it, then run this again: %s", s.engine.ResumeCommand(e.Label()))
		}
	}
	for nonce := a.Nonce + 1; nonce < endOfEarlier(a, tx); nonce++ {
		if !harmless[nonce] {
			return fmt.Errorf("transaction %d of this account was sent from elsewhere and is not final: it may change this stake, so run this again when it is", nonce)
		}
	}
	return nil
}

// ensureNoTicketPending is [ensureNonePending] for changes that have a ticket.
func ensureNoTicketPending(ctx context.Context, s *session, a *api.Account, tx *chain.Tx) error {
	pending, err := payer.PendingTickets(ctx, s.client, a, tx)
	if err != nil {
		return err
	}
	for _, other := range pending {
		changesBond := other.Kind == chain.TxAdjust || other.Kind == chain.TxStake
		if changesBond && other.To == tx.To {
			return fmt.Errorf("another change of this stake is in progress: wait for it, then run this again: %s",
				s.engine.ResumeCommand(other.ID().String()))
		}
	}
	return nil
}

func needVersion2(a *api.Account) error {
	if a.Protocol >= 2 {
		return nil
	}
	return fmt.Errorf("%s and nothing is decided: %s", stakeNeverLeaves, seeUpgrade)
}

func enterCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "enter",
		Short: "Let your validator join the validator set",
		Long: `Let your validator join the validator set. Its node does that automatically as soon as it can, so you need this only where the node has
no access to its account's key. The key is that of the validator's account. It costs nothing.`,
		Example: "  posnet tx enter --key-file n3/account.pem --wait",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			signer, err := s.signer(cmd)
			if err != nil {
				return err
			}
			r := request{signer: signer, summary: "enter", tx: chain.Tx{Kind: chain.TxEnter, To: signer.account}, changesSet: true}
			r.fill = func(_ context.Context, _ *session, a *api.Account, _ []*outbox.Entry, tx *chain.Tx) error {
				tx.Fee = 0
				return needVersion2(a)
			}
			return s.send(cmd, r)
		},
	}
	s.declare(cmd, flagUse{uses: slices.Concat(signerFlags, sendFlags, orderFlags, []string{"insist"})})
	return s.named(s.withForce(cmd))
}
