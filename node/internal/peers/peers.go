// Package peers connects a running node to its peers. Package gossip carries bytes and knows no chain; this package
// says where they go:
//
//	consensus frames       to the event loop          peers.go
//	transactions           to and from the pool       pool.go
//	requests of peers      answered from the store    block_server.go
//	blocks that it lacks   fetched by the catch-up    catchup.go
//	who is a member        read from the state        roster.go
package peers

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// Config is what [NewNetwork] needs. Its functions are called from many goroutines, once the network is started.
type Config struct {
	// Gossip has the key, addresses and seeds of the node. NewNetwork sets the handlers.
	Gossip gossip.Config

	View      func() *replica.View // the state that the event loop published last
	Deliver   func(Frame) bool     // queues a frame for the event loop, or returns false if there is no room
	Connected func(peer string)    // reports that frames can be sent to a peer; it must not block

	Pool     func() *mempool.Pool
	Accepted func(transactions int) // counts transactions of peers that the pool accepts
	Refused  func(error)            // counts one that no honest peer sends

	Blocks BlockServer
	Log    *slog.Logger
}

// Frame is a consensus message of a peer whose key the transport has proven. Its payload is not verified.
type Frame struct {
	Peer      string
	Key       chain.PublicKey
	Validator bool // whether Key belongs to a validator of the current set
	Kind      byte
	Payload   []byte
	Refused   func(error) // is called if the replica refuses the frame; may be nil

	// Closed marks the end of the peer's frames, and is no message: the last connection to it has closed. It waits in the
	// same queue, because a frame that is handled after it shows that the peer is back.
	Closed bool
	// BlockBegins is no message either: the peer's next frame has begun to arrive, and has a block.
	BlockBegins bool
}

// NewNetwork creates the network of a node. It connects to no peer until it is started: what the replica sends while
// it recovers is repeated for new peers.
func NewNetwork(cfg Config) (*gossip.Network, error) {
	frames := &frameHandler{view: cfg.View, deliver: cfg.Deliver, connected: cfg.Connected, log: cfg.Log}
	txs := &poolHandler{pool: cfg.Pool, accepted: cfg.Accepted, refused: cfg.Refused}

	config := cfg.Gossip
	config.Prefer = frames.isValidator
	config.IsFarBehind = func(key chain.PublicKey) bool { return slices.Contains(cfg.View().FarBehind, key) }
	config.OnFrame = frames.onFrame
	config.OnBlockBegins = frames.onBlockBegins
	config.OnPeer = frames.onPeer
	config.OnStreamLost = func(id gossip.PeerID) { cfg.Connected(string(id)) }
	config.Admit = txs.admit
	config.Pending = txs.pending
	config.Blocks = cfg.Blocks

	net, err := gossip.New(config)
	if err != nil {
		return nil, fmt.Errorf("join the network: %w", err)
	}
	frames.misbehaved = net.Misbehaved
	return net, nil
}

// ExpectValidators makes a network look for peers until it has as many as there are other validators in the set.
func ExpectValidators(net *gossip.Network, set *stake.Set, self chain.Address) {
	others := set.Len()
	if _, member := set.Index(self); member {
		others--
	}
	net.SetExpectedPeers(others)
}

// frameHandler passes consensus frames to the event loop, and reports the peers whose frames are invalid.
type frameHandler struct {
	view       func() *replica.View
	deliver    func(Frame) bool
	connected  func(peer string)
	misbehaved func(gossip.PeerID, gossip.Offence)
	log        *slog.Logger
}

func (h *frameHandler) isValidator(key chain.PublicKey) bool {
	_, ok := h.view().Set.ByPeer(key)
	return ok
}

func (h *frameHandler) onPeer(id gossip.PeerID, up bool) {
	if up {
		h.connected(string(id))
		return
	}
	if key, err := gossip.KeyOf(id); err == nil {
		// If there is no room, the node waits once for that forger.
		h.deliver(Frame{Peer: string(id), Key: key, Validator: h.isValidator(key), Closed: true})
	}
}

func (h *frameHandler) onBlockBegins(from gossip.PeerID) {
	if key, err := gossip.KeyOf(from); err == nil && h.isValidator(key) {
		// If there is no room, the node does not wait for that block.
		h.deliver(Frame{Peer: string(from), Key: key, Validator: true, BlockBegins: true})
	}
}

func (h *frameHandler) onFrame(from gossip.PeerID, kind gossip.FrameKind, payload []byte) bool {
	key, err := gossip.KeyOf(from)
	if err != nil {
		return true // cannot happen: the transport has verified the id
	}
	return h.deliver(Frame{
		Peer:      string(from),
		Key:       key,
		Validator: h.isValidator(key),
		Kind:      byte(kind),
		Payload:   payload,
		Refused:   func(err error) { h.onRefused(from, kind, err) },
	})
}

func (h *frameHandler) onRefused(from gossip.PeerID, kind gossip.FrameKind, err error) {
	h.log.Debug("frame refused", "peer", from.String(), "kind", strconv.Itoa(int(kind)), "error", err)
	switch {
	case errors.Is(err, chain.ErrEncoding), errors.Is(err, chain.ErrTooLarge):
		h.misbehaved(from, gossip.OffenceMalformed)
	case errors.Is(err, replica.ErrHostile):
		h.misbehaved(from, gossip.OffenceInvalid)
	}
}
