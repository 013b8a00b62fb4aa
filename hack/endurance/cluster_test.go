//go:build unix

package endurance

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// node is a process that actors use while it is disturbed.
type node struct {
	*process.Node
	kills atomic.Int64 // each has emptied its pool
}

// cluster is the nodes of the chain.
type cluster struct {
	*process.Network
	validators []*node // the first keeps all blocks, and the others prune
	follower   *node   // a guest of the validators
	outpost    *node   // a guest of the follower only
	newcomer   *node

	client *client.Network // of all serving nodes
}

func newCluster(t *testing.T, program string) *cluster {
	t.Helper()
	token := rand.Text() + rand.Text()
	tokenFile := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(tokenFile, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("POSNET_API_TOKEN", token)

	config := process.Config{Program: program, Validators: 4, GenesisFlags: []string{"--max-idle", "1s", "--block-reward", "1"}}
	for _, a := range funded {
		config.GenesisFlags = append(config.GenesisFlags, "--account", a.address.String()+"=100000000")
	}
	c := &cluster{Network: process.NewNetwork(t, config)}
	for _, n := range c.Nodes {
		c.validators = append(c.validators, &node{Node: n})
	}
	for _, n := range c.pruning() {
		n.Flags = append(n.Flags, "--keep-blocks", "100", "--disk-size", "1Mi") // always too full
	}

	seeds := c.Nodes
	c.follower = &node{Node: c.Add("follower")}
	c.follower.AddPeers(seeds...)
	c.outpost = &node{Node: c.Add("outpost")}
	c.outpost.AddPeers(c.follower.Node)
	c.newcomer = &node{Node: c.Add("newcomer", "--register")}
	c.newcomer.AddPeers(seeds...)

	for _, n := range c.all() {
		if err := os.Mkdir(n.liveDir(), 0o700); err != nil {
			t.Fatal(err)
		}
		n.Flags = append(n.Flags, "--private-chain", "--api-token-file", tokenFile, "--live-dir", n.liveDir(),
			"--cache-mib", "16", "--keep-versions", "16", "--api-rate", "-1")
	}
	return c
}

func (c *cluster) pruning() []*node { return c.validators[1:] }

// connected are the nodes that hear a quorum, and so pass transactions on.
func (c *cluster) connected() []*node { return append([]*node{c.follower}, c.validators...) }

// serving are the nodes that clients use. The newcomer is not one, because it is cut off while it is barred.
func (c *cluster) serving() []*node { return append(c.connected(), c.outpost) }

func (c *cluster) all() []*node { return append(c.serving(), c.newcomer) }

func (n *node) liveDir() string { return n.Dir + "-live" }

func (n *node) kill(a *actor) {
	a.must(n.Crashed())
	n.Kill()
	n.kills.Add(1)
}

func (n *node) info(a *actor) (info *api.Node) {
	a.until(n.Name+" answers", func(ctx context.Context) (err error) {
		info, err = n.Client.Node(ctx)
		return err
	})
	return info
}

// owner is the account of the node's validator.
func (n *node) owner(a *actor) account {
	key, _, err := keys.LoadPrivateFile(filepath.Join(n.Dir, "account.pem"))
	a.must(err)
	return accountOf(key)
}

// reach waits until the node has a block.
func (n *node) reach(a *actor, height uint64) {
	a.until(fmt.Sprintf("%s has block %d", n.Name, height), func(ctx context.Context) error {
		info, err := n.Client.Node(ctx)
		if err == nil && info.Height < height {
			return fmt.Errorf("it is %s at height %d: %s %s", info.State, info.Height, info.Reason, info.Message)
		}
		return err
	})
}

// list replaces the node's guests.
func (n *node) list(a *actor, guests ...*node) {
	var ids []byte
	for _, guest := range guests {
		ids = fmt.Appendln(ids, guest.info(a).PeerID)
	}
	a.must(os.WriteFile(filepath.Join(n.liveDir(), "guests"), ids, 0o600))
}

// startNodes starts all nodes except the newcomer, and connects the client.
func startNodes(a *actor) {
	for _, n := range a.serving() {
		a.must(n.Start())
	}
	for _, n := range a.all() {
		a.observe(n.Name, func(a *actor) { watchExecutions(a, n) })
	}

	a.follower.list(a, a.outpost)
	for _, n := range a.validators {
		n.list(a, a.follower)
	}

	var urls []string
	for _, n := range a.serving() {
		n.reach(a, 1)
		urls = append(urls, n.URL())
	}
	a.until("the client connects", func(ctx context.Context) (err error) {
		a.client, err = client.ConnectTo(ctx, a.Genesis.Hash(), urls...)
		return err
	})
	a.t.Cleanup(a.client.Close)
}

// joinBySnapshot starts the newcomer from a recent block.
func joinBySnapshot(a *actor) {
	a.awaitBlocks(10)
	trusted := a.replay.tip()
	n := a.newcomer
	n.Flags = append(n.Flags, "--trust-height", fmt.Sprint(trusted.Height), "--trust-hash", trusted.Hash().String())
	a.must(n.Start())
	for _, host := range a.validators {
		host.list(a, a.follower, n)
	}

	n.reach(a, trusted.Height+1)
	if first := n.info(a).FirstHeight; first < trusted.Height {
		a.fatalf("the newcomer has the blocks from %d on, so it has not joined by snapshot", first)
	}
}
