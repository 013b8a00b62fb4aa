package query

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func queryStake(r *cli.Remote) *cobra.Command {
	return &cobra.Command{
		Use:   "stake ADDRESS|KEYFILE",
		Short: "The bonded and unbonding stake of an account",
		Long: `What an account has bonded to each validator, what that has earned, and what is on its way back to the balance. The time of its
return is an estimate, as the chain also waits for a number of blocks: it assumes that they continue at their recent pace. If the
account is a validator itself, the answer shows whether it is in the validator set, and if not, why and what to do.`,
		Example: "  posnet query stake alice.pem",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			addr, err := keyfile.ReadAddress(cmd, args[0])
			if err != nil {
				return err
			}
			return cli.Ask(r, cmd, func(ctx context.Context, c *client.Client) (*api.StakeOfAccount, error) { return c.StakeOf(ctx, addr) }, showStake)
		},
	}
}

func showStake(w io.Writer, s *api.StakeOfAccount) {
	cli.Row(w, "address", s.Address)
	cli.Row(w, "bonded", cli.POS(s.Total.Bonded))
	cli.Row(w, "earned", cli.POS(s.Total.Earned))
	cli.Row(w, "coming back", cli.POS(s.Total.Leaving))
	cli.Row(w, "at height", s.Height)
	if v := s.Own; v != nil {
		where := "not in the set"
		if v.Member {
			where = fmt.Sprintf("in the set with %s, %s %% of the stake", cli.POS(v.Stake), v.Share)
		}
		if v.Note != "" {
			where += ": " + v.Note
		}
		cli.Row(w, "validator", where)
	}
	if len(s.Validators) > 0 {
		cli.Row(w)
		cli.Row(w, "VALIDATOR", "BONDED", "EARNED", "COMING BACK")
		for _, b := range s.Validators {
			cli.Row(w, b.Validator, cli.POS(b.Bonded), cli.POS(b.Earned), cli.POS(b.Leaving))
		}
		for _, b := range s.Validators {
			if b.Note != "" && b.Bonded > 0 {
				cli.Row(w)
				cli.Row(w, b.Validator.String()+": "+b.Note)
			}
		}
	}
	if len(s.Leaving) > 0 {
		cli.Row(w)
		cli.Row(w, "COMES BACK ABOUT", "WHICH IS", "AFTER AT LEAST", "AMOUNT", "FROM")
		for _, l := range s.Leaving {
			amount := cli.POS(l.Amount)
			if l.Burnt > 0 {
				amount += fmt.Sprintf(" (%s were burnt: the validator contradicted itself)", cli.POS(l.Burnt))
			}
			cli.Row(w, cli.Time(l.Until.Time), in(time.Until(l.Until.Time)), cli.Plural(int(l.Blocks), "block"), amount, cli.Short(l.Validator))
		}
	}
	if s.More {
		fmt.Fprintln(w, "\nMore is coming back than is counted here.")
	}
}

// in is a remaining time.
func in(d time.Duration) string {
	if d <= 0 {
		return "now"
	}
	return chain.FormatWait(d)
}

func queryParams(r *cli.Remote) *cobra.Command {
	cmd := ask(r, "params", "The current parameters of the chain, and open votes", "", (*client.Client).Rules, showRules)
	cmd.Long = `The parameters of the chain as they are now: those of its genesis, changed by decisions. Below is what validators have voted for that has
not enough votes yet. 'posnet tx decide' changes the parameters, and votes.`
	return cmd
}

func showRules(w io.Writer, r *api.Rules) {
	cli.Row(w, "protocol", r.Protocol)
	if r.Supply != nil {
		cli.Row(w, "total supply", cli.POS(*r.Supply))
	}
	cli.Row(w)
	cli.Row(w, "PARAMETER", "VALUE", "MEANING")
	for _, s := range r.Params.Settings() {
		if s.Name == "authority" { // apart, since its value is much longer than the others
			cli.Row(w)
		}
		cli.Row(w, s.Name, s.Value, s.Meaning)
	}
	for i := range r.Decisions {
		d := &r.Decisions[i]
		cli.Row(w)
		cli.Row(w, "voted on", d.Id)
		for _, text := range decisionTexts(d, &r.Params) {
			cli.Row(w, "", text)
		}
		enough := "it takes more than two thirds"
		if d.Enough {
			enough = "that is enough: the next vote for it decides, even a repeated one"
		}
		cli.Row(w, "votes", fmt.Sprintf("%s of %s; %s", cli.POS(d.Stake), cli.POS(r.TotalStake), enough))
		for _, v := range d.Votes {
			cli.Row(w, "", fmt.Sprintf("%s with %s, until %s", cli.Short(v.Voter), cli.POS(v.Stake), chain.FormatUntil(v.ValidUntil)))
		}
	}
}

// decisionTexts describe what a decision would change.
func decisionTexts(d *api.Decision, now *chain.Params) (texts []string) {
	switch {
	case d.Validator != nil:
		return []string{admission(d.Barred != nil && *d.Barred, *d.Validator)}
	case d.Params == nil:
		return []string{"this node does not know what it would change, as it joined later: ask another with --node"}
	}
	for _, c := range now.Changes(d.Params) {
		texts = append(texts, c.String())
	}
	if len(texts) == 0 {
		return []string{"nothing: the parameters are so already"}
	}
	return texts
}

// admission describes a decision about a validator.
func admission(barred bool, v chain.Address) string {
	if barred {
		return "keep " + v.String() + " out of the validator set"
	}
	return "let " + v.String() + " into the validator set"
}

// showPayload shows what a transaction changes besides balances.
func showPayload(w io.Writer, t *api.Tx) {
	switch {
	case t.Target != nil && !isCancellation(t):
		cli.Row(w, "stake with it", cli.POS(*t.Target)+" from then on")
	case t.Issue != nil:
		showTerms(w, t.Issue)
	case t.Keys != nil:
		showKeys(w, t.Keys)
	case t.Barred != nil:
		cli.Row(w, "decides", "to "+admission(*t.Barred, t.To))
	case t.Params != nil:
		cli.Row(w, "decides", "that the parameters are")
		for _, s := range t.Params.Settings() {
			cli.Row(w, "", s.Name+" "+s.Value)
		}
	}
}
