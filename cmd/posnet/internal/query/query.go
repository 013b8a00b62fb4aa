// Package query is 'posnet query': it asks a node, and checks what can be checked.
package query

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// NewCommand returns posnet query with its subcommands, and more about payments from other packages.
func NewCommand(more ...func(*cli.Remote) *cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "query",
		Aliases: []string{"q"},
		Short:   "Show balances, statements, payments and the chain",
		Example: `  posnet query balances alice.pem
  posnet query statement alice.pem --asset EURB.812.3 --month 2026-03 -o csv
  posnet query status --node http://127.0.0.1:8051 -o json`,
	}
	r := cli.AddRemoteFlags(cmd).AddAnswerFlags(cmd)
	cmd.PersistentFlags().Lookup("output").Usage = "table or json; for a statement also csv or xlsx"

	ofAccounts := []*cobra.Command{queryBalances(r), queryStatement(r), queryHistory(r), queryAccount(r), queryStake(r)}
	for _, c := range ofAccounts {
		cli.AddAddressBookFlag(c.Flags())
		c.ValidArgsFunction = keyfile.CompleteFirstAccount
	}
	var ofPayments []*cobra.Command
	for _, newCommand := range more {
		ofPayments = append(ofPayments, newCommand(r))
	}

	cli.AddGroup(cmd, "Accounts", ofAccounts...)
	cli.AddGroup(cmd, "Payments and assets", append(ofPayments, queryTx(r), queryPool(r), queryAsset(r))...)
	cli.AddGroup(cmd, "The chain",
		queryStatus(r), queryBlocks(r), queryBlock(r), queryDraw(r), queryValidators(r), queryParams(r))
	cli.AddGroup(cmd, "One node",
		ask(r, "node", "The identity and state of a node", " --node http://127.0.0.1:8051", (*client.Client).Node, showNode),
		queryPeers(r))
	return cmd
}

// ask returns a command without arguments that shows one answer.
func ask[T any](r *cli.Remote, name, short, flags string, request func(*client.Client, context.Context) (T, error), show func(io.Writer, T)) *cobra.Command {
	return &cobra.Command{
		Use: name, Short: short, Args: cobra.NoArgs,
		Example: "  posnet query " + name + flags,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Ask(r, cmd, func(ctx context.Context, c *client.Client) (T, error) { return request(c, ctx) }, show)
		},
	}
}

func queryStatus(r *cli.Remote) *cobra.Command {
	var removed []api.Validator
	request := func(c *client.Client, ctx context.Context) (*api.Status, error) {
		s, err := c.Status(ctx)
		if err == nil && r.Output != "json" {
			removed = findRemoved(ctx, c)
		}
		return s, err
	}
	return ask(r, "status", "The status of the chain", "", request, func(w io.Writer, s *api.Status) {
		showStatus(w, s, removed...)
		showStepAfterRestore(w, s, r.Nodes)
	})
}

func showStatus(w io.Writer, s *api.Status, removed ...api.Validator) {
	cli.Row(w, "chain", s.ChainID)
	cli.Row(w, "genesis", s.GenesisHash)
	cli.Row(w, "height", s.Height)
	if s.Height > 0 {
		cli.Row(w, "last block", s.BlockHash.Short()+", "+describeBlockAge(time.Since(s.BlockTime.Time)))
	}
	state := fmt.Sprintf("deciding height %d, round %d, %s", s.Height+1, s.Round, s.Step)
	if s.Idle {
		state = "idle: waiting for transactions"
	}
	if s.Idle && hasWarning(s, api.ReasonListening) {
		state = "waiting for validators that it has not heard from since it started"
	}
	if s.SkipsBlocks() {
		state = fmt.Sprintf("producing the empty blocks of a recovery, %s left", cli.Thousands(s.Recovery.EmptyBlocksLeft))
	}
	if hasWarning(s, api.WarningChainHalted) {
		state = "halted, " + state
	}
	if hasWarning(s, api.WarningNotAdmitted) {
		state = "not admitted: this node does not see the current chain"
	}
	if hasWarning(s, api.WarningRestored) {
		state = "restored: the chain's validators are missing, and without them it needs a recovery"
	}
	if s.Recovery != nil && s.Recovery.Pending {
		state = "recovering"
	}
	if s.CatchingUp {
		state = fmt.Sprintf("catching up to height %d", s.SyncTarget)
	}
	cli.Row(w, "state", state)
	showAdopted(w, s.Recovery)
	showLosses(w, s.Losses)
	cli.Row(w, "validators", s.Validators)
	showRemoved(w, s, removed)
	cli.Row(w, "stake online", fmt.Sprintf("%s of %s", cli.POS(s.OnlineStake), cli.POS(s.TotalStake)))
	if s.TrailingStake > 0 {
		cli.Row(w, "stake behind", cli.POS(s.TrailingStake)+", which cannot vote before it has caught up")
	}
	showOffline(w, s)
	cli.Row(w, "fault tolerant", yes(s.FaultTolerant))
	cli.Row(w, "peers", s.Peers)
	showPrivacy(w, s.Privacy)
	cli.Row(w, "pending", cli.Plural(s.Mempool.Transactions, "transaction"))
	cli.Row(w, "node version", cmp.Or(s.Version, "unknown"))
	showWarnings(w, s.Warnings)
}

// describeBlockAge says how old the last block is. Block times never decrease, so they stay ahead after a clock jump.
func describeBlockAge(age time.Duration) string {
	const usualSkew = time.Second // between the clocks of two healthy machines
	if age < -usualSkew {
		return fmt.Sprintf("%s in the future: the chain's time is ahead of this machine's clock", -age.Round(time.Second))
	}
	return fmt.Sprintf("%s ago", max(age, 0).Round(time.Millisecond))
}

func hasWarning(s *api.Status, reason string) bool {
	return slices.ContainsFunc(s.Warnings, func(w api.Warning) bool { return w.Reason == reason })
}

func showWarnings(w io.Writer, all api.Warnings) {
	for _, x := range all {
		cli.Row(w, "warning", x.Reason+": "+x.Message)
	}
}

func showNode(w io.Writer, n *api.Node) {
	cli.Row(w, "version", n.Version)
	state := n.State
	if n.Reason != "" {
		state += ": " + n.Reason
	}
	if n.Message != "" {
		state += " (" + n.Message + ")"
	}
	cli.Row(w, "state", state)
	cli.Row(w, "chain", n.ChainID)
	cli.Row(w, "genesis", n.GenesisHash)
	cli.Row(w, "height", n.Height)
	cli.Row(w, "protocol", protocolText(n.Protocol, n.Height))
	showAdopted(w, n.Recovery)
	if n.RefusedRecovery != nil {
		cli.Row(w, "not adopted", n.RefusedRecovery.Message)
	}
	cli.Row(w, "blocks from", n.FirstHeight)
	cli.Row(w, "address", n.Address)
	cli.Row(w, "validator", yes(n.Validator))
	cli.Row(w, "stake", cli.POS(n.Stake))
	cli.Row(w, "consensus key", n.ConsensusKey)
	cli.Row(w, "vrf key", n.VrfKey)
	cli.Row(w, "peer id", n.PeerID)
	cli.Row(w, "peer port", n.P2pPort)
	if n.Announced != "" {
		cli.Row(w, "announced", n.Announced)
	}
	if n.Owner != "" {
		cli.Row(w, "owner", n.Owner)
	}
	if n.Private {
		cli.Row(w, "private", "yes")
	}
	showWarnings(w, slices.DeleteFunc(n.Warnings, func(w api.Warning) bool {
		return w.Reason == api.WarningStopped || strings.Contains(n.Message, w.Message)
	})) // those that the message already has
}

// protocolText is the protocol version of the chain, and the newer versions that a node at a height supports and votes for.
func protocolText(p *api.Protocol, height uint64) string {
	if p == nil {
		return "1"
	}
	text := "none yet"
	if p.Version > 0 {
		text = strconv.FormatUint(p.Version, 10)
	}
	if p.Known > p.Version {
		text += fmt.Sprintf("; the node supports version %d", p.Known)
	}
	if p.Upgrade > 0 {
		text += fmt.Sprintf(", and votes for the next one from block %d on", p.Upgrade)
	}
	if p.Upgrade > 0 && p.Upgrade <= height {
		text += fmt.Sprintf(". That block has passed, so it votes against version %d: "+
			"give a quorum of the nodes this setting, or remove it", p.Version)
	}
	return text
}

func queryBlocks(r *cli.Remote) *cobra.Command {
	var limit int
	cmd := ask(r, "blocks", "The newest blocks", " --limit 50",
		func(c *client.Client, ctx context.Context) ([]api.BlockSummary, error) {
			return cli.LastBlocks(ctx, c, limit)
		}, cli.ShowBlocks)
	cmd.Annotations = map[string]string{cli.TimeoutPerRequest: "yes"}
	cmd.Flags().IntVar(&limit, "limit", 10, "how many at most")
	return cmd
}

func queryBlock(r *cli.Remote) *cobra.Command {
	return &cobra.Command{
		Use: "block [HEIGHT|HASH|latest]", Short: "One block with its transactions", Args: cobra.MaximumNArgs(1),
		Example: "  posnet query block 3\n  posnet query block latest",
		RunE: func(cmd *cobra.Command, args []string) error {
			id := "latest"
			if len(args) > 0 {
				id = args[0]
			}
			request := func(ctx context.Context, c *client.Client) (*api.Block, error) { return c.Block(ctx, id) }
			return askWithUnits(r, cmd, request, func(b *api.Block) []api.Tx { return b.Txs }, units.showBlock)
		},
	}
}

func (u units) showBlock(w io.Writer, b *api.Block) {
	cli.Row(w, "height", b.Height)
	cli.Row(w, "hash", b.Hash)
	cli.Row(w, "forger", b.Forger)
	cli.Row(w, "round", b.Round)
	cli.Row(w, "time", b.Time)
	cli.Row(w, "final", fmt.Sprintf("by %s in round %d, after %s", cli.Plural(len(b.Certificate.Signatures), "precommit"), b.Certificate.Round, cli.Finality(b.FinalityMs)))
	cli.Row(w, "size", cli.Plural(b.Size, "byte"))
	cli.Row(w, "parent", b.Header.Parent)
	cli.Row(w, "state root", b.Header.State)
	showRecord(w, b.Recovery)
	cli.Row(w, "transactions", b.TxCount)
	u.showTxs(w, b.Txs)
}

func queryPool(r *cli.Remote) *cobra.Command {
	return &cobra.Command{
		Use: "pool", Short: "The pending transactions", Args: cobra.NoArgs,
		Example: "  posnet query pool",
		RunE: func(cmd *cobra.Command, _ []string) error {
			request := func(ctx context.Context, c *client.Client) (*api.PoolPage, error) { return c.Pool(ctx, "", 100) }
			return askWithUnits(r, cmd, request, func(p *api.PoolPage) []api.Tx { return p.Transactions }, units.showPool)
		},
	}
}

func (u units) showPool(w io.Writer, p *api.PoolPage) {
	cli.Row(w, cli.Plural(p.Total, "transaction")+" waiting, "+cli.Plural(p.Bytes, "byte"))
	u.showTxs(w, p.Transactions)
}

func yes(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
