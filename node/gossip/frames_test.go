package gossip

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
)

func TestFramesArriveInOrderAndWhole(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	b := connect(t, a)
	waitConnected(t, a, b)
	proposal := bytes.Repeat([]byte("block"), 200_000)
	a.Broadcast(FrameProposal, proposal)
	for i := range 500 {
		a.Send(b.ID(), FrameVote, fmt.Appendf(nil, "vote %d", i))
	}
	b.Send(a.ID(), FrameEvidence, nil)
	eventually(t, "all frames are there", func() bool { return len(b.got()) == 501 && len(a.got()) == 1 })
	got := b.got()
	if got[0].kind != FrameProposal || !bytes.Equal(got[0].payload, proposal) || got[0].from != a.ID() {
		t.Fatalf("the proposal came as %s of %d bytes", got[0].kind, len(got[0].payload))
	}
	for i := range 500 {
		if want := fmt.Sprintf("vote %d", i); string(got[i+1].payload) != want {
			t.Fatalf("number %d: want %q, got %q", i, want, got[i+1].payload)
		}
	}
	if key, err := KeyOf(got[0].from); err != nil || key != a.key.Public() {
		t.Fatalf("the peer's key is its node key: %v, %v", key, err)
	}
}

func TestFramesDroppedByTheCallbackAreCounted(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	b := connect(t, a)
	waitConnected(t, a, b)
	b.mu.Lock()
	b.busy = true
	b.mu.Unlock()
	a.Broadcast(FrameVote, []byte("lost"))
	eventually(t, "the loss is counted", func() bool { return b.counted("posnet_peer_messages_dropped_total", "in", "vote") == 1 })
}

func TestAPeerThatEndsIsReportedOnceAndFoundAgainWithAnotherPort(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	seed := a.api(t)
	key := newKey(t)
	again := func() *node { return startAs(t, key, func(c *Config) { c.Seeds = []string{seed} }) }
	b := again()
	waitConnected(t, a, b)
	// Close ends listeners and connections in any order, so a could dial b once more, and would rightly report that.
	listeners := b.host.Network().(*swarm.Swarm)
	listeners.ListenClose(listeners.ListenAddresses()...)
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a knows that b is gone", func() bool { return len(a.peerIDs()) == 0 })
	b = again()
	waitConnected(t, a, b)
	a.Broadcast(FrameVote, []byte("welcome back"))
	eventually(t, "b receives frames of a again", func() bool { return len(b.got()) == 1 })
	a.mu.Lock()
	defer a.mu.Unlock()
	if fmt.Sprint(a.events) != "[true false true]" {
		t.Fatalf("want OnPeer with up, down, up, got %v", a.events)
	}
}

func TestALateEventOfALostConnectionKeepsTheNewLink(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	b := connect(t, a)
	waitConnected(t, a, b)
	l := a.link(b.ID())

	a.connectionChanged(event.EvtPeerConnectednessChanged{Peer: b.ID(), Connectedness: network.NotConnected})

	if l.ctx.Err() != nil {
		t.Fatal("the link of a connected peer has ended")
	}
}

func TestARestartIsNoticedWhileTheOldConnectionSeemsAlive(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	b := start(t, func(c *Config) { c.Seeds, c.Blocks = []string{a.api(t)}, states{base: 50} })
	waitConnected(t, a, b)
	l := a.link(b.ID())
	eventually(t, "b said hello, and where its blocks begin", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.processID == b.processID && l.base.Load() == 50
	})
	// The same key in another process with older blocks, while the first connection is still open.
	c := startAs(t, b.key, func(c *Config) { c.Seeds, c.Blocks = []string{a.api(t)}, states{base: 5} })
	eventually(t, "a speaks to the new process", func() bool {
		a.Broadcast(FrameVote, []byte("who is there?"))
		return len(c.got()) > 0
	})
	eventually(t, "a knows of its older blocks", func() bool {
		peers := a.Peers()
		return len(peers) == 1 && peers[0].Base == 5
	})
	for _, conn := range a.host.Network().ConnsToPeer(b.ID()) {
		if !address.IP(conn.RemoteMultiaddr()).IsLoopback() {
			t.Fatalf("a connection from elsewhere: %s", conn.RemoteMultiaddr())
		}
	}
}

func TestNodesOfTwoNetworksPart(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	stranger := start(t, func(c *Config) { c.Genesis[0]++ })
	if err := stranger.dial(t.Context(), a.host.Peerstore().PeerInfo(a.ID())); err != nil {
		t.Logf("refused at once: %v", err)
	}
	eventually(t, "one of them hangs up for the genesis", func() bool {
		return a.banned(OffenceWrongGenesis)+stranger.banned(OffenceWrongGenesis) > 0 && !a.isConnected(stranger.ID())
	})
	for _, n := range []*node{a, stranger} {
		n.mu.Lock()
		if len(n.events) != 0 || len(n.frames) != 0 {
			t.Errorf("a node of another network became a peer: %v", n.events)
		}
		n.mu.Unlock()
	}
}

func TestPeersLearnPeers(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	b := connect(t, a)
	waitConnected(t, a, b)
	c := connect(t, a) // knows of a alone
	waitConnected(t, b, c)
	waitConnected(t, a, c)
	c.SetPeerHeight(b.ID(), 42)
	found := false
	for _, p := range c.Peers() {
		if p.ID == b.ID() {
			found = p.Key == b.key.Public() && p.Height == 42 && p.Addr != "" && !p.Since.IsZero()
		}
	}
	if !found {
		t.Fatalf("want b with its key, height and address among %+v", c.Peers())
	}
	eventually(t, "the latency is measured", func() bool {
		for _, p := range c.Peers() {
			if p.Latency == 0 {
				return false
			}
		}
		return true
	})
}

func TestMaxPeersRefusesOthersAndAdmitsPreferredPeers(t *testing.T) {
	t.Parallel()
	friendKey := newKey(t)
	a := start(t, func(c *Config) {
		c.maxPeers = 1
		c.Prefer = func(k chain.PublicKey) bool { return k == friendKey.Public() }
	})
	seed := a.api(t)
	b := start(t, func(c *Config) { c.Seeds = []string{seed} })
	waitConnected(t, a, b)
	stranger := start(t, nil)
	if err := stranger.dial(t.Context(), a.host.Peerstore().PeerInfo(a.ID())); err == nil {
		eventually(t, "the stranger is turned away", func() bool { return !stranger.isConnected(a.ID()) })
	}
	friend := startAs(t, friendKey, func(c *Config) { c.Seeds = []string{seed} })
	waitConnected(t, a, friend)
	if a.knows(stranger) {
		t.Fatal("the stranger got in")
	}
}
