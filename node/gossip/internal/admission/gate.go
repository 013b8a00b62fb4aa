// Package admission decides which peers may connect, and how much they may use.
//
// A connection passes two checks. Before its handshake only its address is known, and the resource manager
// ([NewResourceManager]) limits the handshakes of each client. After the handshake its peer id is proven, and the [Gate]
// judges that. Direct and relayed connections pass the same checks. [Bans] keeps the offences of peers for the gate.
//
// The package only decides: it neither opens nor closes connections.
package admission

import (
	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/gossip/internal/peerid"
	"github.com/posnet/posnet/pkg/server/listen"
)

// Gate refuses peers that are banned, are not allowed, have no Ed25519 key, or for which there is no place. All fields are
// required, and the functions must be safe for concurrent use.
type Gate struct {
	// MaxPeers is the number of places for peers that are not preferred. There are twice as many in all.
	MaxPeers int
	// Prefer reports whether the peer with a node key is preferred, as validators are.
	Prefer func(chain.PublicKey) bool
	Bans   *Bans
	// Allows reports whether a peer may be connected at all. A private node allows few.
	Allows func(peer.ID) bool
	// OnRefusal receives a peer that has dialled this node and is not allowed.
	OnRefusal func(peer.ID)

	// HasPlace reports whether a peer is connected, and so occupies a place.
	HasPlace func(peer.ID) bool
	// Connected lists the peers that occupy a place.
	Connected func() []peer.ID
	// AddrOf returns the remote address of a connected peer.
	AddrOf func(peer.ID) ma.Multiaddr
}

// Admits reports whether a peer may connect. from is the address of a peer that dials this node, and nil for one that
// this node dials.
func (g *Gate) Admits(id peer.ID, from ma.Multiaddr) bool {
	key, err := peerid.Key(id)
	switch {
	case err != nil || g.Bans.Banned(id) || !g.Allows(id):
		return false
	case g.HasPlace(id):
		return true
	case len(g.Connected()) >= 2*g.MaxPeers:
		return false
	case g.Prefer(key):
		return true
	}
	return g.hasPlaceForOther(from)
}

// hasPlaceForOther reports whether there is a place for one more peer that is not preferred.
func (g *Gate) hasPlaceForOther(from ma.Multiaddr) bool {
	others := g.countOthers(from)
	if from == nil {
		return others.total < g.MaxPeers
	}

	inbound := listen.MaxPerClient(g.MaxPeers) // the other places are for peers that this node dials
	perClient := listen.MaxPerClient(inbound)
	if address.IsRelayed(from) { // it may be the same client as any other
		return others.total < perClient
	}
	withinShare := others.sameClient == 0 || others.sameClient+others.relayed < perClient
	return others.total < inbound && withinShare
}

// occupancy counts the connected peers that are not preferred.
type occupancy struct {
	total      int
	relayed    int
	sameClient int // connected directly, from the same client as the peer that asks for a place
}

func (g *Gate) countOthers(from ma.Multiaddr) (others occupancy) {
	for _, id := range g.Connected() {
		if g.Prefers(id) {
			continue
		}
		others.total++
		switch addr := g.AddrOf(id); {
		case address.IsRelayed(addr):
			others.relayed++
		case address.Client(addr) == address.Client(from):
			others.sameClient++
		}
	}
	return others
}

// Wants reports whether this node should dial a peer that is not connected: it is allowed and not banned, and there is
// room for it. Other peers cannot take the room of preferred ones.
func (g *Gate) Wants(id peer.ID) bool {
	if g.Bans.Banned(id) || !g.Allows(id) {
		return false
	}
	places := g.MaxPeers
	if g.Prefers(id) {
		places *= 2
	}
	return len(g.Connected()) < places
}

// Prefers reports whether the peer with an id is preferred.
func (g *Gate) Prefers(id peer.ID) bool {
	key, err := peerid.Key(id)
	return err == nil && g.Prefer(key)
}

// HidesOrigin reports whether a peer is relayed and not preferred. Its own address is unknown, so it gets no part of what
// is shared out by address.
func (g *Gate) HidesOrigin(id peer.ID, at ma.Multiaddr) bool {
	return address.IsRelayed(at) && !g.Prefers(id)
}

// unknownOrigin is the one client that the handshakes of all peers that hide their origin count as.
var unknownOrigin = ma.StringCast("/ip4/0.0.0.0")

// HandshakeOrigin returns the address against which the handshake of a peer counts. For a relayed peer, that is the
// relay's only if the peer is preferred: others must not keep the relay or validators out.
func (g *Gate) HandshakeOrigin(id peer.ID, at ma.Multiaddr) ma.Multiaddr {
	if g.HidesOrigin(id, at) {
		return unknownOrigin
	}
	return at
}

// InterceptPeerDial implements connmgr.ConnectionGater.
func (g *Gate) InterceptPeerDial(id peer.ID) bool { return g.Admits(id, nil) }

// InterceptAddrDial implements connmgr.ConnectionGater.
func (*Gate) InterceptAddrDial(peer.ID, ma.Multiaddr) bool { return true }

// InterceptAccept implements connmgr.ConnectionGater. The id of a peer that dials is known only after the handshake.
func (*Gate) InterceptAccept(network.ConnMultiaddrs) bool { return true }

// InterceptSecured implements connmgr.ConnectionGater.
func (g *Gate) InterceptSecured(dir network.Direction, id peer.ID, c network.ConnMultiaddrs) bool {
	if dir != network.DirInbound {
		return g.Admits(id, nil)
	}
	if !g.Allows(id) {
		g.OnRefusal(id)
		return false
	}
	return g.Admits(id, c.RemoteMultiaddr())
}

// InterceptUpgraded implements connmgr.ConnectionGater.
func (*Gate) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) { return true, 0 }
