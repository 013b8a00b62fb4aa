package gossip

import (
	"context"
	"net/netip"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/listen"
)

// Limits for one peer that uses this node as a relay. Above the rate of bytes its circuits are read more slowly; none is cut.
const (
	circuitsPerSecond, circuitBurst = 50, 200 // that it asks for
	relayedBytesPerSecond           = 64 << 20
	relayBuffer                     = 32 << 10 // for each direction of a circuit
)

// relayLimits bound a class of circuits.
type relayLimits struct {
	all, perPeer int // circuits; of all, one client may have opened its usual share
	bytes        *rate.Limiter
}

// relay carries circuits between peers that cannot dial each other. Each class has limits of its own, so that other peers can neither
// displace nor slow the circuits between validators, and their circuits with each other leave room for a newcomer, which must hear a quorum.
type relay struct {
	net     *Network
	classes [3]relayLimits // by the number of preferred ends

	mu      sync.Mutex
	carried map[*carried]bool
}

// carried is a circuit through this node.
type carried struct {
	from, to *link
	in       network.Stream // that from has opened
	client   netip.Prefix   // of from
}

func newRelay(n *Network) *relay {
	return &relay{net: n, carried: map[*carried]bool{}, classes: [3]relayLimits{
		{all: 32, perPeer: 8, bytes: rate.NewLimiter(8<<20, 8<<20)},
		{all: 256, perPeer: 32, bytes: rate.NewLimiter(16<<20, 16<<20)},
		{all: 512, perPeer: 48, bytes: rate.NewLimiter(256<<20, 256<<20)},
	}}
}

// limitsOf returns the class of a circuit, which changes when a peer becomes a validator.
func (r *relay) limitsOf(c *carried) *relayLimits {
	return &r.classes[count(r.net.cfg.Prefer(c.from.key))+count(r.net.cfg.Prefer(c.to.key))]
}

// serve connects the peer that opened a stream with the peer that it names, until one of them ends the circuit. A refusal is a reset.
func (r *relay) serve(in network.Stream) {
	defer func() { _ = in.Reset() }()
	from, target := r.net.readCircuitHead(in)
	c := &carried{from, r.net.link(target), in, clientAt(in.Conn().RemoteMultiaddr())}
	if from == nil || c.to == nil || c.to == from || !from.circuits.Allow() || !r.add(c) {
		return
	}
	defer r.remove(c)
	ctx, cancel := context.WithCancel(from.ctx)
	defer cancel()
	out, err := r.net.openCircuit(ctx, target, r.net.protos.relayed, from.id)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _, _ = in.Reset(), out.Reset() })
	var both sync.WaitGroup
	both.Go(func() { defer cancel(); r.forward(ctx, c, c.from, circuit{in}, out) })
	both.Go(func() { defer cancel(); r.forward(ctx, c, c.to, out, circuit{in}) })
	both.Wait()
}

// forward copies what one end of a circuit sends to the other, until that fails.
func (r *relay) forward(ctx context.Context, c *carried, sender *link, from, to circuit) {
	buffer := make([]byte, relayBuffer)
	for {
		size, err := from.Read(buffer)
		if err != nil || sender.relayed.WaitN(ctx, size) != nil || r.limitsOf(c).bytes.WaitN(ctx, size) != nil {
			return
		}
		if _, err := (deadlineWriter{to}).Write(buffer[:size]); err != nil {
			return
		}
	}
}

// add reports whether there is room for a circuit. Two peers have one at most: the new one replaces it, as one of them may have restarted.
func (r *relay) add(c *carried) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	limits := r.limitsOf(c)
	var all, sameClient, atFrom, atTo int
	for other := range r.carried {
		from, to := other.from == c.from || other.to == c.from, other.from == c.to || other.to == c.to
		if from && to {
			_ = other.in.Reset()
		} else if r.limitsOf(other) == limits {
			all, sameClient, atFrom, atTo = all+1, sameClient+count(other.client == c.client), atFrom+count(from), atTo+count(to)
		}
	}
	if all >= limits.all || sameClient >= listen.MaxPerClient(limits.all) || max(atFrom, atTo) >= limits.perPeer {
		return false
	}
	r.carried[c] = true
	return true
}

func count(is bool) int {
	if is {
		return 1
	}
	return 0
}

func (r *relay) remove(c *carried) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.carried, c)
}
