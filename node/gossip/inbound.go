package gossip

import (
	"bufio"
	"context"
	"log/slog"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/deadline"
	"github.com/posnet/posnet/node/internal/copies"
)

// helloTimeout is how long a new stream may stay silent.
const helloTimeout = 10 * time.Second

func (n *Network) acceptConsensus(s network.Stream) {
	defer func() { _ = s.Reset() }()
	l := n.ensureLink(s.Conn().RemotePeer())
	if l == nil {
		return
	}
	defer context.AfterFunc(l.ctx, func() { _ = s.Reset() })()

	err := n.readFrames(l, s)
	n.reportInvalid(l.id, err)
	n.log.Debug("consensus stream ended", slog.String("peer", l.id.String()), slog.Any("error", err))
}

// readFrames passes the peer's frames to OnFrame until the stream ends. The first one is a hello.
func (n *Network) readFrames(l *link, s network.Stream) error {
	in := &deadline.Reader{Stream: s, Timeout: helloTimeout}
	r := bufio.NewReaderSize(in, 4096)
	var process copies.Process
	for first := true; ; first = false {
		if _, err := r.Peek(1); err != nil {
			return err
		}
		if err := l.frames.Wait(l.ctx); err != nil {
			return err
		}
		in.Timeout = n.cfg.stallTimeout
		kind, body, err := n.readFrame(l, r)
		if err != nil {
			return err
		}

		isHello := kind == frameHello
		if first != isHello || (isHello && len(body) != processIDBytes) {
			return errMalformed
		}
		if isHello {
			process = copies.Process(body)
			n.copies.greeted(l, process, s.Conn().Stat().Opened)
		}
		if !n.copies.admits(l, process) {
			return s.Conn().Close()
		}
		l.heard.mark()

		switch {
		case isHello:
			n.onHello(l, process, s)
		case kind == frameClique && len(body) == len(chain.Hash{}):
			l.clique.store(chain.Hash(body))
		case kind == frameClique:
			return errMalformed
		case n.takesFromOnceKnown(l.ctx, l):
			n.deliver(l.id, kind, body)
		}
		in.Timeout = 0 // no deadline between frames
	}
}

// deliver passes a frame to OnFrame, and counts it.
func (n *Network) deliver(from PeerID, kind FrameKind, payload []byte) {
	taken := n.cfg.OnFrame(from, kind, payload)
	if !taken {
		n.cfg.Metrics.Dropped(kind.String(), "in")
		return
	}
	n.cfg.Metrics.Message(kind.String(), "in", len(payload))
}

func (n *Network) readFrame(l *link, r *bufio.Reader) (FrameKind, []byte, error) {
	kind, size, err := readHead(r)
	if err != nil {
		return 0, nil, err
	}
	if kind.hasBlock() && size > r.Buffered() {
		n.cfg.OnBlockBegins(l.id)
	}

	if err := l.bytes.WaitN(l.ctx, size); err != nil {
		return 0, nil, err
	}
	body, err := readBody(r, size)
	return kind, body, err
}

// onHello records the id of the process behind a stream. If it has changed, the peer has restarted, perhaps with another address,
// and its older connections are dead, which only a keep-alive timeout would show. They are closed, so that the stream to
// the peer moves to the new connection. A new stream alone proves no restart: when both sides dial at the same time, each has
// its stream on another connection, and they would keep closing each other's.
func (n *Network) onHello(l *link, processID [processIDBytes]byte, s network.Stream) {
	l.mu.Lock()
	if l.in != nil {
		_ = l.in.Reset() // frames have an order in one stream only
	}
	l.in = s
	before := l.processID
	l.processID = processID
	l.mu.Unlock()
	l.clique.store(chain.Hash{})

	// The peer may have received both on a link that has ended since, also without a restart.
	l.guests.sent.Store(nil)
	l.sentClaims.Store("")

	if before == [processIDBytes]byte{} {
		n.logPeer(l, true)
		return
	}
	if before == processID {
		return
	}
	n.forgetList(l)
	n.background(requestTimeout, func(ctx context.Context) {
		for _, c := range n.host.Network().ConnsToPeer(l.id) {
			if c.ID() != s.Conn().ID() {
				_ = c.Close()
			}
		}
		n.askBase(ctx, l.id) // the link outlives the restart, and the new process may have older blocks
	})
}
