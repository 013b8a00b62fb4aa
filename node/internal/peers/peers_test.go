package peers

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
)

func TestAClosedConnectionIsQueuedBehindThePeersFrames(t *testing.T) {
	t.Parallel()
	var queued []Frame
	h := &frameHandler{
		view:      func() *replica.View { return &replica.View{Set: equalValidators(t, 4)} },
		connected: func(string) {},
		deliver: func(f Frame) bool {
			queued = append(queued, f)
			return true
		},
	}

	key := keys.FromSeed(chain.Hash{1}).Public()
	h.onPeer(gossip.IDOf(key), true)
	h.onFrame(gossip.IDOf(key), gossip.FrameVote, nil)
	h.onPeer(gossip.IDOf(key), false)
	if len(queued) != 2 || queued[0].Closed || !queued[1].Closed || queued[1].Key != key {
		t.Errorf("got %+v, want the vote and then the end of that peer's frames", queued)
	}
}
