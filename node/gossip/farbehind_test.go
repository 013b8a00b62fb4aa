package gossip

import (
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

// withPeerFarBehind returns two connected nodes. The first takes the second for far behind, until isBack is set.
func withPeerFarBehind(t *testing.T) (a, b *node, isBack *atomic.Bool) {
	t.Helper()
	isBack = new(atomic.Bool)
	a = start(t, func(cfg *Config) {
		cfg.poolInterval = time.Hour
		cfg.IsFarBehind = func(chain.PublicKey) bool { return !isBack.Load() }
	})
	b = start(t, func(cfg *Config) { cfg.poolInterval, cfg.Seeds = time.Hour, []string{a.api(t)} })
	waitConnected(t, a, b)
	return a, b, isBack
}

func TestAPeerThatIsFarBehindGetsNoBroadcastsButVoteStates(t *testing.T) {
	t.Parallel()
	a, b, isBack := withPeerFarBehind(t)
	a.Broadcast(FrameVoteState, []byte("state"))
	a.Broadcast(FrameVote, []byte("vote"))
	a.Broadcast(FrameProposal, []byte("proposal"))
	a.BroadcastDraft([]byte("short"), []byte("draft"))
	a.Send(b.ID(), FrameVote, []byte("answer"))
	isBack.Store(true)
	a.BroadcastSeal([]byte("seal"), []byte("whole"))

	eventually(t, "three frames have arrived", func() bool { return len(b.got()) >= 3 })
	var got []string
	for _, f := range b.got() {
		got = append(got, string(f.payload))
	}
	if all := strings.Join(got, " "); all != "state answer whole" {
		t.Errorf("it received %q", all)
	}
}

func TestAPeerThatIsFarBehindGetsOnlyFewTransactions(t *testing.T) {
	t.Parallel()
	a, b, isBack := withPeerFarBehind(t)
	eventually(t, "each knows that the other takes transactions", func() bool {
		return len(a.mesh.topic.ListPeers()) == 1 && len(b.mesh.topic.ListPeers()) == 1
	})

	large := "tx" + strings.Repeat("x", farBehindTxBytes)
	a.submit(large)
	sent := 0
	eventually(t, "a later, small transaction has arrived", func() bool {
		sent++
		a.submit("tx number " + strconv.Itoa(sent))
		return len(b.pending()) > 0
	})
	_, err := b.syncPool(t.Context(), a.ID(), false)
	require.NoError(t, err)
	if b.has(large) {
		t.Fatal("it has received more than it may in a second")
	}

	isBack.Store(true)
	_, err = b.syncPool(t.Context(), a.ID(), false)
	require.NoError(t, err)
	if !b.has(large) {
		t.Error("it is back, and still lacks the transaction")
	}
}
