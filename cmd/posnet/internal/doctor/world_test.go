package doctor

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// fakeMachine is this machine, but for what a test sets.
type fakeMachine struct {
	later     atomic.Int64 // by how much its clock is ahead, in nanoseconds
	names     map[string]fakeName
	addresses []netip.Addr
	files     vfs.FS
	free      uint64
	memory    uint64
	openFiles uint64
	env       map[string]string
}

// fakeName is what its DNS answers for a name.
type fakeName struct {
	ips   []netip.Addr
	err   error
	after time.Duration
}

func newMachine() *fakeMachine {
	return &fakeMachine{files: vfs.Default, free: 100 << 30, openFiles: 1 << 20}
}

func (m *fakeMachine) machine() machine {
	return machine{
		now:         func() time.Time { return time.Now().Add(time.Duration(m.later.Load())) },
		lookupNetIP: m.lookup,
		addresses:   func() ([]netip.Addr, error) { return m.addresses, nil },
		files:       m.files,
		diskSpace: func(dir string) (used, free, size uint64) {
			used, _, _ = node.DiskSpace(dir)
			return used, m.free, used + m.free
		},
		memory:    m.memory,
		openFiles: m.openFiles,
		getenv:    func(name string) string { return m.env[name] },
	}
}

func (m *fakeMachine) lookup(_ context.Context, _, host string) ([]netip.Addr, error) {
	n, known := m.names[host]
	m.later.Add(int64(n.after))
	if !known {
		return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	return n.ips, n.err
}

var loopback = netip.MustParseAddr("127.0.0.1")

// newConfig is a node with keys in a new directory. Its ports are free ones.
func newConfig(t *testing.T) *node.Config {
	t.Helper()
	cfg := node.DefaultConfig()
	cfg.DataDir, cfg.IP = filepath.Join(t.TempDir(), "n0"), loopback.String()
	cfg.APIPort, cfg.PeerPort, cfg.PrivatePort = process.Ports(t, 1), process.Ports(t, 1), process.Ports(t, 1)
	id, err := node.OpenIdentity(&cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if err := id.Close(); err != nil {
		t.Fatal(err)
	}
	return &cfg
}

func keyOf(t *testing.T, file string) chain.PublicKey {
	t.Helper()
	k, _, err := keys.LoadPrivateFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return k.Public()
}

func idOf(t *testing.T, file string) string {
	t.Helper()
	return gossip.IDOf(keyOf(t, file)).String()
}

// newGenesis writes the genesis of a chain, with the nodes as its validators, and has them know it.
func newGenesis(t *testing.T, name string, nodes ...*node.Config) *chain.Genesis {
	t.Helper()
	g := &chain.Genesis{ChainID: name, Time: uint64(time.Now().UnixMilli()), Params: chain.DefaultParams()}
	for _, cfg := range nodes {
		account, peer, validator := cfg.KeyFiles()
		a := keyOf(t, account)
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: chain.Address(a), Keys: chain.ValidatorKeys{
			Consensus: keyOf(t, validator[0]), VRF: keyOf(t, validator[1]), Peer: keyOf(t, peer),
		}})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: chain.Address(a), Validator: chain.Address(a), Amount: chain.UnitsPerPOS})
	}
	slices.SortFunc(g.Validators, func(a, b chain.GenesisValidator) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	slices.SortFunc(g.Bonds, func(a, b chain.GenesisBond) int { return bytes.Compare(a.Validator[:], b.Validator[:]) })
	b, err := g.MarshalFile()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), name+".json")
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, cfg := range nodes {
		cfg.Genesis = file
	}
	return g
}

// fakeNode answers like the API of a node, and takes connections of peers.
type fakeNode struct {
	api.Node
	clock time.Duration // how far ahead it is
	port  int           // of the API
}

func serve(t *testing.T, port int, n *fakeNode) *fakeNode {
	t.Helper()
	if n.P2pPort == 0 {
		peers, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = peers.Close() })
		n.P2pPort = peers.Addr().(*net.TCPAddr).Port // the kernel takes the connections
	}
	l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Date", time.Now().Add(n.clock).UTC().Format(http.TimeFormat))
		_ = json.NewEncoder(w).Encode(n.Node)
	}))
	_ = web.Listener.Close()
	web.Listener = l
	web.Start()
	t.Cleanup(web.Close)
	n.port = l.Addr().(*net.TCPAddr).Port
	return n
}

func (n *fakeNode) address() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(n.port)) }

// expect runs one check and compares its result and a part of its words.
func expect(t *testing.T, run func(*subject) Finding, m *fakeMachine, cfg *node.Config, want Result, says string) {
	t.Helper()
	f := run(newSubject(t.Context(), m.machine(), cfg))
	if f.Result != want || !strings.Contains(f.Found, says) {
		t.Errorf("%s: %q, want %s with %q", f.Result, f.Found, want, says)
	}
	if f.Result == Fault && f.Do == "" {
		t.Errorf("%q does not say what to do", f.Found)
	}
}
