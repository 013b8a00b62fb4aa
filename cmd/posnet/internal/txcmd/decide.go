package txcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/internal/pay/quorum"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// voteLifetime is how long a vote counts.
const voteLifetime = 7 * 24 * time.Hour

func decideCommand(s *txFlags) *cobra.Command {
	var bar, admit, vote string
	cmd := &cobra.Command{
		Use:   "decide [NAME=VALUE ...]",
		Short: "Change the rules of the chain, or who may be a validator",
		Long: `Change parameters of the chain, keep a validator out of the set or let it in. The network's authority decides alone. Otherwise
the validators vote: sign with the key of one, and it is decided when more than two thirds of the stake have voted for the same. A vote counts
for a week, or until --valid-until; a later vote of the same validator replaces it.

'posnet query params' lists the parameters with their names, and what is voted on. To vote for that, type the same, or give its id
with --vote.`,
		Example: `  posnet tx decide minFee=0.002 unbonding=14d --key-file authority.pem --wait
  posnet tx decide --bar pos1… --key-file n0/account.pem --wait
  posnet tx decide --vote 7d5e… --key-file n1/account.pem --wait`,
		RunE: func(cmd *cobra.Command, changes []string) error {
			ways := 0
			for _, given := range []bool{len(changes) > 0, bar != "", admit != "", vote != ""} {
				if given {
					ways++
				}
			}
			if ways != 1 {
				return errors.New("choose what to decide, one thing at a time: parameters as NAME=VALUE, --bar or --admit with a validator, or --vote with the id of what is voted on")
			}
			if err := refuseRepeatedParams(changes); err != nil {
				return err
			}
			signer, err := s.signer(cmd)
			if err != nil {
				return err
			}
			r := request{signer: signer, tx: chain.Tx{Kind: chain.TxDecide}, summary: strings.Join(changes, " "), changesSet: true}
			if vote != "" {
				r.summary = "vote for " + vote
			}
			if who := bar + admit; who != "" {
				if r.tx.To, err = keyfile.ReadAddress(cmd, who); err != nil {
					return fmt.Errorf("--bar or --admit: %w", err)
				}
				r.tx.Payload = chain.BarredPayload(bar != "")
				r.summary = "admit " + r.tx.To.String()
				if bar != "" {
					r.summary = "bar " + r.tx.To.String()
				}
			}
			hasExpiry := s.validUntil.Given
			r.fill = func(ctx context.Context, s *session, a *api.Account, _ []*outbox.Entry, tx *chain.Tx) error {
				if err := needVersion2(a); err != nil {
					return err
				}
				if !hasExpiry {
					tx.ValidUntil = client.Until(a, voteLifetime)
				}
				rules, err := s.client.Rules(ctx)
				switch {
				case err != nil:
				case tx.Payload != nil:
					err = refuseDecided(ctx, s, tx, bar != "")
				case vote != "":
					err = voteForSame(rules, vote, tx)
				default:
					tx.Payload, err = changeParams(rules.Params, changes)
				}
				if err != nil {
					return err
				}
				return warnOfDecision(ctx, s, rules, tx)
			}
			if s.waits {
				r.advice = afterDecide
			}
			return s.send(cmd, r)
		},
	}
	f := cmd.Flags()
	f.StringVar(&bar, "bar", "", "keep this `validator` out of the set")
	f.StringVar(&admit, "admit", "", "let this `validator` into the set")
	f.StringVar(&vote, "vote", "", "vote for what has this `id`, or begins so")
	return cmd
}

// changeParams is the payload that makes changes, each NAME=VALUE, to the present parameters.
func changeParams(present chain.Params, changes []string) ([]byte, error) {
	becomes := present
	for _, c := range changes {
		name, value, ok := strings.Cut(c, "=")
		if !ok {
			return nil, fmt.Errorf("%s: write it as NAME=VALUE, as in minFee=0.002", c)
		}
		if err := becomes.Set(name, value); err != nil {
			return nil, err
		}
	}
	if len(present.Changes(&becomes)) == 0 {
		return nil, errors.New("the rules are so already: there is nothing left to decide")
	}
	return chain.ParamsPayload(&present, &becomes), nil
}

// refuseDecided refuses a decision on a validator that has been made.
func refuseDecided(ctx context.Context, s *session, tx *chain.Tx, wanted bool) error {
	subject, err := s.client.StakeOf(ctx, tx.To)
	if err != nil || subject.Own == nil || subject.Own.Barred != wanted { // the chain reports other errors
		return err
	}
	if wanted {
		return fmt.Errorf("%s is barred from the validator set already: there is nothing left to decide", tx.To)
	}
	return fmt.Errorf("%s is not barred from the validator set: there is nothing to decide", tx.To)
}

// refuseRepeatedParams refuses a parameter that is given two values.
func refuseRepeatedParams(changes []string) error {
	seen := map[string]bool{}
	for _, c := range changes {
		name, _, _ := strings.Cut(c, "=")
		if seen[name] {
			return fmt.Errorf("%s is given twice: give it one value", name)
		}
		seen[name] = true
	}
	return nil
}

// voteOf is what a validator votes for, or nil.
func voteOf(rules *api.Rules, voter chain.Address) *api.Decision {
	for i, d := range rules.Decisions {
		for _, v := range d.Votes {
			if v.Voter == voter {
				return &rules.Decisions[i]
			}
		}
	}
	return nil
}

// warnOfDecision warns of side effects of a decision or vote: an earlier vote of the same validator ends, validators leave the set,
// rewards can be minted, a barred relay stays in use.
func warnOfDecision(ctx context.Context, s *session, rules *api.Rules, tx *chain.Tx) error {
	if d := voteOf(rules, tx.From); d != nil && d.Id != chain.Sum(tx.To[:], tx.Payload) {
		s.warn("a validator has one vote at a time: this one replaces yours for %s", d.Id.Short())
	}
	if !tx.To.IsZero() {
		quorum.Guard{Nodes: s.client, Warn: s.warn}.WarnOfLastRelay(ctx, tx)
		return nil
	}
	_, becomes, err := tx.ParamsChange()
	if err != nil {
		return err
	}
	if becomes.BlockReward != rules.Params.BlockReward && rules.Protocol < chain.Version3 {
		cli.Warn(s.cmd, becomes.Warning())
	}
	return warnOfLeavers(ctx, s, rules.Params.Staking.MinStake, becomes.Staking.MinStake)
}

// warnOfLeavers names the validators that a higher least stake would remove from the set.
func warnOfLeavers(ctx context.Context, s *session, now, becomes uint64) error {
	if becomes <= now {
		return nil
	}
	all, err := s.client.Validators(ctx, 0)
	if err != nil {
		return err
	}
	members := 0
	var leavers []string
	for _, v := range all.Validators {
		if !v.Member {
			continue
		}
		members++
		if uint64(v.Bonded) < becomes {
			leavers = append(leavers, cli.Short(v.Address))
		}
	}
	if len(leavers) > 0 {
		s.warn("minStake=%s would remove %d of %d validators from the set, which have less: %s. To keep them, have more bonded to them first",
			chain.FormatPOS(becomes), len(leavers), members, strings.Join(leavers, ", "))
	}
	return nil
}

// afterDecide shows whether the vote of an account was enough. The vote was sent: if the node does not answer now, that is only a warning.
func afterDecide(ctx context.Context, s *session, voter chain.Address) string {
	rules, err := s.client.Rules(ctx)
	if err != nil {
		s.warn("whether it is decided is not known: %v; see posnet query params", err)
		return ""
	}
	if d := voteOf(rules, voter); d != nil {
		return fmt.Sprintf("\nThis is a vote. %s of %s have voted so, and more than two thirds are needed. The others vote for the same with\n  posnet tx decide --vote %s --key-file FILE --wait\n",
			cli.POS(d.Stake), cli.POS(rules.TotalStake), d.Id.Short())
	}
	return "\nIt is decided.\n"
}

// voteForSame makes a transaction vote for what is voted on under an id.
func voteForSame(rules *api.Rules, id string, tx *chain.Tx) error {
	var found *api.Decision
	for i := range rules.Decisions {
		if d := &rules.Decisions[i]; strings.HasPrefix(d.Id.String(), strings.ToLower(id)) {
			if found != nil {
				return fmt.Errorf("--vote %s: several ids begin so: give more of it", id)
			}
			found = d
		}
	}
	switch {
	case found == nil:
		return fmt.Errorf("--vote %s: nothing with this id is voted on: 'posnet query params' lists what is", id)
	case found.Params != nil:
		tx.Payload = chain.ParamsPayload(&rules.Params, found.Params)
	case found.Barred != nil && found.Validator != nil:
		tx.To, tx.Payload = *found.Validator, chain.BarredPayload(*found.Barred)
	default:
		return fmt.Errorf("--vote %s: this node does not know what that would change, as it joined later: ask another with --node", id)
	}
	if got := chain.Sum(tx.To[:], tx.Payload); got != found.Id && found.Params != nil {
		return fmt.Errorf("--vote %s: the rules have changed since this was proposed, and it would change them back: propose it again", id)
	} else if got != found.Id {
		return fmt.Errorf("--vote %s: what the node reports does not have this id: ask another with --node", id)
	}
	return nil
}
