package gossip

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
)

const (
	maxKnownPeers    = 256
	maxKnownFailures = 10 // failed dials after which a node that has peers gives up on one that is not preferred
)

// knownPeer is a peer that was connected at some time. The exported fields are saved; see [knownFile].
type knownPeer struct {
	attempts
	Addresses []netip.AddrPort `json:"addresses,omitempty"` // for TCP: a dial of QUIC does not fail before its timeout
	Owner     string           `json:"owner,omitempty"`
	Name      string           `json:"name,omitempty"` // host:port, for when the addresses have changed

	lookup nameLookup
}

// remember updates the entry of a connected peer, or adds one if there is room.
func (d *discovery) remember(l *link) {
	claimed := l.claims.Load()
	endpoints := d.endpointsOf(l.id, claimed)
	var dialled netip.AddrPort
	if !d.peers.hasDialled(l.id) {
		dialled = address.TCPEndpoint(d.peers.addrOf(l.id))
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	k := d.known[l.key]
	if k == nil {
		d.evictKnown()
		if len(d.known) >= maxKnownPeers {
			return
		}
		k = new(knownPeer)
		d.known[l.key] = k
	}

	k.failures = 0
	if len(endpoints) > 0 {
		k.Addresses = endpoints
	}
	if claimed != nil {
		k.Owner = claimed.owner
	}
	k.Name = cmp.Or(d.nameOf(l, dialled), k.Name)
}

// endpointsOf returns where a connected peer may be dialled later, the best first. claimed is nil for a node that has
// just connected.
func (d *discovery) endpointsOf(id PeerID, claimed *claims) []netip.AddrPort {
	var addrs []ma.Multiaddr
	if claimed != nil {
		addrs = claimed.addrs
	} else {
		addrs = slices.SortedFunc(slices.Values(d.peers.host.Peerstore().Addrs(id)), ma.Multiaddr.Compare)
	}
	if !d.peers.hasDialled(id) { // the address that this node has dialled works, whatever the peer knows of itself
		addrs = append([]ma.Multiaddr{d.peers.addrOf(id)}, addrs...)
	}

	local := d.peers.isLocal(id)
	var endpoints []netip.AddrPort
	for _, a := range addrs {
		at := address.TCPEndpoint(a)
		usable := at.IsValid() && address.Dialable(a, local)
		if usable && len(endpoints) < maxKnownAddrs && !slices.Contains(endpoints, at) {
			endpoints = append(endpoints, at)
		}
	}
	return endpoints
}

// evictKnown makes room for an entry if there is none: it deletes a peer that is neither preferred nor connected. The
// caller holds mu.
func (d *discovery) evictKnown() {
	for key := range d.known {
		if len(d.known) < maxKnownPeers {
			return
		}
		if !d.gate.Prefer(key) && !d.peers.isConnected(IDOf(key)) {
			delete(d.known, key)
		}
	}
}

// dialKnown starts a round of dials of known peers that no peer has reported lately.
func (d *discovery) dialKnown() {
	now := time.Now()
	alone := d.peers.linkCount() == 0

	d.mu.Lock()
	defer d.mu.Unlock()
	var ready []pendingDial
	for key, k := range d.known {
		id := IDOf(key)
		isCandidate := d.candidates[id] != nil
		if !k.due(now) || isCandidate || !d.isMissing(id) {
			continue
		}
		givenUp := k.failures >= maxKnownFailures && !d.gate.Prefer(key) && !alone
		if !givenUp {
			d.startLookup(k, now)
			ready = append(ready, pendingDial{&k.attempts, peer.AddrInfo{ID: id, Addrs: k.multiaddrs()}})
		}
	}
	d.startRound(d.knownDials, ready)
}

func (k *knownPeer) multiaddrs() (addrs []ma.Multiaddr) {
	for _, at := range slices.Concat(k.lookup.endpoints, k.Addresses) {
		addrs = append(addrs, address.TCP(at.Addr(), int(at.Port())))
	}
	return addrs
}

// ownerOf returns the owner that a known peer claimed last, or "".
func (d *discovery) ownerOf(key chain.PublicKey) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	if k := d.known[key]; k != nil {
		return k.Owner
	}
	return ""
}
