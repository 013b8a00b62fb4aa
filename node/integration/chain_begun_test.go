package integration

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestAQuorumOnEmptyVolumesWaitsForTheNodeThatHasTheChain(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, nil)
	for i := range network.nodes {
		network.start(i)
	}
	network.transfer(0, 1)
	var first struct{ Hash string }
	network.get(0, "blocks/1", &first)
	for i := range network.nodes {
		network.stop(i)
	}

	live := liveDirWithBegun(t, "true")
	network.tune = func(_ int, cfg *node.Config) { cfg.LiveDir = live }
	emptied := []int{1, 2, 3}
	for _, i := range emptied {
		network.dirs[i] = withKeysOnly(t, network.dirs[i])
		network.start(i)
	}
	if _, err := network.client(1).Put(t.Context(), network.payment(1), 0); client.Code(err) != api.CodeUnavailable {
		t.Errorf("a node without the chain judges a payment: %v", err)
	}
	for _, i := range emptied {
		network.eventually("the emptied nodes are connected", func() bool {
			var s api.Status
			network.get(i, "status", &s)
			return s.Peers == 2
		})
		if self := network.self(i); self.Reason != api.ReasonAwaitingChain || network.ready(i).status == http.StatusOK {
			t.Fatalf("node %d does not wait for the chain: %+v", i, self)
		}
	}

	network.start(0)
	for _, i := range emptied {
		network.eventually("it has the original block 1", func() bool {
			select {
			case network.nodes[i].ports = <-network.nodes[i].started: // it restarts when it finds its old signature
			default:
			}
			again, err := network.client(i).Block(t.Context(), "1")
			return err == nil && again.Hash.String() == first.Hash
		})
	}
}

func TestAValidatorThatMissedTheFirstBlockOfABegunChainVotes(t *testing.T) {
	t.Parallel()
	network := newTestNet(t, 4, nil)
	for i := range 3 {
		network.start(i)
	}
	network.transfer(1, 1)
	network.stop(0)

	network.tune = func(_ int, cfg *node.Config) { cfg.ChainBegun = true }
	network.start(3)

	network.transfer(1, 2) // which needs its vote
}

func liveDirWithBegun(t *testing.T, text string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "chain-begun"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOnlyAnExplicitFalseInTheFileSaysThatTheChainHasNotBegun(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{"true\r\n": true, "": true, "yes": true, "false\n": false} {
		cfg := node.Config{LiveDir: liveDirWithBegun(t, text)}
		if got := cfg.KnowsChainBegun(); got != want {
			t.Errorf("%q: %t, want %t", text, got, want)
		}
	}
}

func TestAnUnreadableFileSaysThatTheChainHasBegun(t *testing.T) {
	t.Parallel()
	cfg := node.Config{LiveDir: t.TempDir()}
	if cfg.KnowsChainBegun() {
		t.Error("it has begun without a file")
	}
	if err := os.Mkdir(filepath.Join(cfg.LiveDir, "chain-begun"), 0o700); err != nil { // as a wrong bind mount does
		t.Fatal(err)
	}
	if !cfg.KnowsChainBegun() {
		t.Error("it has not begun")
	}
}
