package node

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/peers"
)

// fill offers a frame until there is no room for it, and returns the bytes taken.
func (l *loop) fill(f peers.Frame) (n int) {
	for l.enqueue(f) {
		n += len(f.Payload)
	}
	return n
}

// While the loop is busy with a commit, peers fill its inbox.
func TestTheInboxIsBoundedInBytes(t *testing.T) {
	t.Parallel()
	l := newLoop()
	largest := make([]byte, chain.MaxProposalBytes)
	others := l.fill(peers.Frame{Peer: "other", Kind: 99, Payload: largest})
	if others == 0 || others > inboxBytes/2 {
		t.Errorf("other peers fill %d MiB of the inbox, they may use at most half of its %d", others>>20, inboxBytes>>20)
	}
	ours := l.fill(peers.Frame{Peer: "friend", Validator: true, Kind: 99, Payload: largest})
	if ours == 0 || others+ours > inboxBytes {
		t.Errorf("%d MiB of validators with %d of other peers, want some and %d in total", ours>>20, others>>20, inboxBytes>>20)
	}
	if l.enqueue(peers.Frame{Peer: "friend", Validator: true, Payload: largest}) {
		t.Error("a frame finds room where there is none")
	}
	for len(l.frames) > 0 {
		l.release(<-l.frames)
	}
	if again := l.fill(peers.Frame{Peer: "other", Kind: 99, Payload: largest}); again != others {
		t.Errorf("%d bytes of other peers fit after the inbox was emptied, %d before", again, others)
	}
}

func TestAnInboxFullOfSmallFramesHoldsNoBytesForThoseItDropped(t *testing.T) {
	t.Parallel()
	l := newLoop()
	if n := l.fill(peers.Frame{Payload: []byte{1}}); n != inboxFrames {
		t.Fatalf("%d frames are in the inbox, want %d", n, inboxFrames)
	}
	if held := l.queuedBytes.Load(); held != inboxFrames {
		t.Errorf("it holds %d bytes of %d frames of one", held, inboxFrames)
	}
}

func TestTimersOfDecidedHeightsAreForgotten(t *testing.T) {
	t.Parallel()
	l := newLoop()
	const day = 24 * 60 * 60 * 1000 // the longest idle time a chain may have
	for height := uint64(1); height <= 1000; height++ {
		l.setTimer(consensus.Timer{Height: height, Step: consensus.StepPropose}, 500)
		l.setTimer(consensus.Timer{Height: height, Step: consensus.StepIdle}, day)
	}
	if n := len(l.timers); n != 2 {
		t.Errorf("%d timers wait, want the 2 of the last height", n)
	}
	for _, d := range l.timers {
		if d.timer.Height != 1000 {
			t.Errorf("a timer of height %d waits in height 1000", d.timer.Height)
		}
	}
}
