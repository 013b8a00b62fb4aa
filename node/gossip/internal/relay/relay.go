// Package relay connects two peers that cannot dial each other through a third one.
//
//	Client ── Config.ToRelay ──> Service ── Config.FromRelay ──> Client
//
// Every node is both: its [Service] carries circuits between its direct peers, and its [Client] is its own end of
// circuits. A circuit is two streams that the relay copies into each other. Each begins with the 32 bytes of the node key
// at the far end. The ends then run a Noise handshake, so the relay can neither read the traffic nor pass one peer off as
// another. A circuit never runs through another circuit.
//
// A restarted validator votes only after it has heard from a quorum itself, so every two validators need a connection.
// libp2p's relay does not fit: it limits bytes by cutting the circuit, cannot favour validators, and a dial through a
// vanished relay blocks dials through others.
package relay

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/admission"
)

// Config is all that relaying needs from its node. All fields are required.
type Config struct {
	// ToRelay is the protocol of the stream that a client opens, and FromRelay of the one that the relay opens.
	ToRelay, FromRelay protocol.ID
	// Gate admits relayed connections as it does direct ones, and knows the preferred peers.
	Gate *admission.Gate
	// Serves reports whether this node carries circuits with an end at the peer that has a node key. A circuit ends when
	// that changes.
	Serves func(chain.PublicKey) bool
	// HandshakeTimeout limits the handshake of a circuit that another peer has opened.
	HandshakeTimeout time.Duration

	// OpenStream opens a stream to a connected peer. It must not dial.
	OpenStream func(context.Context, peer.ID, protocol.ID) (network.Stream, error)
	// Peer returns the state of a connected peer, and nil for any other.
	Peer func(peer.ID) *Peer
	// EnsurePeer returns the state of a peer that has opened a stream, which may happen before the node has noticed its
	// connection. It returns nil if the node is closing.
	EnsurePeer func(peer.ID) *Peer
}

// Limits for one peer that uses this node as a relay. Above the rate of bytes its circuits are read more slowly; none is
// cut.
const (
	circuitsPerSecond, circuitBurst = 50, 200
	bytesPerSecond                  = 64 << 20
)

// Peer is what a relay keeps about a peer for as long as that is connected.
type Peer struct {
	id        peer.ID
	key       chain.PublicKey
	connected context.Context // ends when the peer disconnects
	circuits  *rate.Limiter   // of the circuits that the peer asks for
	bytes     *rate.Limiter   // of the bytes that the peer sends through this node
}

// NewPeer returns the state of a peer that has just connected. ctx must end when it disconnects.
func NewPeer(ctx context.Context, id peer.ID, key chain.PublicKey) *Peer {
	return &Peer{
		id:        id,
		key:       key,
		connected: ctx,
		circuits:  rate.NewLimiter(circuitsPerSecond, circuitBurst),
		bytes:     rate.NewLimiter(bytesPerSecond, bytesPerSecond),
	}
}
