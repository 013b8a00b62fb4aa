package gossip

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/gossip/internal/deadline"
	"github.com/posnet/posnet/node/internal/fetch"
)

// Limits for the requests of peers. The size of an answer is limited by its protocol.
const (
	requestsPerSecond, requestBurst = 20, 60
	maxRequestsPerPeer              = 8  // at the same time
	maxRequests                     = 32 // of all peers at the same time
	requestTimeout                  = 10 * time.Second
	maxRequestBytes                 = 8*maxPoolIDs + 64
)

// handler writes the answer to a request. Each chunk of it has a deadline.
type handler[T any] func(s network.Stream, request *T, w *bufio.Writer) error

var errNotServed = errors.New("the request is not served")

// serve answers the requests of a protocol, of at most limit bytes each. If the answer fails, the stream is reset, so
// that the peer knows that it is incomplete. So is the stream of a stranger.
func serve[T any](n *Network, proto protocol.ID, limit int, answer handler[T]) {
	n.handleStreams(proto, func(s network.Stream) {
		if !n.roster.admitsPeer(s.Conn().RemotePeer()) {
			_ = s.Reset()
			return
		}
		err := n.withinLimits(s, func(*link) error { return answerRequest(n, s, limit, answer) })
		if err != nil {
			_ = s.Reset()
		}
	})
}

// receive is serve for a protocol whose answer is empty. It takes the requests of strangers too, which may be members
// that the state of this node does not have yet.
func receive[T any](n *Network, proto protocol.ID, limit int, take func(*link, *T) error) {
	n.handleStreams(proto, func(s network.Stream) {
		err := n.withinLimits(s, func(l *link) error {
			return answerRequest(n, s, limit, func(_ network.Stream, request *T, _ *bufio.Writer) error {
				return take(l, request)
			})
		})
		if err != nil {
			_ = s.Reset()
		}
	})
}

// withinLimits calls answer if the limits on requests allow it, both those of the stream's peer and those of all peers.
func (n *Network) withinLimits(s network.Stream, answer func(*link) error) error {
	l := n.ensureLink(s.Conn().RemotePeer())
	if l == nil {
		return errNotServed
	}
	active := l.activeRequests.Add(1)
	defer l.activeRequests.Add(-1)
	if active > maxRequestsPerPeer || !l.requests.Allow() {
		n.Misbehaved(l.id, OffenceFlood)
		return errNotServed
	}

	from := s.Conn().RemoteMultiaddr()
	slots := n.requestSlots
	switch {
	case !n.roster.admits(l.key):
		slots = n.strangerSlots
	case n.gate.HidesOrigin(l.id, from):
		slots = n.relayedSlots
	}
	client := address.Client(from)
	if !slots.TryAcquire(client) {
		return errNotServed // not the peer's fault
	}
	defer slots.Release(client)
	return answer(l)
}

// answerRequest reads one request, writes its answer and closes the stream.
func answerRequest[T any](n *Network, s network.Stream, limit int, answer handler[T]) error {
	if err := s.SetReadDeadline(time.Now().Add(requestTimeout)); err != nil {
		return err
	}
	raw, err := io.ReadAll(io.LimitReader(s, int64(limit)+1))
	if err != nil {
		return err
	}
	request := new(T)
	if err := chain.Decode(raw, request, limit); err != nil {
		n.Misbehaved(s.Conn().RemotePeer(), offenceOf(err))
		return err
	}

	w := bufio.NewWriterSize(admittedWriter{deadline.Writer(s), n.roster, s.Conn().RemotePeer()}, 4096)
	if err := answer(s, request, w); err != nil {
		return err
	}
	if err := w.Flush(); err != nil {
		return err
	}
	return s.Close()
}

// writeParts writes what readPart reads: uvarint length ‖ bytes.
func writeParts(w *bufio.Writer, parts ...[]byte) error {
	for _, b := range parts {
		if _, err := w.Write(binary.AppendUvarint(w.AvailableBuffer(), uint64(len(b)))); err != nil {
			return err
		}
		if _, err := w.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// ask sends a request whose reply is up to count groups of parts, with a size limit for each part of a group. More than
// one group may have maxAnswerBytes together. The reply may take any time while its bytes arrive. When it breaks off or
// ctx ends, the complete groups are returned with the error.
func (n *Network) ask(ctx context.Context, id PeerID, proto protocol.ID, request any, count int, limits ...int) ([][][]byte, error) {
	groups, err := n.askLeniently(ctx, id, proto, request, count, limits...)
	n.reportInvalid(id, err)
	return groups, err
}

// askLeniently is ask, but leaves it to the caller to report an invalid reply.
func (n *Network) askLeniently(
	ctx context.Context, id PeerID, proto protocol.ID, request any, count int, limits ...int,
) ([][][]byte, error) {
	s, err := n.openStream(ctx, id, proto)
	if err != nil {
		return nil, fmt.Errorf("ask peer: %w", err)
	}
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	defer func() { _ = s.Reset() }()

	if _, err := deadline.Writer(s).Write(chain.Encode(request)); err != nil {
		return nil, fmt.Errorf("ask peer: %w", err)
	}
	if err := s.CloseWrite(); err != nil {
		return nil, fmt.Errorf("ask peer: %w", err)
	}

	in := &deadline.Reader{Stream: s, Timeout: n.cfg.stallTimeout, OnBytes: func(count int) { fetch.CountBytes(ctx, count) }}
	return readGroups(in, count, limits)
}

// readGroups reads the reply for [Network.ask].
func readGroups(in io.Reader, count int, limits []int) (groups [][][]byte, err error) {
	r := bufio.NewReaderSize(in, 4096)
	for size := 0; len(groups) < count; {
		group := make([][]byte, len(limits))
		for i, limit := range limits {
			group[i], err = readPart(r, limit)
			if i == 0 && errors.Is(err, io.EOF) {
				return groups, nil
			}
			if err != nil {
				return groups, unexpectedEOF(err)
			}
			size += len(group[i])
		}
		if len(groups) > 0 && size > maxAnswerBytes {
			return groups, fmt.Errorf("%w: more than an answer may have", errOversized)
		}
		groups = append(groups, group)
	}
	return groups, nil
}

// askOne is ask for a reply of one part. It returns io.EOF if there is none.
func (n *Network) askOne(ctx context.Context, id PeerID, proto protocol.ID, request any, limit int) ([]byte, error) {
	groups, err := n.ask(ctx, id, proto, request, 1, limit)
	if err == nil && len(groups) == 0 {
		err = io.EOF
	}
	if err != nil {
		return nil, err
	}
	return groups[0][0], nil
}

// readPart reads the next part of a reply, of at most limit bytes. It returns io.EOF at the end of the reply.
func readPart(r *bufio.Reader, limit int) ([]byte, error) {
	size, err := readUvarint(r)
	if err != nil {
		return nil, err
	}
	if size > uint64(limit) {
		return nil, fmt.Errorf("%w: %d bytes, at most %d are allowed", errOversized, size, limit)
	}
	return readBody(r, int(size))
}
