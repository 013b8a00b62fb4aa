package gossip

import (
	"bufio"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
)

const (
	openTimeout  = 10 * time.Second
	writeTimeout = 10 * time.Second // for a chunk
	maxFailures  = 4                // broken streams in a row before the peer is disconnected
	stableAfter  = 10 * time.Second // a stream that lasted this long does not count as a failure
)

// Limits for the consensus frames of a peer. Above them its stream is read more slowly, and flow control slows the sender.
const (
	framesPerSecond, frameBurst = 2000, 8000
	bytesPerSecond              = 32 << 20
)

// link is the state of one connected peer: a stream each way for consensus frames, its limits, and what it claims.
type link struct {
	net       *Network
	id        PeerID
	key       chain.PublicKey
	ctx       context.Context // ends when the peer disconnects
	cancel    context.CancelFunc
	announced bool // between OnPeer(true) and OnPeer(false); guarded by net.mu
	out       *outbox
	since     time.Time

	frames, bytes, requests, mesh *rate.Limiter // of what the peer sends
	circuits, relayed             *rate.Limiter // of what it sends through this node: new circuits, and bytes
	direct                        attempts      // while it is relayed; guarded by net.discovery.mu

	activeRequests atomic.Int32
	height         atomic.Uint64
	base           atomic.Uint64
	latency        atomic.Int64
	claims         atomic.Pointer[claims]          // nil until the peer has sent them
	reported       atomic.Pointer[[]peer.AddrInfo] // its direct peers, when it was asked last
	sentClaims     atomic.Value                    // the encoded claims of this node that the peer has, as a string

	mu        sync.Mutex
	in        network.Stream // the peer's consensus stream to this node
	processID [processIDBytes]byte
}

// ensureLink returns the link of a peer, and makes one if there is none; nil if the network is not running. The link may be
// one that is ending; [link.end] then makes the next one.
func (n *Network) ensureLink(id PeerID) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.links[id]
	if !n.running() || l != nil {
		return l
	}
	l = &link{
		net: n, id: id, since: time.Now(),
		out:      newOutbox(maxOutboxItems, 2*chain.MaxProposalBytes+outboxOverhead),
		frames:   rate.NewLimiter(framesPerSecond, frameBurst),
		bytes:    rate.NewLimiter(bytesPerSecond, bytesPerSecond),
		requests: rate.NewLimiter(requestsPerSecond, requestBurst),
		mesh:     rate.NewLimiter(meshPerSecond, maxReceiveBurst),
		circuits: rate.NewLimiter(circuitsPerSecond, circuitBurst),
		relayed:  rate.NewLimiter(relayedBytesPerSecond, relayedBytesPerSecond),
	}
	l.key, _ = KeyOf(id) // the gater admits no peer without one
	l.ctx, l.cancel = context.WithCancel(n.ctx)
	n.links[id] = l
	n.wg.Go(l.run)
	return l
}

func (n *Network) linkCount() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.links)
}

func (n *Network) link(id PeerID) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.links[id]
}

// run keeps a stream to the peer open and sends the frames of the outbox, until the peer disconnects.
func (l *link) run() {
	defer l.end()
	up := false
	for failures := 0; l.ctx.Err() == nil; failures++ {
		s, err := l.net.openStream(l.ctx, l.id, l.net.protos.consensus)
		if err == nil {
			if !up {
				up = true
				l.peerChanged(true)
				defer l.peerChanged(false)
			}
			began := time.Now()
			err = l.send(s)
			if time.Since(began) > stableAfter {
				failures = 0
			}
		}
		var unsupported multistream.ErrNotSupported[protocol.ID]
		switch {
		case l.ctx.Err() != nil:
			return
		case l.net.host.Network().Connectedness(l.id) != network.Connected:
			return
		case errors.As(err, &unsupported):
			l.net.Misbehaved(l.id, OffenceWrongGenesis)
			return
		case failures == maxFailures:
			l.net.log.Debug("peer disconnected after failures", slog.String("peer", l.id.String()), slog.Any("error", err))
			l.net.disconnect(l.id)
			return
		}
		pause(l.ctx, 50*time.Millisecond<<failures)
	}
}

// end removes the link, and makes a new one if the peer has reconnected meanwhile.
func (l *link) end() {
	l.cancel()
	n := l.net
	n.mu.Lock()
	delete(n.links, l.id)
	n.mu.Unlock()
	if n.host.Network().Connectedness(l.id) == network.Connected && !n.banList.banned(l.id) {
		n.ensureLink(l.id)
	}
	notify(n.discovery.wake)
}

// send writes the frames of the outbox to s until s breaks or the peer disconnects.
func (l *link) send(s network.Stream) error {
	broken := make(chan struct{})
	var wg sync.WaitGroup
	defer wg.Wait()
	defer func() { _ = s.Reset() }()
	wg.Go(func() { // the peer never writes to this stream, so a read returns only when the stream ends
		defer close(broken)
		_, _ = s.Read(make([]byte, 1))
	})
	w := bufio.NewWriterSize(deadlineWriter{s}, 4096)
	if _, err := w.Write(append(appendHead(nil, frameHello, processIDBytes), l.net.processID[:]...)); err != nil {
		return err
	}
	for {
		for _, f := range l.out.drain() {
			if _, err := w.Write(appendHead(w.AvailableBuffer(), f.kind, len(f.payload))); err != nil {
				return err
			}
			if _, err := w.Write(f.payload); err != nil {
				return err
			}
			l.net.cfg.Metrics.Message(f.kind.String(), "out", len(f.payload))
		}
		if err := w.Flush(); err != nil {
			return err
		}
		select {
		case <-l.out.ready:
		case <-broken:
			return errors.New("the peer closed the stream")
		case <-l.ctx.Done():
			return nil
		}
	}
}

// deadlineWriter sets a deadline for each chunk of a write.
type deadlineWriter struct{ s network.Stream }

func (w deadlineWriter) Write(b []byte) (n int, err error) {
	for len(b) > 0 && err == nil {
		if err = w.s.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
			return n, err
		}
		part := b[:min(len(b), chunk)]
		var k int
		k, err = w.s.Write(part)
		n += k
		b = b[k:]
	}
	return n, err
}

// peerChanged reports to the callback, metrics and log that the peer has connected or disconnected.
func (l *link) peerChanged(up bool) {
	n := l.net
	n.cfg.OnPeer(l.id, up)
	in, out := 0, 0
	n.mu.Lock()
	l.announced = up
	for _, l := range n.links {
		switch {
		case !l.announced:
		case l.inbound():
			in++
		default:
			out++
		}
	}
	n.cfg.Metrics.SetConnected(in, out) // while locked, so that the newest count is set last
	n.mu.Unlock()
	n.log.Info("peers changed", slog.Int("connected", in+out), slog.String("peer", l.id.String()), slog.Bool("up", up))
	if up {
		n.background(3*requestTimeout, func(ctx context.Context) { n.syncNewPeer(ctx, l.id) })
	}
}

func (l *link) inbound() bool {
	c := l.net.connOf(l.id)
	return c != nil && isInbound(c)
}

// Broadcast queues a frame for every peer. It never blocks: when the queue of a slow peer is full, frames are dropped and
// counted, and sent again after the next exchange of vote states. Before Start it does nothing.
func (n *Network) Broadcast(kind FrameKind, payload []byte) {
	n.mu.Lock()
	all := slices.Collect(maps.Values(n.links))
	n.mu.Unlock()
	for _, l := range all {
		l.queue(frame{kind, payload})
	}
}

// Send queues a frame for one peer as [Network.Broadcast] does, if it is connected.
func (n *Network) Send(id PeerID, kind FrameKind, payload []byte) {
	if l := n.link(id); l != nil {
		l.queue(frame{kind, payload})
	}
}

func (l *link) queue(f frame) {
	if !l.out.put(f) {
		l.net.cfg.Metrics.Dropped(f.kind.String(), "out")
	}
}

// Limits of the unsent frames of one peer. The outboxes share the bytes of a broadcast.
const (
	maxOutboxItems = 4096
	outboxOverhead = 1 << 20 // bytes in addition to two proposals of the largest size
)

type frame struct {
	kind    FrameKind
	payload []byte
}

// outbox is the bounded queue of frames for one peer, and its newest vote state. That goes first: it makes the peer send again what was
// lost.
type outbox struct {
	maxItems, maxBytes int
	ready              chan struct{} // has a value when frames may be queued

	mu        sync.Mutex
	voteState []frame // one at most
	items     []frame
	bytes     int // of items
}

func newOutbox(maxItems, maxBytes int) *outbox {
	return &outbox{maxItems: maxItems, maxBytes: maxBytes, ready: make(chan struct{}, 1)}
}

// put queues a frame, and reports whether there was room.
func (o *outbox) put(f frame) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if f.kind == FrameVoteState {
		o.voteState = []frame{f}
	} else if len(o.items) < o.maxItems && o.bytes+len(f.payload) <= o.maxBytes {
		o.items = append(o.items, f)
		o.bytes += len(f.payload)
	} else {
		return false
	}
	notify(o.ready)
	return true
}

func (o *outbox) drain() []frame {
	o.mu.Lock()
	defer o.mu.Unlock()
	all := slices.Concat(o.voteState, o.items)
	o.voteState, o.items, o.bytes = nil, nil, 0
	return all
}
