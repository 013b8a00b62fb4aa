package gossip

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
)

// savedPeers is the file of known peers.
type savedPeers struct {
	mu     sync.Mutex
	file   []byte
	writes int
}

func (s *savedPeers) use(c *Config) {
	c.KnownPeers = s.file
	c.SaveKnownPeers = func(b []byte) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.file = b
		s.writes++
		return nil
	}
}

func owned(name string) func(*Config) {
	return func(c *Config) { c.Live = func() Settings { return Settings{Owner: name} } }
}

func TestANodeWhoseSeedIsGoneFindsThePeersThatItKnew(t *testing.T) {
	t.Parallel()
	var saved savedPeers
	seed, key := start(t, owned("acme")), newKey(t)
	seeds := []string{seed.seed()}
	other := start(t, func(c *Config) { c.Seeds = seeds })
	configure := func(c *Config) { c.Seeds = seeds; saved.use(c) }
	n := startAs(t, key, configure)
	eventually(t, "it knows both", func() bool {
		l := n.link(other.ID())
		return l != nil && l.claims.Load() != nil && n.OwnerOf(seed.key.Public()) == "acme"
	})
	n.discovery.remember(n.link(other.ID()))
	_, _ = n.Close(), seed.Close()

	n = startAs(t, key, configure) // at another port
	waitConnected(t, n, other)
	if got := n.OwnerOf(seed.key.Public()); got != "acme" {
		t.Errorf("the owner of the absent seed is %q", got)
	}
}

func TestKnownPeersAreNotWrittenAtRest(t *testing.T) {
	t.Parallel()
	var saved savedPeers
	other := start(t, owned("acme"))
	for run := range 2 {
		n := start(t, func(c *Config) { c.Seeds = []string{other.seed()}; saved.use(c) })
		eventually(t, "the claims arrive", func() bool { return len(n.Peers()) > 0 && n.Peers()[0].Owner == "acme" })
		_ = n.Close()
		if run == 0 && saved.writes == 0 || run == 1 && saved.writes != 0 {
			t.Errorf("run %d: %d writes", run, saved.writes)
		}
		saved.writes = 0
		eventually(t, "the node is gone", func() bool { return len(other.Peers()) == 0 })
	}
}

func TestVersion1OfTheKnownPeersIsReadAndWrittenUnchanged(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"testdata/peers-v1.json", "testdata/peers-v1-names.json"} {
		file := bytes.TrimSpace(must(os.ReadFile(path)))
		peers, err := readKnown(file)
		if err != nil || len(peers) != 2 {
			t.Fatalf("%s: %d peers: %v", path, len(peers), err)
		}
		if again := must(json.Marshal(knownFile{knownVersion, peers})); !bytes.Equal(again, file) {
			t.Errorf("%s is written as %s", path, again)
		}
	}
}

func TestDamagedKnownPeersAreIgnoredWithAWarning(t *testing.T) {
	t.Parallel()
	good := string(must(os.ReadFile("testdata/peers-v1.json")))
	for _, file := range []string{
		"", good[:len(good)/2], "null", strings.Replace(good, `"version":1`, `"version":2`, 1), strings.Replace(good, "acme", "Acme", 1),
		strings.Replace(good, "192.0.2.7:8010", "", 1), fmt.Sprintf(`{"version":1,"peers":{"%s":null}}`, chain.PublicKey{1}),
	} {
		var log bytes.Buffer
		cfg := idleConfig(t)
		cfg.KnownPeers, cfg.Log = append([]byte{}, file...), slog.New(slog.NewTextHandler(&log, nil))
		n, err := New(cfg)
		if err != nil || len(n.discovery.known) > 0 || !strings.Contains(log.String(), "known peers ignored") {
			t.Errorf("%q: %v, the log has %q", file, err, log.String())
		}
	}
}

func TestKnownPeersAreBoundedAndKeepValidators(t *testing.T) {
	t.Parallel()
	silent, cut := cable(t, start(t, nil).Port())
	cut.Store(true)
	file := knownFile{knownVersion, map[chain.PublicKey]*knownPeer{}}
	for i := range maxKnownPeers {
		file.Peers[chain.PublicKey{byte(i)}] = &knownPeer{Owner: "acme", Addresses: []netip.AddrPort{netip.AddrPortFrom(loopback, uint16(silent))}}
	}
	seed := start(t, owned("globex"))
	n := start(t, func(c *Config) {
		c.KnownPeers, c.Seeds = must(json.Marshal(file)), []string{seed.seed()}
		c.Prefer = func(k chain.PublicKey) bool { return k != chain.PublicKey{7} }
	})
	eventually(t, "a new peer is known", func() bool { return n.OwnerOf(seed.key.Public()) == "globex" })
	n.discovery.mu.Lock()
	defer n.discovery.mu.Unlock()
	if known := n.discovery.known; len(known) != maxKnownPeers || known[chain.PublicKey{7}] != nil {
		t.Errorf("%d peers are known", len(known))
	}
}

func TestClaimsAndSeedsChangeWithoutARestart(t *testing.T) {
	t.Parallel()
	var settings atomic.Pointer[Settings]
	settings.Store(&Settings{})
	other := start(t, nil)
	n := start(t, func(c *Config) {
		c.Live = func() Settings { return *settings.Load() }
		c.resolve = func(context.Context, string, string) ([]netip.Addr, error) { return []netip.Addr{loopback}, nil }
	})
	for _, s := range []Settings{
		{Owner: "acme", Announce: "node.example:8010"},
		{Owner: "globex", Announce: "127.0.0.9:1"},
		{},
	} {
		s.Seeds = []string{n.seed(), other.seed()}
		settings.Store(&s)
		notify(n.discovery.wake)
		eventually(t, fmt.Sprintf("the peer has %+v", s), func() bool {
			return slices.ContainsFunc(other.Peers(), func(p Peer) bool { return p.Owner == s.Owner && p.Announced == s.Announce }) &&
				other.OwnerOf(n.key.Public()) == s.Owner
		})
	}
}

func TestClaimsThatAreNotValidAreLeftOut(t *testing.T) {
	t.Parallel()
	for _, bad := range []string{"Acme", "-a", "a-", "a\n", "<b>", "ä", strings.Repeat("a", 33), "[fd00::1%<b>]:1", "a:+1"} {
		ask := claimsAsk{Owner: bad, Announced: bad, Addrs: [][]byte{[]byte(bad), address.TCP(loopback, 1).Bytes()}}
		if c := ask.valid(mustID(t), false); c.owner != "" || c.announced != "" || len(c.addrs) > 0 {
			t.Errorf("%q: %+v", bad, c)
		}
	}
}

func TestASeedWithAPeerIDFollowsItsName(t *testing.T) {
	t.Parallel()
	other := start(t, nil)
	var lookups atomic.Int32
	n := start(t, func(c *Config) {
		c.Seeds = []string{fmt.Sprintf("/dns4/node.example/tcp/%d/p2p/%s", other.Port(), other.ID())}
		c.resolve = func(_ context.Context, network, _ string) ([]netip.Addr, error) {
			if lookups.Add(1) == 1 || network != "ip4" {
				return []netip.Addr{netip.MustParseAddr("127.0.0.9")}, nil
			}
			return []netip.Addr{loopback}, nil
		}
	})
	waitConnected(t, n, other)
}

func TestASeedWithAPeerIDThatLeadsToNoPeerIsExplained(t *testing.T) {
	t.Parallel()
	foreign := start(t, func(c *Config) { c.Genesis = chain.Sum([]byte("another")) })
	for says, seed := range map[string]string{
		"is another node":           seedAt(foreign.Port(), mustID(t)),
		"another chain":             foreign.seed(),
		"does not accept this node": seedAt(refusingPort(t), mustID(t)),
	} {
		t.Run(says, func(t *testing.T) {
			t.Parallel()
			n := start(t, func(c *Config) { c.Seeds = []string{seed} })
			eventually(t, "the error is reported", func() bool { return strings.Contains(strings.Join(n.SeedErrors(), ""), says) })
		})
	}
}

func TestASeedThatHasDialledThisNodeIsNoError(t *testing.T) {
	t.Parallel()
	var seeds atomic.Pointer[[]string]
	seeds.Store(new([]string))
	n := start(t, func(c *Config) { c.Live = func() Settings { return Settings{Seeds: *seeds.Load()} } })
	other := start(t, nil)
	seed := seedAt(refusingPort(t), other.ID())
	seeds.Store(&[]string{seed})
	eventually(t, "the seed is an error", func() bool {
		reason, _ := n.discovery.errorOf(seed, true)
		return reason != ""
	})
	if err := other.dial(t.Context(), peer.AddrInfo{ID: n.ID(), Addrs: []ma.Multiaddr{address.TCP(loopback, n.Port())}}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "they are peers", func() bool { return n.discovery.isDirectPeer(other.ID()) })
	if reason, known := n.discovery.errorOf(seed, false); reason != "" || !known {
		t.Errorf("the seed is connected, and %q", reason)
	}
}

func TestWhatIsNoSeedIsRefused(t *testing.T) {
	t.Parallel()
	id := mustID(t).String()
	for _, good := range []string{"a:8050", "/dns/a.example./tcp/1/p2p/ID", "/dns6/a/tcp/1/p2p/ID", "/ip4/192.0.2.1/tcp/1/p2p/ID", "/ip6/2001:db8::1/tcp/1/p2p/ID"} {
		if err := CheckSeed(strings.Replace(good, "ID", id, 1)); err != nil {
			t.Error(err)
		}
	}
	if err := CheckSeed("/dns/a/tcp/1/p2p/" + peer.ToCid(mustID(t)).String()); err != nil {
		t.Error(err)
	}
	for _, bad := range []string{
		"a", "/dns/a/tcp/1", "/dns/a/tcp/0/p2p/ID", "/dns/a/udp/1/p2p/ID", "/ip4/a/tcp/1/p2p/ID", "/ip/192.0.2.1/tcp/1/p2p/ID", "/ip4/0.0.0.0/tcp/1/p2p/ID",
		"/dns/a/tcp/1/p2p/IDx", "/dns/a/tcp/1/p2p/ID/p2p-circuit",
	} {
		if CheckSeed(strings.Replace(bad, "ID", id, 1)) == nil {
			t.Errorf("%s is accepted", bad)
		}
	}
}

// FuzzKnownPeers reads the file of known peers as a disk may give it back.
func FuzzKnownPeers(f *testing.F) {
	f.Add(must(os.ReadFile("testdata/peers-v1.json")))
	f.Fuzz(func(t *testing.T, file []byte) {
		peers, _ := readKnown(file)
		for _, k := range peers {
			for _, at := range k.Addresses {
				address.TCP(at.Addr(), int(at.Port()))
			}
		}
	})
}

// A peer that lost the connection has forgotten the claims, also if this node had the next connection before it noticed that.
func TestClaimsAreSentAgainWithANewStream(t *testing.T) {
	t.Parallel()
	other := start(t, nil)
	n := start(t, func(c *Config) { owned("acme")(c); c.Seeds = []string{other.seed()} })
	arrived := func() bool { return len(other.Peers()) == 1 && other.Peers()[0].Owner == "acme" }
	eventually(t, "the claims arrive", arrived)
	delivers(t, other, n, FrameVote, []byte("vote"))
	old := other.link(n.ID())
	old.cancel()
	eventually(t, "they arrive again", func() bool { return other.link(n.ID()) != old && arrived() })
}
