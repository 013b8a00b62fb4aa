package gossip

import (
	"bytes"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestTwoCopiesAreReportedAndTheOneThatRemainsIsHeard(t *testing.T) {
	t.Parallel()
	key := newKey(t)
	var reported atomic.Bool
	peer := start(t, func(c *Config) {
		c.Prefer = func(chain.PublicKey) bool { return true }
		c.OnCopies = func(of chain.PublicKey) { reported.Store(of == key.Public()) }
	})
	asCopy := func(c *Config) { c.Seeds, c.MaySign = []string{peer.api(t)}, true }
	chosen, ignored := startAs(t, key, asCopy), startAs(t, key, asCopy)
	if bytes.Compare(ignored.processID[:], chosen.processID[:]) < 0 {
		chosen, ignored = ignored, chosen
	}
	eventually(t, "the peer reports them, and ignores one", func() bool {
		peer.SetPeerHeight(chosen.ID(), 0)
		return reported.Load() && !peer.copies.admits(&link{id: ignored.ID()}, ignored.processID)
	})

	if err := chosen.Close(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it hears the other", func() bool {
		ignored.Broadcast(FrameVote, []byte("still here"))
		return len(peer.got()) > 0
	})
}
