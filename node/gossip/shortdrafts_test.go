package gossip

import (
	"bufio"
	"bytes"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// recordKinds returns a handler that sends the kinds of a stream's frames, except those that the transport adds.
func recordKinds(kinds chan<- FrameKind) network.StreamHandler {
	return func(s network.Stream) {
		hasCliques := s.Protocol() == protocolsOf(testGenesis).consensusWithShortDrafts
		r := bufio.NewReader(s)
		for {
			kind, size, err := readHead(r)
			if err != nil {
				return
			}
			if _, err := readBody(r, size); err != nil {
				return
			}
			if kind != frameHello && (kind != frameClique || !hasCliques) {
				kinds <- kind
			}
		}
	}
}

func TestEachPeerGetsTheFramesOfItsProtocol(t *testing.T) {
	t.Parallel()
	p := protocolsOf(testGenesis)
	for proto, want := range map[protocol.ID][]FrameKind{
		p.consensus:                {FrameProposal, FrameProposal, FrameVote},
		p.consensusWithDrafts:      {FrameDraft, FrameSeal, FrameDraft, FrameSeal, FrameVote},
		p.consensusWithShortDrafts: {FrameShortDraft, FrameSeal, FrameDraft, FrameSeal, FrameTxRequest, FrameTxAnswer, FrameVote},
	} {
		n := start(t, nil)
		kinds := make(chan FrameKind, 64)
		peer := connectAttacker(t, n, func(v *attacker) { v.SetStreamHandler(proto, recordKinds(kinds)) })
		eventually(t, "the peer is connected", func() bool { return n.link(peer.ID()) != nil })

		n.BroadcastDraft([]byte("short"), bytes.Repeat([]byte("whole"), 1000))
		n.BroadcastSeal([]byte("seal"), []byte("proposal"))
		n.BroadcastDraft([]byte("short"), []byte("hardly longer"))
		n.BroadcastSeal([]byte("seal"), []byte("proposal"))
		n.Send(peer.ID(), FrameTxRequest, nil)
		n.Send(peer.ID(), FrameTxAnswer, nil)
		n.Broadcast(FrameVote, nil)

		var got []FrameKind
		eventually(t, "the last frame has arrived", func() bool {
			for len(kinds) > 0 {
				got = append(got, <-kinds)
			}
			return slices.Contains(got, FrameVote)
		})
		if !slices.Equal(got, want) {
			t.Errorf("over %s came frames of kinds %d, want %d", proto, got, want)
		}
	}
}
