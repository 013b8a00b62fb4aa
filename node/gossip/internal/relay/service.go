package relay

import (
	"context"
	"net/netip"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/gossip/internal/deadline"
	"github.com/posnet/posnet/pkg/server/listen"
)

// bufferBytes is the size of the buffer for each direction of a circuit.
const bufferBytes = 32 << 10

// Service carries circuits between the direct peers of this node.
type Service struct {
	cfg Config
	// classes has the limits of circuits with none, one and two preferred ends. So other peers can neither displace nor
	// slow the circuits between validators, and their circuits with each other leave room for a newcomer, which must hear
	// a quorum.
	classes [3]class

	mu      sync.Mutex
	carried map[*carried]bool
}

// class has the limits that some circuits share.
type class struct {
	maxCircuits int
	maxPerPeer  int // circuits with an end at one peer
	bytes       *rate.Limiter
}

// carried is a circuit through this node.
type carried struct {
	source, target *Peer
	in             network.Stream // that the source has opened
	client         netip.Prefix   // that the source connects from
}

func (c *carried) endsAt(p *Peer) bool { return c.source == p || c.target == p }

// usage counts the circuits of a class that compete with a new one.
type usage struct {
	total    int
	byClient int // opened from the client of the new circuit
	atSource int // with an end at the source of the new circuit
	atTarget int // with an end at the target of the new circuit
}

// NewService returns a service that carries no circuit yet.
func NewService(cfg Config) *Service {
	return &Service{
		cfg: cfg,
		classes: [3]class{
			{maxCircuits: 32, maxPerPeer: 8, bytes: rate.NewLimiter(8<<20, 8<<20)},
			{maxCircuits: 256, maxPerPeer: 32, bytes: rate.NewLimiter(16<<20, 16<<20)},
			{maxCircuits: 512, maxPerPeer: 48, bytes: rate.NewLimiter(256<<20, 256<<20)},
		},
		carried: map[*carried]bool{},
	}
}

// Serve handles a stream of [Config.ToRelay]. It connects the peer that opened the stream with the peer that it names,
// until one of them ends the circuit. A refusal is a reset.
func (s *Service) Serve(in network.Stream) {
	defer func() { _ = in.Reset() }()
	source, targetID, err := s.cfg.acceptCircuit(circuit{in})
	if err != nil {
		return
	}
	target := s.cfg.Peer(targetID)
	if target == nil || target == source {
		return
	}
	if !source.circuits.Allow() {
		return
	}

	c := &carried{source: source, target: target, in: in, client: address.Client(in.Conn().RemoteMultiaddr())}
	if !s.servesBothEnds(c) {
		return
	}
	added := s.add(c)
	if !added {
		return
	}
	defer s.remove(c)
	s.carry(c)
}

// carry opens the stream to the target, and copies both ways until one of them fails.
func (s *Service) carry(c *carried) {
	ctx, cancel := context.WithCancel(c.source.connected)
	defer cancel()
	in := circuit{c.in}
	out, err := s.cfg.openCircuit(ctx, c.target.id, s.cfg.FromRelay, c.source.id)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() {
		_ = in.Reset()
		_ = out.Reset()
	})

	var both sync.WaitGroup
	both.Go(func() {
		defer cancel()
		s.forward(ctx, c, c.source, in, out)
	})
	both.Go(func() {
		defer cancel()
		s.forward(ctx, c, c.target, out, in)
	})
	both.Wait()
}

// forward copies what one end of a circuit sends to the other, until that fails.
func (s *Service) forward(ctx context.Context, c *carried, sender *Peer, from, to circuit) {
	buffer := make([]byte, bufferBytes)
	w := deadline.Writer(to)
	for {
		size, err := from.Read(buffer)
		if err != nil {
			return
		}
		if err := sender.bytes.WaitN(ctx, size); err != nil {
			return
		}
		if err := s.classOf(c).bytes.WaitN(ctx, size); err != nil {
			return
		}
		if !s.servesBothEnds(c) {
			return
		}
		if _, err := w.Write(buffer[:size]); err != nil {
			return
		}
	}
}

func (s *Service) servesBothEnds(c *carried) bool {
	return s.cfg.Serves(c.source.key) && s.cfg.Serves(c.target.key)
}

// classOf returns the class of a circuit, which changes when a peer becomes a validator.
func (s *Service) classOf(c *carried) *class {
	preferredEnds := 0
	if s.cfg.Gate.Prefer(c.source.key) {
		preferredEnds++
	}
	if s.cfg.Gate.Prefer(c.target.key) {
		preferredEnds++
	}
	return &s.classes[preferredEnds]
}

// add records a circuit, and reports whether there was room for it. Two peers have one circuit at most: a new one ends
// their old one, as one of them may have restarted.
func (s *Service) add(c *carried) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	class := s.classOf(c)
	var used usage
	for other := range s.carried {
		switch {
		case other.endsAt(c.source) && other.endsAt(c.target):
			_ = other.in.Reset()
		case s.classOf(other) == class:
			used.count(other, c)
		}
	}

	if !class.hasRoom(used) {
		return false
	}
	s.carried[c] = true
	return true
}

// count adds a circuit that competes with the new circuit c.
func (u *usage) count(other, c *carried) {
	u.total++
	if other.client == c.client {
		u.byClient++
	}
	if other.endsAt(c.source) {
		u.atSource++
	}
	if other.endsAt(c.target) {
		u.atTarget++
	}
}

func (c *class) hasRoom(used usage) bool {
	return used.total < c.maxCircuits &&
		used.byClient < listen.MaxPerClient(c.maxCircuits) &&
		used.atSource < c.maxPerPeer &&
		used.atTarget < c.maxPerPeer
}

func (s *Service) remove(c *carried) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.carried, c)
}

// Circuits returns the number of circuits that the service carries.
func (s *Service) Circuits() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.carried)
}
