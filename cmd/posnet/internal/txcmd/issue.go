package txcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

func issueCommand(s *txFlags) *cobra.Command {
	var decimals uint64
	var limit, control string
	cmd := &cobra.Command{
		Use:   "issue NAME",
		Short: "Create an asset of your own",
		Long: `Create an asset, with your account as its issuer. NAME has 1 to 12 letters and digits, and is not unique. The asset's
ID, such as EURB.812.3, is known when the transaction is final, and the command prints it if it waits. --memo describes the asset.

What the issuer pays with 'posnet tx transfer --asset' is minted, and what it receives is burnt. Nothing about an asset
can be changed later. A thief of the issuer's key can mint up to --limit, so set one, and give the account several keys
with 'posnet tx keys'.`,
		Example: `  posnet tx issue EURB --decimals 2 --limit 5000000 --control freeze --memo "Euros held at the bank" --key-file bank.pem --wait
  posnet tx issue BOLT --decimals 0 --limit 10000 --key-file mill.pem --wait`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			issue, err := parseIssue(args[0], decimals, limit, control)
			if err != nil {
				return err
			}
			signer, err := s.signer(cmd)
			if err != nil {
				return err
			}
			return s.send(cmd, request{signer: signer, tx: chain.Tx{Kind: chain.TxIssue, Payload: chain.IssuePayload(issue)}})
		},
	}

	f := cmd.Flags()
	f.Uint64Var(&decimals, "decimals", 2, "how many `digits` amounts have after the point, at most 12")
	f.StringVar(&limit, "limit", "", "the largest `amount` that can be outstanding (default: 2^60 base units)")
	f.StringVar(&control, "control", chain.ControlNone.String(),
		"what the issuer can do to holdings: none, freeze (freeze and take them), or allowlist (they also start frozen)")
	controls := []cobra.Completion{chain.ControlNone.String(), chain.ControlFreeze.String(), chain.ControlAllowlist.String()}
	_ = cmd.RegisterFlagCompletionFunc("control", cobra.FixedCompletions(controls, cobra.ShellCompDirectiveNoFileComp))
	flagvalue.RefuseEmpty(f.Lookup("limit"), "allow the largest amount")
	return cmd
}

func parseIssue(name string, decimals uint64, limit, control string) (chain.Issue, error) {
	issue := chain.Issue{Name: name, Decimals: decimals, Limit: chain.MaxSupply}
	if err := issue.Control.UnmarshalText([]byte(control)); err != nil {
		return issue, fmt.Errorf("--control: %w", err)
	}
	if err := issue.Check(); err != nil || limit == "" {
		return issue, err
	}

	var err error
	if issue.Limit, err = chain.ParseAmount(limit, decimals); err != nil {
		return issue, fmt.Errorf("--limit: %w", err)
	}
	return issue, issue.Check()
}
