package integration

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// untold is a node that is given neither value of --private-chain, and no tokens.
func untold(cfg *node.Config) { cfg.PrivateChain, cfg.API.TokenFile = false, "" }

func statedOpen(cfg *node.Config) { cfg.PrivateChain, cfg.ForgetPrivacy = false, true }

func namesBothValues(message string) bool {
	return strings.Contains(message, "--private-chain (") && strings.Contains(message, "--private-chain=false")
}

// newHostedNet runs node 0 as the only validator of a private chain that has blocks. It lists two guests, which do not run.
func newHostedNet(t *testing.T) *privateNet {
	t.Helper()
	network := newPrivateNet(t, 1, 2, nil)
	network.list(0, 1, 2)
	network.run(0)
	network.eventually("there are some blocks", func() bool { return network.info(0).Height > 3 })
	return network
}

// ignoresPrivatePeers checks that node i says why it has no blocks, and takes none of the next ones of node 0.
func (network *privateNet) ignoresPrivatePeers(i int) {
	network.t.Helper()
	network.eventually("the node names both values", func() bool {
		info := network.info(i)
		warns := slices.ContainsFunc(info.Warnings, func(w api.Warning) bool { return w.Reason == api.WarningPeersArePrivate })
		return info.Height > 0 || (warns && namesBothValues(info.Message))
	})
	network.commit(0, network.faucet, network.oneUnit())
	if height := network.info(i).Height; height > 0 {
		network.t.Fatalf("the node has block %d of the private chain", height)
	}
}

func TestANewNodeFollowsPrivatePeersOnlyOnceItIsToldWhatItIs(t *testing.T) {
	t.Parallel()
	const guest = 1
	for name, tell := range map[string]func(*privateNet){
		"private":              func(network *privateNet) { network.stop(guest); network.run(guest) },
		"open":                 func(network *privateNet) { network.stop(guest); network.run(guest, statedOpen) },
		"open, by an operator": func(network *privateNet) { network.setLive(guest, "stated-open", "true") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := newHostedNet(t)
			network.run(guest, untold)
			network.ignoresPrivatePeers(guest)

			tell(network)
			network.follows(guest, 0)
		})
	}
}

func TestAnOpenNodeWithBlocksFollowsPrivatePeersAndServesNewNodes(t *testing.T) {
	t.Parallel()
	const old, newcomer = 1, 2
	network := newHostedNet(t)
	network.run(old, statedOpen)
	network.follows(old, 0)
	network.stop(old)

	network.run(old, untold)
	network.follows(old, 0)
	network.run(newcomer, untold)
	network.follows(newcomer, 0)

	network.stop(old)
	network.follows(newcomer, 0)
	if network.info(newcomer).Private {
		t.Error("a peer has made the node private")
	}
}

func TestANewNodeTakesNoSnapshotFromPrivatePeers(t *testing.T) {
	t.Parallel()
	network := newHostedNet(t)
	trusted := network.status(0)

	cfg, listening := alone(t, network.dirs[1]), make(chan string, 1)
	cfg.Genesis, cfg.Peers = network.file, []string{network.apiAddress(0)}
	cfg.TrustHeight, cfg.TrustHash = trusted.Height, trusted.BlockHash.String()
	cfg.Listening = func(address string) { listening <- address }
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- node.Run(ctx, cfg) }()
	defer func() {
		cancel()
		network.must(<-done)
	}()

	guest, err := client.New(<-listening, nil)
	network.must(err)
	defer guest.Close()
	network.eventually("the node names both values", func() bool {
		info, err := guest.Node(ctx)
		network.must(err)
		if info.Height > 0 {
			t.Fatalf("the node has block %d of the private chain", info.Height)
		}
		return info.Download != nil && namesBothValues(info.Download.Problem) && namesBothValues(info.Message)
	})
}

func TestACopyOfAPrivateDatabaseKeepsItsNodePrivateUnlessItIsOpened(t *testing.T) {
	t.Parallel()
	network := newHostedNet(t)
	trusted := network.status(0)
	network.stop(0)
	trusting := func(cfg *node.Config) { cfg.TrustHeight, cfg.TrustHash = trusted.Height, trusted.BlockHash.String() }

	for _, run := range []struct {
		name    string
		changes []func(*node.Config)
		private bool
	}{
		{"without the flag", nil, true},
		{"with a trusted block", []func(*node.Config){trusting}, true},
		{"with false", []func(*node.Config){statedOpen}, false},
	} {
		network.dirs[1] = t.TempDir()
		cfg := alone(t, network.dirs[1])
		id, err := node.OpenIdentity(&cfg, cfg.Log.Logger)
		network.must(err)
		network.must(id.Close())
		network.must(os.CopyFS(filepath.Join(cfg.DataDir, "db"), os.DirFS(filepath.Join(network.dirs[0], "db"))))

		network.run(1, append(run.changes, untold)...)
		needsToken := network.get(1, "blocks/1", new(struct{})) == http.StatusUnauthorized
		if private := network.info(1).Private; private != run.private || needsToken != run.private || cfg.IsPrivate() != run.private {
			t.Errorf("%s: private is %t, the need of a token %t, and the record %t", run.name, private, needsToken, cfg.IsPrivate())
		}
		network.stop(1)
	}
}
