package integration

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/snapshot"
)

// busy is a network of three validators with some blocks, and room for one node more.
func busy(t *testing.T, blocks uint64) *testNet {
	t.Helper()
	network := newTestNet(t, 3, func(p *chain.Params) { p.MaxIdle = 200 })
	for i := range 3 {
		network.start(i)
	}
	for nonce := uint64(1); network.height(0) < blocks; nonce++ {
		network.transfer(int(nonce)%3, nonce)
	}
	network.dirs, network.nodes = append(network.dirs, t.TempDir()), append(network.nodes, nil)
	return network
}

type aBlock struct {
	Height uint64
	Hash   string
}

type anError struct {
	Error struct{ Code, Message string }
}

type aNode struct {
	FirstHeight, Height    uint64
	State, Reason, Message string
}

// trusting has the last node trust the block of a height.
func (network *testNet) trusting(height uint64) {
	var b aBlock
	if code := network.get(0, fmt.Sprint("blocks/", height), &b); code != http.StatusOK {
		network.t.Fatalf("block %d: %d", height, code)
	}
	last := len(network.nodes) - 1
	network.tune = func(i int, cfg *node.Config) {
		if i == last {
			cfg.TrustHeight, cfg.TrustHash = height, b.Hash
		}
	}
}

func TestANodeJoinsBySnapshotAmongLiars(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := busy(t, 20)
	liar := newStateLiar(t, network)
	network.trusting(5)
	tune := network.tune
	network.tune = func(i int, cfg *node.Config) {
		if tune(i, cfg); i == 3 {
			cfg.Peers = append([]string{liar.api}, cfg.Peers...)
		}
	}
	network.start(3)
	var n aNode
	network.get(3, "node", &n)
	first := n.FirstHeight
	if first < 6 || first > n.Height {
		t.Fatalf("the node has blocks from %d to %d; it was to join by snapshot", first, n.Height)
	}
	network.eventually("the node that joined follows", func() bool { return network.height(3) >= network.height(0) && network.height(0) > first+5 })

	// Its history begins with the snapshot, and it reports that.
	var e anError
	for _, path := range []string{"blocks/1", fmt.Sprint("blocks/", first-1), "blocks/1/draw", "validators?height=2"} {
		if code := network.get(3, path, &e); code != http.StatusGone || e.Error.Code != "pruned" || !strings.Contains(e.Error.Message, fmt.Sprint("begins at height ", first)) {
			t.Errorf("GET %s: %d %+v", path, code, e.Error)
		}
	}
	if out, err := network.client(3).Put(t.Context(), network.payment(1), 0); client.Code(err) != "pruned" {
		t.Errorf("a payment from before its history: %+v, %v", out, err)
	}
	var page struct {
		Blocks []aBlock
		Next   *string
	}
	if code := network.get(3, fmt.Sprint("blockchain?limit=50&cursor=", first+2), &page); code != http.StatusOK || len(page.Blocks) != 3 || page.Next != nil {
		t.Errorf("the page that ends the list is %+v (%d), want three blocks and no next", page, code)
	}
	// The first block is whole, and its lottery can be drawn again.
	for h := first; h <= first+1; h++ {
		var mine, theirs struct {
			Seed, Reference, Winner string
		}
		if code := network.get(3, fmt.Sprintf("blocks/%d/draw", h), &mine); code != http.StatusOK {
			t.Errorf("draw of %d: %d", h, code)
		}
		if network.get(0, fmt.Sprintf("blocks/%d/draw", h), &theirs); mine != theirs {
			t.Errorf("draw of %d is %+v, others have %+v", h, mine, theirs)
		}
		var a, b aBlock
		network.get(3, fmt.Sprint("blocks/", h), &a)
		if network.get(0, fmt.Sprint("blocks/", h), &b); a != b || a.Hash == "" {
			t.Errorf("block %d is %+v, others have %+v", h, a, b)
		}
	}
	account := "accounts/" + chain.Address(network.faucet.Public()).String() + "?proof=true"
	var proven struct{ Proof *struct{ Tree string } }
	if code := network.get(3, account, &proven); code != http.StatusOK || proven.Proof == nil {
		t.Errorf("an account with its proof: %d %+v", code, proven)
	}

	// It is a node like any other: it takes transactions, starts again, and others catch up from it.
	network.transfer(3, network.nonce())
	network.stop(3)
	network.start(3)
	network.transfer(3, network.nonce())
	if network.get(3, "node", &n); n.FirstHeight != first {
		t.Errorf("after a restart the history begins at %d, it was %d", n.FirstHeight, first)
	}
	network.stop(1)
	network.start(1)
	network.eventually("a node that was away caught up", func() bool { return network.height(1) >= network.height(0) })
}

// nonce is the faucet's next.
func (network *testNet) nonce() uint64 {
	var a struct{ NextNonce uint64 }
	network.get(0, "accounts/"+chain.Address(network.faucet.Public()).String(), &a)
	return a.NextNonce
}

// A new node without a trusted block needs a peer with the whole chain, and reports that.
func TestANodeThatNobodyHasTheFirstBlockForSaysSo(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := busy(t, 8)
	network.trusting(3)
	network.start(3)
	network.tune = nil
	only := network.nodes[3].ports.API
	network.dirs, network.nodes = append(network.dirs, t.TempDir()), append(network.nodes, nil)
	for i := range 3 {
		network.stop(i) // the chain is halted; its newest member has all that is left
	}
	network.tune = func(_ int, cfg *node.Config) { cfg.Peers = []string{fmt.Sprint("127.0.0.1:", only)} }
	network.start(4)
	var n aNode
	network.eventually("the new node reports the cause", func() bool {
		network.get(4, "node", &n)
		return n.Reason == "HistoryMissing" && strings.Contains(n.Message, "no connected peer has block 1")
	})
}

// refused runs the last node until it ends, and returns why.
func (network *testNet) refused(cfg node.Config) error {
	network.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- node.Run(ctx, cfg) }()
	err := <-done
	if ctx.Err() != nil {
		network.t.Fatalf("the node continued: %v", err)
	}
	return err
}

// A validator's keys without their sign-state must not sign: without the blocks it is unknown what they signed before.
func TestABroughtKeyWithoutItsSignStateMayNotJoinBySnapshot(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	network := busy(t, 8)
	from, to := network.dirs[2], network.dirs[3]
	network.stop(2)
	consensus, _, err := keys.LoadPrivateFile(filepath.Join(from, "validator", "consensus.pem"))
	if err != nil {
		t.Fatal(err)
	}
	vrf, _, err := keys.LoadPrivateFile(filepath.Join(from, "validator", "vrf.pem"))
	if err != nil {
		t.Fatal(err)
	}
	if err := signer.Create(vfs.Default, filepath.Join(to, "validator"), consensus, vrf); err != nil {
		t.Fatal(err)
	}
	network.trusting(5)
	cfg := node.DefaultConfig()
	cfg.DataDir, cfg.Genesis, cfg.Log = to, network.file, quiet()
	cfg.IP, cfg.APIPort, cfg.PeerPort, cfg.PrivatePort = "127.0.0.1", 0, 0, 0
	cfg.Peers = []string{fmt.Sprint("127.0.0.1:", network.nodes[0].ports.API), fmt.Sprint("127.0.0.1:", network.nodes[1].ports.API)}
	network.tune(3, &cfg)
	if err := network.refused(cfg); err == nil || !strings.Contains(err.Error(), "sign-state is empty") {
		t.Errorf("the node ended with %v", err)
	}
}

// stateLiar is a peer that hands on what honest nodes offer, with another state.
type stateLiar struct {
	net  *gossip.Network
	api  string // of its identity
	mu   sync.Mutex
	lies int
}

func newStateLiar(t *testing.T, honest *testNet) *stateLiar {
	t.Helper()
	l := &stateLiar{}
	key := keys.FromSeed(chain.Sum([]byte("a liar")))
	var seeds []string
	for _, n := range honest.nodes {
		if n != nil {
			seeds = append(seeds, fmt.Sprint("127.0.0.1:", n.ports.API))
		}
	}
	var err error
	l.net, err = gossip.New(gossip.Config{
		Key: key, Genesis: honest.genesis.Hash(), ListenIP: "127.0.0.1", Seeds: seeds,
		OnFrame: func(gossip.PeerID, gossip.FrameKind, []byte) bool { return true },
		OnPeer:  func(gossip.PeerID, bool) {},
		Admit:   func(_ gossip.PeerID, raws [][]byte) []error { return make([]error, len(raws)) },
		Pending: func(bool, int) []gossip.Pending { return nil },
		Blocks:  l,
	})
	if err == nil {
		err = l.net.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"genesisHash":"%s","peerID":"%s","p2pPort":%d}`, honest.genesis.Hash(), l.net.ID(), l.net.Port())
	}))
	l.api = strings.TrimPrefix(api.URL, "http://")
	t.Cleanup(func() {
		api.Close()
		if err := l.net.Close(); err != nil {
			t.Error(err)
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.lies == 0 {
			t.Log("the liar was not asked")
		}
	})
	return l
}

// honest asks an honest node for a part.
func (l *stateLiar) honest(part gossip.Part, height, index uint64) ([]byte, error) {
	for _, p := range l.net.Peers() {
		if b, err := l.net.FetchPart(context.Background(), p.ID, part, height, index, snapshot.MaxChunkBytes); err == nil && b != nil {
			return b, nil
		}
	}
	return nil, nil
}

func (l *stateLiar) Base() uint64           { return 1 }
func (l *stateLiar) Offer() ([]byte, error) { return l.honest(gossip.PartOffer, 0, 0) }

// Manifest lists another chunk in the place of the first.
func (l *stateLiar) Manifest(height uint64) ([]byte, error) {
	l.mu.Lock()
	l.lies++
	l.mu.Unlock()
	b, err := l.honest(gossip.PartManifest, height, 0)
	if len(b) > 600 || len(b) < 100 { // not here yet, or of many chunks
		return b, err
	}
	b[len(b)-1] ^= 1
	return b, err
}

func (l *stateLiar) Chunk(height, index uint64) ([]byte, error) {
	b, err := l.honest(gossip.PartChunk, height, index)
	if len(b) > 0 {
		b[len(b)-1] ^= 1
	}
	return b, err
}

// Proof has a false signature or set.
func (l *stateLiar) Proof(height uint64) ([]byte, error) {
	b, err := l.honest(gossip.PartProof, height, 0)
	if len(b) > 0 {
		b[len(b)-1] ^= 1
	}
	return b, err
}

func (l *stateLiar) Header(uint64, chain.Hash) (*gossip.CertifiedHeader, error) { return nil, nil }

func (l *stateLiar) BlockAndCertificate(uint64) (block, cert []byte, err error) { return nil, nil, nil }

// A node that has a state continues with it; if its user trusts another block than the chain has, it ends instead of following.
func TestANodeEndsAtABlockThatIsNotTheTrustedOne(t *testing.T) {
	t.Parallel()
	network := busy(t, 4)
	network.start(3)
	network.eventually("the follower has blocks", func() bool { return network.height(3) >= 4 })
	at := network.height(3)
	network.stop(3)
	network.eventually("the chain continued", func() bool { return network.height(0) > at+12 })
	cfg := node.DefaultConfig()
	cfg.DataDir, cfg.Log = network.dirs[3], quiet()
	cfg.IP, cfg.APIPort, cfg.PeerPort, cfg.PrivatePort = "127.0.0.1", 0, 0, 0
	cfg.Peers = []string{fmt.Sprint("127.0.0.1:", network.nodes[0].ports.API)}
	cfg.TrustHeight, cfg.TrustHash = at+8, chain.Sum([]byte("another chain")).String()
	if err := network.refused(cfg); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("block %d is", at+8)) || !strings.Contains(err.Error(), "--trust-hash") {
		t.Errorf("the node ended with %v", err)
	}
}

func TestATrustedBlockHasAHeightAndAHash(t *testing.T) {
	t.Parallel()
	good := chain.Sum([]byte("a block")).String()
	for name, c := range map[string]struct {
		height uint64
		hash   string
		ok     bool
	}{
		"neither":             {0, "", true},
		"both":                {7, good, true},
		"no hash":             {7, "", false},
		"no height":           {0, good, false},
		"half a hash":         {7, good[:32], false},
		"no hexadecimal hash": {7, strings.Repeat("x", 64), false},
		"a hash of zeros":     {7, strings.Repeat("0", 64), false},
	} {
		cfg := node.DefaultConfig()
		cfg.TrustHeight, cfg.TrustHash = c.height, c.hash
		if err := cfg.Check(); (err == nil) != c.ok {
			t.Errorf("%s: %v", name, err)
		}
	}
}
