package gossip

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/telemetry"
)

// pingInterval is the time between two measurements of the latency of a peer.
const pingInterval = 30 * time.Second

// Peer is a connected peer.
type Peer struct {
	ID      PeerID
	Key     chain.PublicKey // its node key, proven by the handshake
	Addr    string          // remote multiaddr of the connection
	Inbound bool            // the peer dialled
	Relayed bool            // the connection runs through another peer
	Since   time.Time
	Latency time.Duration // round trip time; 0 until measured
	Height  uint64        // set by SetPeerHeight; a claim of the peer
	Base    uint64        // first height whose block it has; a claim of the peer, 1 by default
	Version string        // of its program; a claim of the peer, empty if it makes none

	// Claims of the peer that are valid by [CheckOwner] and [ParseAnnounced], or empty.
	Owner, Announced string
}

// Peers lists the connected peers, ordered by peer id.
func (n *Network) Peers() []Peer {
	var out []Peer
	for _, l := range n.peerLinks() {
		addr, claimed := n.addrOf(l.id), l.claimed()
		out = append(out, Peer{
			ID: l.id, Key: l.key, Addr: addr.String(), Inbound: l.inbound(), Relayed: isRelayed(addr), Since: l.since,
			Latency: time.Duration(l.latency.Load()), Height: l.height.Load(), Base: max(l.base.Load(), 1), Version: n.versionOf(l.id),
			Owner: claimed.owner, Announced: claimed.announced,
		})
	}
	return out
}

// isRelayed reports whether an address is that of a connection through another peer.
func isRelayed(a ma.Multiaddr) bool { return len(a) > 0 && a[len(a)-1].Code() == ma.P_CIRCUIT }

// connOf is the first direct connection of a peer, or else its newest; nil without one.
func (n *Network) connOf(id PeerID) (conn network.Conn) {
	for _, conn = range n.host.Network().ConnsToPeer(id) {
		if !isRelayed(conn.RemoteMultiaddr()) {
			break
		}
	}
	return conn
}

// addrOf is the remote address of [Network.connOf], nil without one. That of a relayed connection begins with the relay's.
func (n *Network) addrOf(id PeerID) ma.Multiaddr {
	if c := n.connOf(id); c != nil {
		return c.RemoteMultiaddr()
	}
	return nil
}

// userAgent is the name and version of this program that peers receive.
func userAgent() string { return agentName + telemetry.Build().Version }

const (
	agentName  = "posnet/"
	maxVersion = 64 // bytes
)

func (n *Network) versionOf(id PeerID) string {
	agent, _ := n.host.Peerstore().Get(id, "AgentVersion") // fails if it reported none
	name, _ := agent.(string)
	version, ok := strings.CutPrefix(name, agentName)
	if !ok || len(version) > maxVersion || strings.ContainsFunc(version, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return ""
	}
	return version
}

// SetPeerHeight records the height that a connected peer claims. For any other peer, and before Start, it does nothing.
func (n *Network) SetPeerHeight(id PeerID, height uint64) {
	if l := n.link(id); l != nil {
		l.height.Store(height)
	}
}

// peerLinks lists the links of the peers between OnPeer(true) and OnPeer(false), ordered by peer id.
func (n *Network) peerLinks() []*link {
	n.mu.Lock()
	defer n.mu.Unlock()
	var out []*link
	for _, l := range n.links {
		if l.announced {
			out = append(out, l)
		}
	}
	slices.SortFunc(out, func(a, b *link) int { return cmp.Compare(a.id, b.id) })
	return out
}

func (n *Network) peerIDs() (ids []PeerID) {
	for _, l := range n.peerLinks() {
		ids = append(ids, l.id)
	}
	return ids
}

// maintainLinks does what is due for each peer, once a second.
func (n *Network) maintainLinks() {
	for pause(n.ctx, discoveryInterval) {
		n.sendClaims()
		for _, l := range n.peerLinks() {
			n.discovery.remember(l)
			n.discovery.preferDirect(l)
		}
	}
}

func (n *Network) measureLatency() {
	for pause(n.ctx, pingInterval) {
		for _, id := range n.peerIDs() {
			n.ping(n.ctx, id)
		}
	}
}

func (n *Network) ping(ctx context.Context, id PeerID) {
	ctx, cancel := context.WithTimeout(network.WithNoDial(ctx, "only peers are measured"), 5*time.Second)
	defer cancel()
	r, ok := <-ping.Ping(ctx, n.host, id)
	if l := n.link(id); l != nil && ok && r.Error == nil {
		l.latency.Store(int64(r.RTT))
	}
}
