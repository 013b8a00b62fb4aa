package gossip

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/fetch"
)

func TestTheBeginningOfABlockIsReportedBeforeItsFrame(t *testing.T) {
	t.Parallel()
	var begun atomic.Int32
	n := start(t, func(c *Config) { c.OnBlockBegins = func(PeerID) { begun.Add(1) } })
	v := connectAttacker(t, n, nil)
	s := v.open(t, v.protos.consensus)

	writeAll(s, append(appendHead(hello(), FrameEvidence, 2), 'x'))
	writeAll(s, append(appendHead([]byte{'x'}, FrameProposal, 2), 'x'))
	eventually(t, "the proposal has begun", func() bool { return begun.Load() > 0 })
	if got := n.got(); len(got) != 1 {
		t.Fatalf("got %d frames, want only the evidence", len(got))
	}

	writeAll(s, []byte{'x'})
	eventually(t, "the proposal has arrived", func() bool { return len(n.got()) == 2 })
	if begun.Load() != 1 {
		t.Errorf("%d beginnings were reported", begun.Load())
	}
}

func TestAStreamThatIsOpenedAgainIsReported(t *testing.T) {
	t.Parallel()
	var lost, opened atomic.Int32
	n := start(t, func(c *Config) { c.OnStreamLost = func(PeerID) { lost.Add(1) } })
	connectAttacker(t, n, func(v *attacker) {
		v.SetStreamHandler(v.protos.consensus, func(s network.Stream) {
			if opened.Add(1) == 1 {
				_ = s.Reset()
			}
		})
	})
	eventually(t, "the loss is reported", func() bool { return lost.Load() > 0 })
}

// halfABlock answers with a certificate and the beginning of a block, and then sends nothing.
func halfABlock(v *attacker) {
	v.SetStreamHandler(v.protos.blocks, func(s network.Stream) {
		writeAll(s, append(binary.AppendUvarint([]byte{1, 'c'}, 1<<20), make([]byte, 1000)...))
	})
}

func TestAnAnswerEndsWhenItsBytesStop(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.stallTimeout = 50 * time.Millisecond })
	v := connectAttacker(t, n, halfABlock)

	_, err := n.FetchBlocks(t.Context(), v.ID(), 1, 1)
	var timeout interface{ Timeout() bool }
	if !errors.As(err, &timeout) || !timeout.Timeout() {
		t.Errorf("got %v, want a timeout", err)
	}
}

func TestTheBytesOfAnAnswerAreCountedAsTheyArrive(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	v := connectAttacker(t, n, halfABlock)

	d := fetch.NewDriver[[]CertifiedBlock](t.Context(), 1)
	defer d.Close()
	d.Ask(1, func(ctx context.Context) ([]CertifiedBlock, error) { return n.FetchBlocks(ctx, v.ID(), 1, 1) })
	eventually(t, "the bytes are counted", func() bool { return d.Received(1) == 1005 })
}

func TestABacklogIsFetchedFromOnePeerOnly(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	var sent atomic.Int32
	offerBacklog := func(s network.Stream) {
		defer func() { _ = s.Close() }()
		var ask poolAsk
		raw, _ := io.ReadAll(s)
		if chain.Decode(raw, &ask, maxRequestBytes) == nil && len(ask.Have) == 0 {
			sent.Add(1)
			batch := batches([][]byte{[]byte("tx of the backlog")})[0]
			writeAll(s, append(binary.AppendUvarint(nil, uint64(len(batch))), batch...))
		}
	}

	// While another comparison runs, both peers connect.
	n.poolTurn.TryAcquire(1)
	var comparing sync.WaitGroup
	for range 2 {
		v := connectAttacker(t, n, func(v *attacker) { v.SetStreamHandler(v.protos.pool, offerBacklog) })
		eventually(t, "the peer is connected", func() bool { return n.link(v.ID()) != nil })
		comparing.Go(func() { _, _ = n.syncPool(t.Context(), v.ID(), false) })
	}
	n.poolTurn.Release(1)

	comparing.Wait()
	if !n.has("tx of the backlog") || sent.Load() != 1 {
		t.Errorf("the backlog was sent %d times", sent.Load())
	}
}
