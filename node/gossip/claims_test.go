package gossip

import (
	"context"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/posnet/posnet/node/chain"
)

// claimsReceiver is a peer that records the owners that a node claims, in the order in which it takes them.
type claimsReceiver struct {
	*attacker
	begun atomic.Int32 // requests

	mu     sync.Mutex
	owners []string
}

// connectClaimsReceiver connects a peer that takes its first request only when held is closed.
func connectClaimsReceiver(t *testing.T, n *node, held <-chan struct{}) *claimsReceiver {
	t.Helper()
	r := new(claimsReceiver)
	r.attacker = connectAttacker(t, n, func(v *attacker) {
		v.SetStreamHandler(v.protos.claims, func(s network.Stream) {
			defer func() { _ = s.Close() }()
			number := r.begun.Add(1)
			if number == 1 {
				<-held
			}

			var ask claimsAsk
			raw, _ := io.ReadAll(s)
			if err := chain.Decode(raw, &ask, maxClaimsBytes); err != nil {
				return
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.owners = append(r.owners, ask.Owner)
		})
	})
	return r
}

func (r *claimsReceiver) taken() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.owners)
}

func TestOlderClaimsCannotOvertakeNewerOnes(t *testing.T) {
	t.Parallel()
	var owner atomic.Value
	owner.Store("former")
	n := start(t, func(c *Config) { c.Live = func() Settings { return Settings{Owner: owner.Load().(string)} } })
	held, release := context.WithCancel(t.Context())
	defer release()
	peer := connectClaimsReceiver(t, n, held.Done())
	eventually(t, "the first claims are on their way", func() bool { return peer.begun.Load() > 0 })

	owner.Store("current")
	n.sendClaims()
	if sent, _ := n.link(peer.ID()).sentClaims.Load().(string); strings.Contains(sent, "current") {
		t.Fatal("new claims are sent before the peer has taken the old ones")
	}

	release()
	eventually(t, "the peer ends with the new claims", func() bool {
		n.sendClaims()
		owners := peer.taken()
		return len(owners) > 1 && owners[len(owners)-1] == "current"
	})
}

// The peer may have taken them while its link of an earlier connection was ending.
func TestClaimsAreSentAgainAfterTheFirstHello(t *testing.T) {
	t.Parallel()
	n := start(t, owned("acme"))
	notHeld := make(chan struct{})
	close(notHeld)
	peer := connectClaimsReceiver(t, n, notHeld)
	eventually(t, "the claims arrive", func() bool { return len(peer.taken()) > 0 })

	writeAll(peer.open(t, peer.protos.consensus), hello())
	eventually(t, "they arrive again", func() bool {
		n.sendClaims()
		return len(peer.taken()) > 1
	})
}
