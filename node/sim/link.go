package sim

import (
	"slices"

	"github.com/posnet/posnet/node/replica"
)

const (
	// headerBytes are added to each frame, transaction and piece of an answer.
	headerBytes = 40
	// packetBytes is how much a connection carries before the next one has its turn.
	packetBytes = 1400
	// windowBytes is how much of an answer is queued at once. So much still arrives after its request is cancelled.
	windowBytes = 256 << 10
)

// thinLink carries all that a node receives, as TCP does: each peer's connection loses nothing and keeps its order, and the
// connections share the link evenly.
type thinLink struct {
	*Simulation
	rate   uint64 // bytes a millisecond
	freeAt uint64 // when the last packet has arrived, in microseconds

	connections []*connection // those with parcels, in the order of their turns
}

type connection struct {
	from    *Node
	parcels []parcel
}

// parcel is some bytes that wait for the link.
type parcel struct {
	left    int
	onBytes func(count int) // is called for each packet; it may be nil
	arrived func()
}

// LimitLink makes all that a node receives from now on share a link of so many bytes a millisecond.
func (n *Node) LimitLink(rate uint64) { n.link = &thinLink{Simulation: n.Simulation, rate: rate} }

func (l *thinLink) send(from *Node, p parcel) {
	at := slices.IndexFunc(l.connections, func(c *connection) bool { return c.from == from })
	if at >= 0 {
		l.connections[at].parcels = append(l.connections[at].parcels, p)
		return
	}

	l.connections = append(l.connections, &connection{from: from, parcels: []parcel{p}})
	if len(l.connections) == 1 {
		l.freeAt = max(l.freeAt, 1000*l.Now)
		l.carryPacket()
	}
}

// carryPacket gives the first connection its turn.
func (l *thinLink) carryPacket() {
	c := l.connections[0]
	size := min(c.parcels[0].left, packetBytes)
	l.freeAt += 1000 * uint64(size) / l.rate

	l.After(l.freeAt/1000-l.Now, func() {
		c.parcels[0].left -= size
		p := c.parcels[0]
		if p.left == 0 {
			c.parcels = c.parcels[1:]
		}
		l.connections = l.connections[1:]
		if len(c.parcels) > 0 {
			l.connections = append(l.connections, c)
		}
		if len(l.connections) > 0 {
			l.carryPacket()
		}

		// Last, because these may send.
		if p.onBytes != nil {
			p.onBytes(size)
		}
		if p.left == 0 {
			p.arrived()
		}
	})
}

// sendFrame also tells the receiver when a large frame with a block has begun, as package gossip does.
func (l *thinLink) sendFrame(from, to *Node, kind byte, size int, arrived func()) {
	hasBlock := slices.Contains([]byte{replica.FrameProposal, replica.FrameDraft, replica.FrameShortDraft, replica.FrameTxAnswer}, kind)
	if hasBlock && size > packetBytes {
		l.send(from, parcel{left: headerBytes, arrived: func() {
			to.event(to.life, func() { to.Replica.BlockBegins(from.public.Keys.Peer) })
		}})
	}
	l.send(from, parcel{left: size + headerBytes, arrived: arrived})
}

// download is an answer with blocks that crosses a thin link.
type download struct {
	size, received int
	cancelled      bool
}

// sendAnswer carries an answer window by window, until it has arrived or is cancelled.
func (l *thinLink) sendAnswer(from *Node, d *download, ended func()) {
	if d.received >= d.size || d.cancelled {
		ended()
		return
	}
	l.send(from, parcel{
		left:    min(d.size-d.received, windowBytes),
		onBytes: func(count int) { d.received += count },
		arrived: func() { l.sendAnswer(from, d, ended) },
	})
}
