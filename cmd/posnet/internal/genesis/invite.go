package genesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/invitation"
)

// NewInviteCommand returns posnet invite.
func NewInviteCommand() *cobra.Command { return newInviteCommand(net.DefaultResolver.LookupNetIP) }

func newInviteCommand(lookup lookupFunc) *cobra.Command {
	in := &invitation.Invitation{}
	cmd := &cobra.Command{
		Use:   "invite",
		Short: "Create an invitation for another owner to join this chain",
		Long: `Write an invitation to the standard output: a ConfigMap with the genesis, the newest block and the addresses that the node
and its peers announce. 'posnet node --invitation' and spec.join of a PoSNetwork take it. It holds no secret and admits
no validator: stake does. The other owner compares the fingerprint of 'posnet genesis show' with yours, for example by phone.

The invitation of a private node makes the newcomer's nodes private. They receive the chain once you list them as guests.
The invitation of a recovered chain includes its recovery records, which only a node without blocks adopts.`,
		Example: "  posnet invite --name trade > trade.yaml\n  kubectl exec trade-0 -- posnet invite > trade.yaml",
		Args:    cobra.NoArgs,
	}
	remote := cli.AddRemoteFlags(cmd)
	cmd.Flag("output").Hidden = true // there is one format
	cmd.Flags().StringVar(&in.Name, "name", "", "`name` of the ConfigMap (default: the chain ID up to its first dot)")
	cmd.Flags().StringSliceVar(&in.Peers, "peer", nil, "one more `peer`, as /dns/HOST/tcp/PORT/p2p/ID or as HOST:PORT of a node's API; repeat")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flag("output").Changed {
			return errors.New("--output: an invitation is always YAML; 'posnet genesis show FILE -o json' shows it as JSON")
		}
		c, ctx, done, err := remote.Connect(cmd)
		if err != nil {
			return err
		}
		defer done()
		if err := invite(ctx, cmd, c, in); err != nil {
			return err
		}
		file, err := in.Marshal()
		if err != nil {
			return err
		}
		if _, err := cmd.OutOrStdout().Write(file); err != nil {
			return err
		}
		fmt.Fprintln(cmd.ErrOrStderr(), fingerprintLine(in))
		if in.Recoveries != nil {
			fmt.Fprintln(cmd.ErrOrStderr(), "it includes the recovery", in.Recoveries.Fingerprint(),
				"and needs a release that knows recoveries")
		}
		if in.Private {
			fmt.Fprintln(cmd.ErrOrStderr(), "the chain is private: ask for the peer ids of the newcomer's nodes, "+
				"and list them in spec.guests, or in the file guests of --live-dir")
		}

		for _, peer := range in.Peers {
			if hasPeerPortWithoutID(peer) {
				cli.Warn(cmd, fmt.Sprintf(peerPortWarning, peer))
			}
		}

		// Last, because a lookup may take many seconds.
		if allPrivate(ctx, in.Peers, lookup) {
			cli.Warn(cmd, privatePeersWarning)
		}
		return nil
	}
	return cmd
}

// invite completes an invitation with the answers of a node, and warns of accounts that control the chain.
func invite(ctx context.Context, cmd *cobra.Command, c *client.Client, in *invitation.Invitation) error {
	g, params, err := cli.Rules(ctx, c)
	if err != nil {
		return err
	}
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	if status.CatchingUp || status.GenesisHash != g.Hash() {
		return errors.New("the node has no recent block of this chain yet: wait until it has caught up, or ask another with --node")
	}
	in.Genesis = g
	if status.Height > 0 {
		in.Trusted = &invitation.Block{Height: status.Height, Hash: status.BlockHash}
	}
	in.Recoveries, err = NodeRecoveries(ctx, c)
	if err != nil {
		return err
	}
	in.Private = status.Privacy != nil
	self, err := c.Node(ctx)
	if err != nil {
		return err
	}
	addProtocol(in, self.Protocol)
	if err := addAnnounced(ctx, c, self, in); err != nil {
		return err
	}
	// Nodes do not list accounts, so this looks at the authority and the largest opening balances.
	rich := slices.SortedStableFunc(slices.Values(g.Accounts), func(a, b chain.GenesisAccount) int { return cmp.Compare(b.Balance, a.Balance) })
	rich = slices.DeleteFunc(rich[:min(len(rich), 16)], func(a chain.GenesisAccount) bool { return a.Address == params.Authority })
	if who := params.Authority; !who.IsZero() && params.Version() > 1 {
		cli.Warn(cmd, fmt.Sprintf("%s may change the rules alone; to give that up: posnet tx decide authority=nobody --key-file KEY --wait", who))
		rich = append(rich, chain.GenesisAccount{Address: who})
	}
	for _, holder := range rich {
		a, err := c.Account(ctx, holder.Address, false)
		if err != nil {
			return err
		}
		if a.Balance >= status.TotalStake/2 { // staked, that is a third
			cli.Warn(cmd, fmt.Sprintf("%s has %s free and %s are at stake in all, "+
				"so it could stake enough to stop or take over the chain; stake its own share, and send the others theirs: "+
				"posnet tx transfer ADDRESS AMOUNT --asset POS --key-file KEY --wait",
				holder.Address, cli.POS(a.Balance), cli.POS(status.TotalStake)))
		}
	}
	return nil
}

// addProtocol adds the chain's version or, before its first block, the one that the node wants for that.
func addProtocol(in *invitation.Invitation, p *api.Protocol) {
	switch {
	case p == nil:
	case in.Trusted != nil:
		in.TrustedProtocol = p.Version
	case p.Version == 2 && p.Upgrade == 1:
		in.Genesis.Protocol = cmp.Or(p.Wanted, chain.Version3) // a node of 0.11.0 does not say, and knows no other
	}
}

// addAnnounced adds the addresses of a node and its peers. Validators come first: any node can connect and announce an address.
func addAnnounced(ctx context.Context, c *client.Client, self *api.Node, in *invitation.Invitation) error {
	others, err := c.Peers(ctx)
	if err != nil {
		return err
	}
	others.Peers = slices.DeleteFunc(others.Peers, func(p api.Peer) bool { return p.Admission == api.AdmissionStranger })
	slices.SortFunc(others.Peers, func(a, b api.Peer) int { return cmp.Compare(b.Validator, a.Validator) })
	lasting := gossip.IDOf(self.PeerKey).String() // self.PeerID is temporary while the node is stopped
	for _, p := range slices.Insert(others.Peers, 0, api.Peer{PeerID: lasting, Announced: self.Announced}) {
		if peer, err := invitation.PeerAddress(p.Announced, p.PeerID); err == nil && len(in.Peers) < invitation.MaxPeers && !slices.Contains(in.Peers, peer) {
			in.Peers = append(in.Peers, peer)
		}
	}
	if len(in.Peers) == 0 {
		return errors.New("no node has an address for others: set spec.peering and wait until its Services have addresses, start a node with --announce, or name one with --peer")
	}
	return nil
}
