package genesis

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// readStrictly also refuses a file with doubts: before its chain starts, a genesis can still be corrected.
func readStrictly(path string) (*chain.Genesis, *invitation.Invitation, error) {
	g, doubts, in, err := invitation.ReadGenesis(path)
	if doubts != nil {
		return nil, nil, doubtful(path, g, doubts)
	}
	return g, in, err
}

func doubtful(path string, g *chain.Genesis, doubts []string) error {
	return fmt.Errorf("%s: %s. Correct that before the chain starts, and write each key once. "+
		"(Nodes take a missing one for 0, and of a repeated one the last. "+
		"If a chain already runs by this file, leave it as it is: its hash is %s)", path, strings.Join(doubts, "; "), g.Hash())
}

func newGenesisHash() *cobra.Command {
	return &cobra.Command{
		Use: "hash FILE", Short: "Show the hash that identifies the chain", Args: cobra.ExactArgs(1),
		Example: "  posnet genesis hash genesis.json",
		RunE: func(cmd *cobra.Command, args []string) error {
			g, doubts, _, err := invitation.ReadGenesis(args[0])
			switch {
			case err != nil:
				return err
			case slices.ContainsFunc(doubts, textfile.IsAboutKey):
				return doubtful(args[0], g, doubts)
			case doubts != nil: // scripts need the hash of a chain that runs with a doubtful value
				cli.Warn(cmd, doubtful(args[0], g, doubts).Error())
			}

			_, err = fmt.Fprintln(cmd.OutOrStdout(), g.Hash())
			return err
		},
	}
}

func newGenesisShow() *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:     "show FILE",
		Short:   "Show opening balances, stake and rules, and the fingerprint of an invitation",
		Args:    cobra.ExactArgs(1),
		Example: "  posnet genesis show genesis.json\n  posnet genesis show trade.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			g, in, err := readStrictly(args[0])
			if err != nil {
				return err
			}
			if in != nil {
				if err := g.CheckTime(); err != nil {
					cli.Warn(cmd, "unless this chain already runs: "+err.Error())
				}
				shown := shownInvitation{
					Name: in.Name, Fingerprint: in.Fingerprint(), Private: in.Private, Trusted: in.Trusted,
					Peers: append([]string{}, in.Peers...), GenesisHash: g.Hash(), Genesis: g,
					Recovery: in.Recoveries.Fingerprint(), Protocol: cmp.Or(in.TrustedProtocol, g.Protocol),
				}
				return cli.Render(cmd.OutOrStdout(), output, shown, showInvitation)
			}
			return cli.Render(cmd.OutOrStdout(), output, g, func(w io.Writer, g *chain.Genesis) {
				showPrivacy(w, g.Private)
				showProtocol(w, g.Protocol, g)
				showGenesis(w, g)
			})
		},
	}
	cli.AddOutputFlag(cmd, &output)
	return cmd
}

type shownInvitation struct {
	Name        string            `json:"name"`
	Fingerprint string            `json:"fingerprint"`
	Private     bool              `json:"private,omitempty"`
	Trusted     *invitation.Block `json:"trustedBlock,omitempty"`
	Protocol    uint64            `json:"protocol,omitempty"` // its version, if the file states it
	Recovery    chain.Hash        `json:"recovery,omitzero"`  // its fingerprint
	Peers       []string          `json:"peers"`
	GenesisHash chain.Hash        `json:"genesisHash"`
	Genesis     *chain.Genesis    `json:"genesis"`
}

func showInvitation(w io.Writer, in shownInvitation) {
	if in.Name != "" && !invitation.IsName(in.Name) {
		in.Name = "(its name is not valid)" // spaces could wrap it into a line with another fingerprint
	}
	cli.Row(w, "invitation", in.Name)
	cli.Row(w, "fingerprint", in.Fingerprint)
	showPrivacy(w, in.Private)
	if !in.Recovery.IsZero() {
		cli.Row(w, "recovery", in.Recovery)
	}
	showProtocol(w, in.Protocol, in.Genesis)
	if in.Trusted != nil {
		cli.Row(w, "trusted block", fmt.Sprintf("%s; what follows is the genesis, and may have changed since", in.Trusted))
	}
	for _, peer := range in.Peers {
		cli.Row(w, "peer", peer)
	}
	showGenesis(w, in.Genesis)
}

func showPrivacy(w io.Writer, private bool) {
	if private {
		cli.Row(w, "private", "yes: an owner must list the nodes that join as guests")
		return
	}
	cli.Row(w, "private", "no, unless its nodes run with --private-chain or spec.private")
}

// showProtocol shows the version that a file states. If that is 0, the genesis tells only the lowest possible one.
func showProtocol(w io.Writer, stated uint64, g *chain.Genesis) {
	if stated != 0 {
		cli.Row(w, "protocol version", stated)
		return
	}
	cli.Row(w, "protocol version", fmt.Sprintf("%d, unless the validators have upgraded it: 'posnet query params' asks a node",
		g.Params.Version()))
}

func showGenesis(w io.Writer, g *chain.Genesis) {
	cli.Row(w, "chain", g.ChainID)
	cli.Row(w, "hash", g.Hash())
	cli.Row(w, "begins", time.UnixMilli(int64(g.Time)).UTC().Format(time.RFC3339))
	showRules(w, &g.Params)

	fmt.Fprintln(w)
	showValidators(w, g)

	fmt.Fprintln(w)
	cli.Row(w, "ACCOUNT", "BALANCE")
	for _, a := range g.Accounts {
		cli.Row(w, a.Address, chain.FormatPOS(a.Balance)+" POS")
	}
}

// shownSettings are the parameters that are shown under their own names.
var shownSettings = []string{"minStake", "commission", "absentLimit", "closed", "unbonding", "authority"}

func showRules(w io.Writer, p *chain.Params) {
	due := "never empty"
	if p.MaxIdle > 0 {
		due = "or after " + chain.FormatMillis(p.MaxIdle)
	}
	cli.Row(w, "a block is due", fmt.Sprintf("with %s, %s", cli.Plural(int(p.MinTxs), "transaction"), due))
	cli.Row(w, "a block holds",
		fmt.Sprintf("at most %s, %s", cli.Plural(int(p.MaxTxs), "transaction"), cli.Plural(int(p.MaxBytes), "byte")))
	cli.Row(w, "least fee", chain.FormatPOS(p.MinFee)+" POS")
	cli.Row(w, "block reward", chain.FormatPOS(p.BlockReward)+" POS")
	cli.Row(w, "stake counts after", cli.Plural(int(p.SetDelay), "block"))

	for _, s := range p.Settings() {
		if slices.Contains(shownSettings, s.Name) {
			cli.Row(w, s.Name, s.Value)
		}
	}
}

func showValidators(w io.Writer, g *chain.Genesis) {
	stake := map[chain.Address]uint64{}
	stakers := map[chain.Address][]string{}
	for _, b := range g.Bonds {
		stake[b.Validator] += b.Amount
		stakers[b.Validator] = append(stakers[b.Validator], cli.Short(b.Staker))
	}

	cli.Row(w, "VALIDATOR", "STAKE", "STAKED BY")
	for _, v := range g.Validators {
		cli.Row(w, v.Address, chain.FormatPOS(stake[v.Address])+" POS", strings.Join(stakers[v.Address], " "))
	}
}
