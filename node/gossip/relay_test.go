package gossip

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/gossip/internal/admission"
)

var loopback = netip.MustParseAddr("127.0.0.1")

func seedAt(port int, id PeerID) string { return fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/p2p/%s", port, id) }

func (n *node) seed() string { return seedAt(n.Port(), n.ID()) }

func preferAll(c *Config) { c.Prefer = func(chain.PublicKey) bool { return true } }

// undialled starts a node that dials its seeds, and that no node can dial.
func undialled(t *testing.T, change func(*Config), seeds ...string) *node {
	t.Helper()
	var hidden atomic.Bool
	n := start(t, func(c *Config) {
		if change != nil {
			change(c)
		}
		live := c.Live
		c.Live = func() (s Settings) {
			if live != nil {
				s = live()
			}
			if hidden.Load() {
				s.Seeds = seeds
			}
			return s
		}
	})
	closePorts(n.host)
	hidden.Store(true)
	notify(n.discovery.wake)
	return n
}

// via reports whether n has its connection with another node through a relay.
func (n *node) via(relay, other *node) bool {
	return n.knows(other) && strings.HasSuffix(n.addrOf(other.ID()).String(), "/p2p/"+relay.ID().String()+"/p2p-circuit")
}

// delivers sends a frame until it arrives: one may be lost while a connection is replaced.
func delivers(t *testing.T, from, to *node, kind FrameKind, payload []byte) {
	t.Helper()
	again := rate.Sometimes{Interval: 2 * time.Second}
	eventually(t, "a frame arrives", func() bool {
		again.Do(func() { from.Send(to.ID(), kind, payload) })
		return slices.ContainsFunc(to.got(), func(f receivedFrame) bool { return f.from == from.ID() && bytes.Equal(f.payload, payload) })
	})
}

// cable forwards connections to a port. Once it is cut it carries nothing, and closes nothing.
func cable(t *testing.T, port int) (outside int, cut *atomic.Bool) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); all.Wait() })
	cut = new(atomic.Bool)
	all.Go(func() {
		for {
			a, err := l.Accept()
			if err != nil {
				return
			}
			b, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				_ = a.Close()
				continue
			}
			for _, way := range [][2]net.Conn{{a, b}, {b, a}} {
				context.AfterFunc(t.Context(), func() { _ = way[0].Close() })
				all.Go(func() { _, _ = io.Copy(unlessCut{way[0], cut}, way[1]) })
			}
		}
	})
	return l.Addr().(*net.TCPAddr).Port, cut
}

type unlessCut struct {
	io.Writer
	cut *atomic.Bool
}

func (w unlessCut) Write(b []byte) (int, error) {
	if w.cut.Load() {
		return len(b), nil
	}
	return w.Writer.Write(b)
}

func TestNodesThatCannotDialEachOtherConnectThroughARelay(t *testing.T) {
	t.Parallel()
	relay := start(t, preferAll)
	a := undialled(t, func(c *Config) { preferAll(c); c.Live = func() Settings { return Settings{Owner: "acme"} } }, relay.seed())
	b := undialled(t, preferAll, relay.seed())
	eventually(t, "they are connected, and one of them dialled", func() bool {
		return a.via(relay, b) && b.via(relay, a) && a.hasDialled(b.ID()) != b.hasDialled(a.ID())
	})
	eventually(t, "the peer is listed as relayed, with its owner", func() bool {
		return slices.ContainsFunc(b.Peers(), func(p Peer) bool { return p.ID == a.ID() && p.Relayed && p.Owner == "acme" })
	})
	delivers(t, a, b, FrameProposal, bytes.Repeat([]byte{1}, chain.MaxProposalBytes))
	delivers(t, b, a, FrameProposal, bytes.Repeat([]byte{2}, chain.MaxProposalBytes))
	if _, err := a.askPeers(t.Context(), b.ID()); err != nil {
		t.Errorf("a request through the relay: %v", err)
	}
	if got := relay.got(); len(got) > 0 {
		t.Errorf("the relay received %d frames", len(got))
	}
	_ = a.Close()
	eventually(t, "the circuit is gone", func() bool { return relay.relay.Circuits() == 0 && !b.knows(a) })
}

func TestAnotherRelayTakesOver(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"ends", "vanishes"} {
		t.Run("when the first "+how, func(t *testing.T) {
			t.Parallel()
			first, second := start(t, preferAll), start(t, preferAll)
			port, cut := cable(t, first.Port())
			a, b := undialled(t, preferAll, seedAt(port, first.ID())), undialled(t, preferAll, seedAt(port, first.ID()))
			eventually(t, "they are connected", func() bool { return a.via(first, b) && b.via(first, a) })
			_ = second.dial(t.Context(), peer.AddrInfo{ID: first.ID(), Addrs: []ma.Multiaddr{address.TCP(loopback, port)}})
			for _, n := range []*node{a, b} {
				_ = n.dial(t.Context(), peer.AddrInfo{ID: second.ID(), Addrs: []ma.Multiaddr{address.TCP(loopback, second.Port())}})
				eventually(t, "the second is a direct peer", func() bool { return n.isDirect(second.ID()) })
			}
			if how == "ends" {
				_ = first.Close()
			}
			cut.Store(how == "vanishes")
			eventually(t, "they are connected again", func() bool { return a.via(second, b) && b.via(second, a) })
			delivers(t, a, b, FrameVote, []byte("vote"))
		})
	}
}

func TestADirectConnectionReplacesACircuit(t *testing.T) {
	t.Parallel()
	relay := start(t, nil)
	a, b := undialled(t, nil, relay.seed()), undialled(t, nil, relay.seed())
	eventually(t, "they are connected", func() bool { return a.via(relay, b) && b.via(relay, a) })
	if err := listenOn(a.host, []netip.Addr{loopback}, 0); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the circuit is replaced", func() bool { return a.isDirect(b.ID()) && b.isDirect(a.ID()) && relay.relay.Circuits() == 0 })
	if !a.hasDialled(b.ID()) || b.hasDialled(a.ID()) {
		t.Error("the direction of the connection is wrong")
	}
	delivers(t, a, b, FrameVote, []byte("vote"))
	delivers(t, b, a, FrameVote, []byte("vote"))
}

// Pods of two clusters may have the same private addresses.
func TestAWrongOrSilentAddressDoesNotPreventACircuit(t *testing.T) {
	t.Parallel()
	relay, other := start(t, nil), start(t, nil)
	silent, cut := cable(t, other.Port())
	cut.Store(true)
	a := undialled(t, nil, relay.seed())
	waitConnected(t, relay, a)
	for _, port := range []int{silent, other.Port()} {
		relay.host.Peerstore().AddAddr(a.ID(), address.TCP(loopback, port), time.Hour)
	}
	b := undialled(t, nil, relay.seed())
	eventually(t, "they are connected", func() bool { return b.via(relay, a) })
}

func TestAnOffenceOfARelayedPeerBansOnlyThatPeer(t *testing.T) {
	t.Parallel()
	relay := start(t, nil)
	a, b := undialled(t, nil, relay.seed()), undialled(t, nil, relay.seed())
	eventually(t, "they are connected", func() bool { return a.via(relay, b) && b.via(relay, a) })
	eventually(t, "the sender of oversized votes is banned", func() bool {
		b.Send(a.ID(), FrameVote, make([]byte, MaxVoteBytes+1))
		return a.banned(OffenceOversized) == 1 && !a.isConnected(b.ID())
	})
	if b.dialer.circuits.DialThrough(t.Context(), relay.ID(), a.ID()) == nil {
		t.Error("a banned peer returns through the relay")
	}
	c := undialled(t, nil, relay.seed())
	eventually(t, "the relay still brings other peers", func() bool { return a.via(relay, c) })
}

func TestARelayCarriesOnlyCircuitsBetweenItsDirectPeers(t *testing.T) {
	t.Parallel()
	relay, apart := start(t, nil), start(t, nil)
	a, b := undialled(t, nil, relay.seed()), undialled(t, nil, relay.seed())
	eventually(t, "they are connected", func() bool { return a.via(relay, b) && b.via(relay, a) })
	relay.host.Peerstore().AddAddr(apart.ID(), address.TCP(loopback, apart.Port()), time.Hour)
	for name, way := range map[string][2]PeerID{
		"to a node that is no peer of the relay": {relay.ID(), apart.ID()},
		"to the relay itself":                    {relay.ID(), relay.ID()},
		"back to the sender":                     {relay.ID(), a.ID()},
		"through a circuit":                      {b.ID(), relay.ID()},
	} {
		if a.dialer.circuits.DialThrough(t.Context(), way[0], way[1]) == nil {
			t.Errorf("a circuit %s was made", name)
		}
	}
}

func TestRelayedPeersGetNoMorePlacesThanOneAddress(t *testing.T) {
	t.Parallel()
	relay, validator := start(t, nil), newKey(t)
	n := undialled(t, func(c *Config) {
		c.maxPeers = 6 // 5 places, 4 of them for one address
		c.Prefer = func(k chain.PublicKey) bool { return k == validator.Public() }
	}, relay.seed())
	for range 3 {
		o := undialled(t, nil, relay.seed())
		eventually(t, "a peer is relayed", func() bool { return n.via(relay, o) })
	}
	through := ma.StringCast("/ip4/192.0.2.1/tcp/1/p2p/" + mustID(t).String() + "/p2p-circuit")
	g := n.gate
	if g.Admits(mustID(t), through) || g.Admits(mustID(t), address.TCP(loopback, 1)) {
		t.Error("one client gets the last place by using relays")
	}
	if !g.Admits(mustID(t), ma.StringCast("/ip4/192.0.2.1/tcp/1")) || !g.Admits(IDOf(validator.Public()), through) {
		t.Error("a peer from another address, or a relayed validator, is kept out")
	}
}

func TestRelayedHandshakesAreLimitedAndLeaveThoseOfTheRelayAlone(t *testing.T) {
	t.Parallel()
	validator := newKey(t)
	preferred := func(c *Config) { c.Prefer = func(k chain.PublicKey) bool { return k == validator.Public() } }
	relay := start(t, nil)
	n := undialled(t, preferred, relay.seed())
	waitConnected(t, n, relay)
	unknownOrigin := n.gate.HandshakeOrigin(mustID(t), ma.StringCast("/p2p-circuit"))
	for range admission.MaxHandshakesPerClient {
		scope, err := n.host.Network().ResourceManager().OpenConnection(network.DirInbound, false, unknownOrigin)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(scope.Done)
	}
	stranger := undialled(t, nil, relay.seed())
	waitConnected(t, stranger, relay)
	if stranger.dialer.circuits.DialThrough(t.Context(), relay.ID(), n.ID()) == nil {
		t.Error("a relayed handshake is not counted")
	}
	v := startAs(t, validator, func(c *Config) { c.Seeds = []string{relay.seed()} })
	eventually(t, "a validator connects", func() bool { return v.dialer.circuits.DialThrough(t.Context(), relay.ID(), n.ID()) == nil })
}

func TestOtherPeersCannotKeepANodeFromDiallingAValidator(t *testing.T) {
	t.Parallel()
	for how, crowd := range map[string]func(*testing.T, *node){
		"by connecting": func(t *testing.T, n *node) {
			for range n.cfg.maxPeers {
				other := start(t, nil)
				_ = n.dial(t.Context(), peer.AddrInfo{ID: other.ID(), Addrs: []ma.Multiaddr{address.TCP(loopback, other.Port())}})
				waitConnected(t, n, other)
			}
		},
		"by being reported": func(t *testing.T, n *node) {
			_ = n.discovery.candidateDials.others.Acquire(t.Context(), maxDials)
			n.discovery.mu.Lock()
			defer n.discovery.mu.Unlock()
			for range maxCandidates {
				n.discovery.candidates[mustID(t)] = &candidate{dialing: true}
			}
		},
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			validator := start(t, nil)
			n := start(t, func(c *Config) {
				c.maxPeers, c.Prefer = 2, func(k chain.PublicKey) bool { return k == validator.key.Public() }
			})
			crowd(t, n)
			n.discovery.addCandidates([]peer.AddrInfo{{ID: mustID(t)}, {ID: validator.ID(), Addrs: []ma.Multiaddr{address.TCP(loopback, validator.Port())}}})
			waitConnected(t, n, validator)
		})
	}
}
