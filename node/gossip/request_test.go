package gossip

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// endingHost opens streams that end their context with the first write, which fails.
type endingHost struct {
	host.Host
	endingStream
}

func (h *endingHost) NewStream(context.Context, PeerID, ...protocol.ID) (network.Stream, error) {
	return &h.endingStream, nil
}

type endingStream struct {
	network.Stream
	end    func()
	resets atomic.Int32
}

func (s *endingStream) SetWriteDeadline(time.Time) error { s.end(); return errors.New("closed") }
func (s *endingStream) Reset() error                     { s.resets.Add(1); return nil }

// A context may end while the request is written: then the stream is reset twice, concurrently.
func TestARequestMayBeCancelledWhileItIsWritten(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	h := &endingHost{end: cancel}
	n := &Network{peerTable: &peerTable{host: h}}
	if a, err := n.ask(ctx, "peer", "/a/1", &peersAsk{}, 1, 16); err == nil || a != nil {
		t.Fatalf("want only an error, got %v, %v", a, err)
	}
	eventually(t, "both have broken the stream", func() bool { return h.resets.Load() == 2 })
}
