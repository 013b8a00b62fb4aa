package doctor

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// serveBranch answers as a node whose block hashes depend on its branch, and returns its address.
func serveBranch(t *testing.T, n api.Node, branch byte) *net.TCPAddr {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = n
		if height, err := strconv.ParseUint(r.FormValue("cursor"), 10, 8); err == nil && height <= n.Height {
			answer = api.BlockPage{Blocks: []api.BlockSummary{{Height: height, Hash: chain.Hash{branch, byte(height)}}}}
		}
		_ = json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().(*net.TCPAddr)
}

func TestASeedWithAnotherBlockIsASecondChain(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	_, peerKey, _ := cfg.KeyFiles()
	cfg.APIPort = serveBranch(t, api.Node{PeerID: idOf(t, peerKey), Height: 9}, 1).Port
	expect(t, checkBlocks, m, cfg, OK, "not compared")

	cfg.PeerService = serveBranch(t, api.Node{PeerID: "ahead", Height: 12}, 1).String()
	expect(t, checkBlocks, m, cfg, OK, "the same as at 1 other node")

	cfg.PeerService = serveBranch(t, api.Node{PeerID: "forked", Height: 5}, 2).String()
	expect(t, checkBlocks, m, cfg, Fault, "two chains: block 5")
}

func TestAValidatorThatHasRunIsAdvisedToSetChainBegun(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	newGenesis(t, "web", cfg)
	advised := func() bool {
		return strings.Contains(checkGenesis(newSubject(t.Context(), m.machine(), cfg)).Do, "--chain-begun")
	}
	if advised() {
		t.Error("advised before the first start")
	}

	if err := os.Link(cfg.Genesis, filepath.Join(cfg.DataDir, "genesis.json")); err != nil {
		t.Fatal(err)
	}
	if !advised() {
		t.Error("not advised after the first start")
	}

	cfg.ChainBegun = true
	if advised() {
		t.Error("advised although it is set")
	}
}
