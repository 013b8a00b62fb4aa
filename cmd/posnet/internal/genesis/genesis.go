// Package genesis is 'posnet genesis', 'posnet init' and 'posnet invite': the file that a network begins with, the identities that go
// into it, and the invitation that passes it on.
package genesis

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/textfile"
)

// NewCommand returns posnet genesis with its subcommands.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "genesis",
		Short: "Make and read the file a network begins with",
		Example: `  posnet genesis create --validator n0=25 --account faucet.pem=1000
  posnet genesis show genesis.json`,
	}
	cmd.AddCommand(newGenesisCreate(), newGenesisShow(), newGenesisHash())
	return cmd
}

func newGenesisCreate() *cobra.Command {
	var (
		out, invitationFile  string
		begins               time.Time
		validators, accounts []string
	)
	g := &chain.Genesis{Params: chain.DefaultParams()}
	cmd := &cobra.Command{
		Use:   "create",
		Short: "Make a genesis from the identities of its validators",
		Long: `Make a genesis from the identities of its validators: the identity.json that 'posnet init' writes, the data directory
it is in, or that of a PoSNetwork. The keys' proofs of possession are checked. POS after the = are bonded to each validator in
the file, by the file's treasury or else by the validator itself; without them it is registered without stake.

To begin together, all owners run the same command with --time and --invitation, and compare the fingerprint.`,
		Example: `  posnet init --data-dir n0
  posnet init --data-dir n1
  posnet keys generate --out faucet.pem
  posnet genesis create --validator n0=25 --validator n1 --account faucet.pem=1000 --out genesis.json
  posnet genesis create --time 2026-01-05T09:00:00Z --invitation trade.yaml --validator n0=25 --account n0=5 --validator n1=25 --account n1=5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, in := cmd.Flags(), &invitation.Invitation{Genesis: g}
			if err := CheckParamFlags(f, &g.Params); err != nil {
				return err
			}
			if invitationFile != "" && !f.Changed("time") {
				return fmt.Errorf("--invitation needs --time, so that all owners compute the same genesis: agree on one, such as %s", time.Now().UTC().Format(time.DateOnly))
			}
			g.Time = uint64(cmp.Or(begins, time.Now()).UnixMilli())
			for _, v := range validators {
				if err := addValidator(in, v); err != nil {
					return fmt.Errorf("--validator %s: %w", v, err)
				}
			}
			for _, a := range accounts {
				if err := addAccount(cmd, g, a); err != nil {
					return fmt.Errorf("--account %s: %w", a, err)
				}
			}
			if !f.Changed("min-stake") {
				g.AdmitAll()
			}
			var err error
			if invitationFile != "" {
				err = writeInvitation(cmd, in, invitationFile)
			}
			if err == nil && (invitationFile == "" || f.Changed("out")) {
				err = Write(cmd.OutOrStdout(), g, out)
			}
			if err != nil {
				return err
			}
			if lacksFees(g) {
				cli.Warn(cmd, errNoFees.Error())
			}
			if begins.After(time.Now()) {
				cli.Warn(cmd, "--time is in the future, and nodes do not wait for it: until then, blocks carry that time instead of their own")
			}
			cli.Warn(cmd, g.Params.Warning())
			return nil
		},
	}
	f := cmd.Flags()
	f.StringVar(&g.ChainID, "chain-id", "posnet", "name of the chain, for display")
	cli.PathVar(f, &out, "out", "genesis.json", "`file` to make; an existing one is never overwritten")
	cli.PathVar(f, &invitationFile, "invitation", "", "make this invitation `file`, with the addresses that the identities announce; --out is then made only if it is given")
	f.TimeVar(&begins, "time", time.Time{}, []string{time.RFC3339, time.DateOnly}, "`time` of the genesis, such as 2026-01-05T09:00:00Z, or a day in UTC (default: now)")
	f.StringArrayVar(&validators, "validator", nil, "a validator as `DIR[=POS]`: its data directory or identity file, and its stake; repeat")
	f.StringArrayVar(&accounts, "account", nil, "an opening balance as `ACCOUNT=POS`: an address, key file or identity file, and how much; repeat")
	AddParamFlags(f, &g.Params)
	return cmd
}

var errNoFees = errors.New("no account has POS for fees, so no transaction would ever be possible: add --account")

func lacksFees(g *chain.Genesis) bool {
	pays := func(a chain.GenesisAccount) bool { return a.Balance >= g.Params.MinFee }
	return g.Params.MinFee > 0 && g.Params.BlockReward == 0 && !slices.ContainsFunc(g.Accounts, pays)
}

// writeInvitation writes the invitation of a new chain, named after its file. The same file may exist already: another owner has made it.
func writeInvitation(cmd *cobra.Command, in *invitation.Invitation, path string) error {
	in.Genesis.Sort()
	if _, err := ledger.FromGenesis(in.Genesis); err != nil || lacksFees(in.Genesis) {
		return cmp.Or(err, errNoFees)
	}
	slices.Sort(in.Peers)
	in.Name, _, _ = strings.Cut(strings.ReplaceAll(strings.ToLower(filepath.Base(path)), "_", "-"), ".")
	file, err := in.Marshal()
	if err != nil {
		return fmt.Errorf("--invitation %s: %w", path, err)
	}
	if there, _ := textfile.Read(path, invitation.MaxBytes); !bytes.Equal(there, textfile.Clean(file)) {
		if err := cli.WriteNew(path, file, 0o644); err != nil {
			return fmt.Errorf("write the invitation, which never replaces a different file: %w", err)
		}
	}
	if len(in.Peers) == 0 {
		cli.Warn(cmd, "no identity has an address for others: use 'posnet init --announce' or spec.peering, or add peers to the file")
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: fingerprint %s\n", path, in.Fingerprint())
	return err
}

// AddParamFlags adds flags for the chain parameters that a user may want to choose.
func AddParamFlags(f *pflag.FlagSet, p *chain.Params) {
	f.Uint64Var(&p.MinTxs, "min-txs", p.MinTxs, "transactions that make a block due")
	f.Uint64Var(&p.MaxTxs, "max-txs", p.MaxTxs, "most transactions in a block")
	f.Var((*cli.MillisFlag)(&p.MaxIdle), "max-idle", "a block is due this long after the last, empty if need be; 0: never")
	f.Var((*cli.AmountFlag)(&p.MinFee), "min-fee", "least fee of a transaction, in `POS`")
	f.Var((*cli.AmountFlag)(&p.BlockReward), "block-reward", "`POS` minted per block, for its forger and stakers")
	f.Uint64Var(&p.SetDelay, "set-delay", p.SetDelay, "`blocks` after which a change of stake counts")
	f.Var((*cli.MillisFlag)(&p.Staking.Unbonding), "unbonding", "stake that leaves can be punished for this long, and comes back after it, at the latest after twice as long")
	f.Var((*cli.AmountFlag)(&p.Staking.MinStake), "min-stake", "`POS` that a validator needs to be in the set")
	f.Var(&protocol{p: p}, "protocol", "`version` of the protocol the chain begins with; 1 for nodes that know no other")
}

// protocol is a flag with the version of the rules.
type protocol struct {
	p     *chain.Params
	first bool // version 1 was asked for
}

// CheckParamFlags refuses impossible rules, and names their flags.
func CheckParamFlags(f *pflag.FlagSet, p *chain.Params) error {
	v, _ := f.Lookup("protocol").Value.(*protocol) // of AddParamFlags
	for _, name := range []string{"unbonding", "min-stake"} {
		if v.first && f.Changed("protocol") && f.Changed(name) {
			return fmt.Errorf("--%s: protocol version 1 does not have this rule: leave it out, or leave out --protocol 1", name)
		}
	}
	err := p.CheckSettings()
	if err == nil {
		return nil
	}
	rule, wrong, _ := strings.Cut(err.Error(), " is ")
	if flag := capital.ReplaceAllStringFunc(rule, func(c string) string { return "-" + strings.ToLower(c) }); f.Lookup(flag) != nil {
		return errors.New("--" + flag + " " + wrong)
	}
	return err
}

// capital begins a word in the name of a rule: the flag of minTxs is --min-txs.
var capital = regexp.MustCompile("[A-Z]")

func (v *protocol) String() string { return strconv.FormatUint(v.p.Version(), 10) }
func (v *protocol) Type() string   { return "version" }
func (v *protocol) Set(s string) error {
	v.first = s == "1"
	switch first := chain.ParamsV1(); s {
	case "1":
		v.p.Staking, v.p.EvidenceMaxAge = first.Staking, first.EvidenceMaxAge
	case "2":
	default:
		return fmt.Errorf("there are the versions 1 and %d", chain.HeaderVersion)
	}
	return nil
}

// readIdentities reads an identity file, or that of a data directory.
func readIdentities(path string) ([]invitation.Identity, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, invitation.IdentityKey)
	}
	b, err := textfile.Read(path, invitation.MaxBytes)
	if err != nil {
		return nil, fmt.Errorf("read the identity (posnet init makes one): %w", err)
	}
	list, err := invitation.ParseIdentities(b)
	if err != nil {
		return nil, fmt.Errorf("%s %w", path, err)
	}
	return list, nil
}

// cutAmount reads PATH=POS. Without the = the amount is 0, and given is false.
func cutAmount(arg string) (path string, units uint64, given bool, err error) {
	path, amount, given := strings.Cut(arg, "=")
	if path, err = cli.ExpandHome(path); err == nil && given {
		units, err = chain.ParsePOS(amount)
	}
	return path, units, given, err
}

// addValidator adds all validators of a file to the genesis, and their addresses to the peers.
func addValidator(in *invitation.Invitation, arg string) error {
	path, units, staked, err := cutAmount(arg)
	if err != nil {
		return err
	}
	list, err := readIdentities(path)
	for _, id := range list {
		g := in.Genesis
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Address, Keys: id.Keys})
		if staked {
			g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: id.Staker(), Validator: id.Address, Amount: units})
		}
		if id.Announce != "" {
			peer, bad := invitation.PeerAddress(id.Announce, gossip.IDOf(id.Keys.Peer).String())
			in.Peers, err = append(in.Peers, peer), cmp.Or(err, bad)
		}
	}
	return err
}

// addAccount funds an address, the account of a key file, or each staker of an identity file.
func addAccount(cmd *cobra.Command, g *chain.Genesis, arg string) error {
	who, units, given, err := cutAmount(arg)
	if err != nil || !given {
		return cmp.Or(err, errors.New("write it as ACCOUNT=POS"))
	}
	addr, err := keyfile.ReadAddress(cmd, who)
	list := []invitation.Identity{{Treasury: addr}}
	if _, missing := os.Stat(who); err != nil && missing == nil && filepath.Ext(who) != ".pem" {
		list, err = readIdentities(who)
	}
	for i, id := range list {
		if !slices.ContainsFunc(list[:i], func(other invitation.Identity) bool { return other.Staker() == id.Staker() }) {
			g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: id.Staker(), Balance: units})
		}
	}
	return err
}

// Write sorts the lists of a genesis as it must have them, checks it and writes it to a new file.
func Write(w io.Writer, g *chain.Genesis, out string) error {
	g.Sort()
	if _, err := ledger.FromGenesis(g); err != nil {
		return err
	}
	file, err := g.MarshalFile()
	if err != nil {
		return err
	}
	err = cli.WriteNew(out, chain.QuoteAmounts(file, chain.Inexact), 0o644)
	if errors.Is(err, fs.ErrExist) {
		err = fmt.Errorf("%w; it is never overwritten: choose another --out or move the file away", err)
	}
	if err != nil {
		return fmt.Errorf("write the genesis: %w", err)
	}
	_, err = fmt.Fprintf(w, "%s: genesis %s\n", out, g.Hash())
	return err
}

// Read reads the genesis of an existing chain, as its nodes read it: from its file, or from an invitation.
func Read(path string) (*chain.Genesis, error) {
	g, _, _, err := invitation.ReadGenesis(path)
	return g, err
}

// readStrictly also refuses missing and repeated keys: before its chain starts, a genesis can still be corrected.
func readStrictly(path string) (*chain.Genesis, *invitation.Invitation, error) {
	g, doubts, in, err := invitation.ReadGenesis(path)
	if doubts != nil {
		err = fmt.Errorf("%s: %s; write each key once. (Nodes take a missing one for 0, and of a repeated one the last: a chain that runs by this file has these values)",
			path, strings.Join(doubts, "; "))
	}
	return g, in, err
}

func newGenesisHash() *cobra.Command {
	return &cobra.Command{
		Use: "hash FILE", Short: "Show the hash that identifies the chain", Args: cobra.ExactArgs(1),
		Example: "  posnet genesis hash genesis.json",
		RunE: func(cmd *cobra.Command, args []string) error {
			g, _, err := readStrictly(args[0])
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), g.Hash())
			return err
		},
	}
}

func newGenesisShow() *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use: "show FILE", Short: "Show opening balances, stake and rules, and the fingerprint of an invitation", Args: cobra.ExactArgs(1),
		Example: "  posnet genesis show genesis.json\n  posnet genesis show trade.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			g, in, err := readStrictly(args[0])
			if err != nil {
				return err
			}
			if in != nil {
				shown := shownInvitation{in.Name, in.Fingerprint(), in.Trusted, append([]string{}, in.Peers...), g.Hash(), g}
				return cli.Render(cmd.OutOrStdout(), output, shown, showInvitation)
			}
			return cli.Render(cmd.OutOrStdout(), output, g, showGenesis)
		},
	}
	cli.AddOutputFlag(cmd, &output)
	return cmd
}

type shownInvitation struct {
	Name        string            `json:"name"`
	Fingerprint string            `json:"fingerprint"`
	Trusted     *invitation.Block `json:"trustedBlock,omitempty"`
	Peers       []string          `json:"peers"`
	GenesisHash chain.Hash        `json:"genesisHash"`
	Genesis     *chain.Genesis    `json:"genesis"`
}

func showInvitation(w io.Writer, in shownInvitation) {
	cli.Row(w, "invitation", in.Name)
	cli.Row(w, "fingerprint", in.Fingerprint)
	if in.Trusted != nil {
		cli.Row(w, "trusted block", fmt.Sprintf("%s; what follows is the genesis, and may have changed since", in.Trusted))
	}
	for _, peer := range in.Peers {
		cli.Row(w, "peer", peer)
	}
	showGenesis(w, in.Genesis)
}

func showGenesis(w io.Writer, g *chain.Genesis) {
	p := g.Params
	cli.Row(w, "chain", g.ChainID)
	cli.Row(w, "hash", g.Hash())
	cli.Row(w, "begins", time.UnixMilli(int64(g.Time)).UTC().Format(time.RFC3339))
	due := "never empty"
	if p.MaxIdle > 0 {
		due = "or after " + chain.FormatMillis(p.MaxIdle)
	}
	cli.Row(w, "a block is due", fmt.Sprintf("with %s, %s", cli.Plural(int(p.MinTxs), "transaction"), due))
	cli.Row(w, "a block holds", fmt.Sprintf("at most %s, %s", cli.Plural(int(p.MaxTxs), "transaction"), cli.Plural(int(p.MaxBytes), "byte")))
	cli.Row(w, "least fee", chain.FormatPOS(p.MinFee)+" POS")
	cli.Row(w, "block reward", chain.FormatPOS(p.BlockReward)+" POS")
	cli.Row(w, "stake counts after", cli.Plural(int(p.SetDelay), "block"))
	cli.Row(w, "protocol version", p.Version())
	for _, s := range p.Settings() {
		if slices.Contains([]string{"minStake", "commission", "absentLimit", "closed", "unbonding", "authority"}, s.Name) {
			cli.Row(w, s.Name, s.Value)
		}
	}
	fmt.Fprintln(w)
	stake, stakers := map[chain.Address]uint64{}, map[chain.Address][]string{}
	for _, b := range g.Bonds {
		stake[b.Validator] += b.Amount
		stakers[b.Validator] = append(stakers[b.Validator], cli.Short(b.Staker))
	}
	cli.Row(w, "VALIDATOR", "STAKE", "STAKED BY")
	for _, v := range g.Validators {
		cli.Row(w, v.Address, chain.FormatPOS(stake[v.Address])+" POS", strings.Join(stakers[v.Address], " "))
	}
	fmt.Fprintln(w)
	cli.Row(w, "ACCOUNT", "BALANCE")
	for _, a := range g.Accounts {
		cli.Row(w, a.Address, chain.FormatPOS(a.Balance)+" POS")
	}
}
