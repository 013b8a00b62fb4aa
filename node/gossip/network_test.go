package gossip

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"go.uber.org/goleak"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/pkg/telemetry"
)

// idleConfig has callbacks that do nothing.
func idleConfig(t testing.TB) Config {
	t.Helper()
	return Config{
		Key: newKey(t), Genesis: testGenesis, ListenIP: "127.0.0.1",
		OnFrame: func(PeerID, FrameKind, []byte) bool { return true }, OnPeer: func(PeerID, bool) {},
		Admit: func(PeerID, [][]byte) []error { return nil }, Pending: func(bool, int) []Pending { return nil },
	}
}

func TestANetworkDoesNothingBeforeItsStart(t *testing.T) { // counts goroutines: not in parallel
	before := goleak.IgnoreCurrent()
	cfg := idleConfig(t)
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	other := mustID(t)
	n.Broadcast(FrameVote, []byte("vote"))
	n.SetPeerHeight(other, 7)
	n.SetExpectedPeers(3)
	n.PublishTxs([]byte("tx"))
	n.Misbehaved(other, OffenceOversized)
	n.Send(other, FrameVote, nil)
	if len(n.Peers()) != 0 || n.Port() != 0 || len(n.IPs(nil)) != 0 {
		t.Error("there is neither a peer nor a port before the start")
	}
	if _, err := n.FetchBlocks(t.Context(), other, 1, 1); err == nil {
		t.Error("nothing can be fetched before the start")
	}
	if id := IDOf(cfg.Key.Public()); n.ID() != id {
		t.Errorf("the peer id is %s, want %s", n.ID(), id)
	}
	goleak.VerifyNone(t, before)
	for range 2 {
		if err := n.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	}
	if n.Start() == nil {
		t.Error("a closed network was started")
	}
	goleak.VerifyNone(t, before)
}

// libp2p does not wait for its dials when it closes, so a dial may have chosen its transport just before.
func TestADialThatOutlivesTheNetworkOpensNoSocket(t *testing.T) { // counts goroutines: not in parallel
	before := goleak.IgnoreCurrent()
	n := start(t, nil)
	at := address.QUIC(netip.IPv6Loopback(), n.Port()) // the node has no socket of this family yet
	chosen := n.host.Network().(*swarm.Swarm).TransportForDialing(at)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := chosen.Dial(ctx, at, mustID(t)); !errors.Is(err, swarm.ErrSwarmClosed) {
		t.Errorf("the dial ended with %v, want %v", err, swarm.ErrSwarmClosed)
	}
	goleak.VerifyNone(t, before)
}

func TestANetworkStartsOnceAndClosesInAnyState(t *testing.T) {
	t.Parallel()
	first := start(t, nil)
	if first.Start() == nil {
		t.Error("a network was started twice")
	}
	if ips := first.IPs(nil); len(ips) != 1 || ips[0] != netip.MustParseAddr("127.0.0.1") {
		t.Errorf("the second start ended the first: it listens on %v", ips)
	}
	cfg := idleConfig(t)
	cfg.Port = first.Port()
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if n.Start() == nil {
		t.Error("two networks listen on one port")
	}
	for range 2 {
		if err := n.Close(); err != nil {
			t.Errorf("close after a failed start: %v", err)
		}
	}
}

func TestPeersReportTheirVersion(t *testing.T) {
	t.Parallel()
	first := start(t, nil)
	second := connect(t, first)
	waitConnected(t, first, second)
	eventually(t, "the version is known", func() bool {
		p := second.Peers()
		return len(p) == 1 && p[0].Version == telemetry.Build().Version
	})
	for told, want := range map[string]string{"posnet/v0.2.0": "v0.2.0", "posnet": "", "other/v1": "", "posnet/\x1b[2J": "", "posnet/" + strings.Repeat("9", 99): ""} {
		if err := second.host.Peerstore().Put(first.ID(), "AgentVersion", told); err != nil {
			t.Fatal(err)
		}
		if got := second.versionOf(first.ID()); got != want {
			t.Errorf("%q is version %q, want %q", told, got, want)
		}
	}
}
