package gossip

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"go.uber.org/goleak"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/keys"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var testGenesis = chain.Sum([]byte("a network for tests"))

// testTimeout is long, as the machine may be busy.
const testTimeout = 60 * time.Second

// eventually waits until cond holds.
func eventually(t testing.TB, what string, cond func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case <-ctx.Done():
			t.Fatalf("waited in vain until %s", what)
		case <-tick.C:
		}
	}
}

// refusingPort returns a port that refuses connections, and that no other test gets: a client has it, for a connection of its own.
func refusingPort(t testing.TB) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c.LocalAddr().(*net.TCPAddr).Port
}

type receivedFrame struct {
	from PeerID
	frame
}

// node is a Network that records its callbacks, and has a pool that admits transactions that start with "tx".
type node struct {
	*Network
	key     keys.PrivateKey
	metrics *metrics.Metrics

	mu     sync.Mutex
	frames []receivedFrame
	events []bool // of OnPeer
	busy   bool
	funded bool
	asked  map[string]int // how often a transaction was offered
	pool   map[string]bool
	order  []string
}

func newKey(t testing.TB) keys.PrivateKey {
	t.Helper()
	k, err := keys.Generate(nil)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// start runs a node on a free port of the loopback interface.
func start(t testing.TB, change func(*Config)) *node {
	t.Helper()
	return startAs(t, newKey(t), change)
}

func startAs(t testing.TB, key keys.PrivateKey, change func(*Config)) *node {
	t.Helper()
	n := &node{key: key, metrics: metrics.New(), pool: map[string]bool{}, asked: map[string]int{}}
	cfg := Config{
		Key: key, Genesis: testGenesis, ListenIP: "127.0.0.1", Metrics: n.metrics.Peers,
		OnFrame: n.onFrame, OnPeer: n.onPeer, Admit: n.admitAll,
		Pending: func(_ bool, limit int) []Pending { all := n.pending(); return all[:min(limit, len(all))] },
	}
	if change != nil {
		change(&cfg)
	}
	var err error
	if n.Network, err = New(cfg); err != nil {
		t.Fatalf("make node: %v", err)
	}
	if err := n.Start(); err != nil {
		t.Fatalf("start node: %v", err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Errorf("close node: %v", err)
		}
	})
	return n
}

func (n *node) onFrame(from PeerID, kind FrameKind, payload []byte) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.busy {
		return false
	}
	n.frames = append(n.frames, receivedFrame{from, frame{kind: kind, payload: payload}})
	return true
}

func (n *node) onPeer(_ PeerID, up bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.events = append(n.events, up)
}

// admitAll is the pool: "tx…" is valid, "bad…" has a wrong signature, "late…" has a used nonce, and "early…" has no balance until
// the node is funded.
func (n *node) admitAll(_ PeerID, raws [][]byte) []error {
	n.mu.Lock()
	defer n.mu.Unlock()
	errs := make([]error, len(raws))
	for i, raw := range raws {
		n.asked[string(raw)]++
		switch s := string(raw); {
		case n.pool[s]:
			errs[i] = ErrHeld
		case strings.HasPrefix(s, "tx"):
			n.pool[s] = true
			n.order = append(n.order, s)
		case strings.HasPrefix(s, "bad"):
			errs[i] = chain.Refuse(chain.RefusedSignature, "forged")
		case strings.HasPrefix(s, "early") && !n.funded:
			errs[i] = chain.Refuse(chain.RefusedBalance, "not funded yet")
		case strings.HasPrefix(s, "early"):
			n.pool[s] = true
			n.order = append(n.order, s)
		case strings.HasPrefix(s, "late"):
			errs[i] = chain.Refuse(chain.RefusedNonceUsed, "too late")
		default:
			errs[i] = errors.New("store is broken")
		}
	}
	return errs
}

func (n *node) pending() []Pending {
	n.mu.Lock()
	defer n.mu.Unlock()
	var out []Pending
	for _, s := range n.order {
		out = append(out, Pending{chain.Sum([]byte(s)), []byte(s)})
	}
	return out
}

// submit admits and publishes the transaction of a client.
func (n *node) submit(tx string) {
	n.admitAll("", [][]byte{[]byte(tx)})
	n.PublishTxs([]byte(tx))
}

func (n *node) has(tx string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.pool[tx]
}

func (n *node) got() []receivedFrame {
	n.mu.Lock()
	defer n.mu.Unlock()
	return append([]receivedFrame{}, n.frames...)
}

// counted is the value of the counter with these labels, in the order of their names.
func (n *node) counted(name string, labels ...string) int {
	families, _ := n.metrics.Registry.Gather()
	for _, f := range families {
		for _, m := range f.GetMetric() {
			var values []string
			for _, l := range m.GetLabel() {
				values = append(values, l.GetValue())
			}
			if f.GetName() == name && slices.Equal(values, labels) {
				return int(m.GetCounter().GetValue())
			}
		}
	}
	return 0
}

func (n *node) banned(reason Offence) int { return n.counted("posnet_peer_bans_total", string(reason)) }

// api serves GET /api/v1/node for n and returns its host:port, a seed for other nodes.
func (n *node) api(t testing.TB) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/api/v1/node" {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]any{
			"genesisHash": n.cfg.Genesis.String(), "peerID": n.ID().String(), "p2pPort": n.Port(), "height": 1,
		})
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func (n *node) dial(ctx context.Context, info peer.AddrInfo) error { return n.dialer.dial(ctx, info) }

// connect starts a node that has the others as seeds.
func connect(t testing.TB, others ...*node) *node {
	t.Helper()
	return start(t, func(c *Config) {
		for _, o := range others {
			c.Seeds = append(c.Seeds, o.api(t))
		}
	})
}

// knows reports whether n is connected to each of the others.
func (n *node) knows(others ...*node) bool {
	up := map[PeerID]bool{}
	for _, id := range n.peerIDs() {
		up[id] = true
	}
	for _, o := range others {
		if !up[o.ID()] {
			return false
		}
	}
	return true
}

func waitConnected(t testing.TB, a, b *node) {
	t.Helper()
	eventually(t, "two nodes know each other", func() bool { return a.knows(b) && b.knows(a) })
}
