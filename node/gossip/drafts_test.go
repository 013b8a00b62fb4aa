package gossip

import (
	"io"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
)

func TestAPeerGetsASealOnlyAfterItsDraft(t *testing.T) {
	t.Parallel()
	a := start(t, nil)
	b := connect(t, a)
	waitConnected(t, a, b)

	a.BroadcastSeal([]byte("seal 1"), []byte("proposal 1")) // the peer connected after the draft
	a.Broadcast(FrameDraft, []byte("draft 2"))
	a.BroadcastSeal([]byte("seal 2"), []byte("proposal 2"))
	a.Broadcast(FrameDraft, []byte("draft 3"))
	a.Broadcast(FrameProposal, []byte("proposal 3"))        // the draft was invalid
	a.BroadcastSeal([]byte("seal 4"), []byte("proposal 4")) // the draft did not fit into the queue

	want := []string{"proposal 1", "draft 2", "seal 2", "draft 3", "proposal 3", "proposal 4"}
	wantKinds := []FrameKind{FrameProposal, FrameDraft, FrameSeal, FrameDraft, FrameProposal, FrameProposal}
	eventually(t, "all frames have arrived", func() bool { return len(b.got()) == len(want) })
	for i, f := range b.got() {
		if string(f.payload) != want[i] || f.kind != wantKinds[i] {
			t.Errorf("frame %d is %q of kind %d, want %q of kind %d", i, f.payload, f.kind, want[i], wantKinds[i])
		}
	}
}

func TestAPeerOfAReleaseWithoutDraftsGetsTheWholeProposal(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	want := append(appendHead(nil, frameHello, processIDBytes), n.processID[:]...)
	want = append(appendHead(want, FrameProposal, len("whole")), "whole"...)

	received := make(chan []byte, 1)
	released := connectAttacker(t, n, func(v *attacker) {
		v.SetStreamHandler(v.protos.consensus, func(s network.Stream) {
			got := make([]byte, len(want))
			if _, err := io.ReadFull(s, got); err == nil {
				received <- got
			}
		})
	})
	eventually(t, "the peer is connected", func() bool { return n.link(released.ID()) != nil })

	n.Broadcast(FrameDraft, []byte("draft"))
	n.BroadcastSeal([]byte("seal"), []byte("whole"))
	eventually(t, "the peer has received a frame", func() bool { return len(received) == 1 })
	if got := <-received; !slices.Equal(got, want) {
		t.Errorf("it received %q, want %q", got, want)
	}
}
