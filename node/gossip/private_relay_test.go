package gossip

import (
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/gossip/internal/address"
)

// relayedMembers starts three members, of which two are connected only through the third. None has a seed.
func relayedMembers(t *testing.T) (relay, a, b privateNode) {
	t.Helper()
	hidden := func() privateNode {
		state := new(privateState)
		return privateNode{undialled(t, state.configure), state}
	}
	relay, a, b = startPrivate(t), hidden(), hidden()
	for _, n := range []privateNode{relay, a, b} {
		n.set(StandingMember, relay.ID(), a.ID(), b.ID())
	}

	at := peer.AddrInfo{ID: relay.ID(), Addrs: []ma.Multiaddr{address.TCP(loopback, relay.Port())}}
	for _, n := range []privateNode{a, b} {
		eventually(t, "the relay is dialled", func() bool { return n.dial(t.Context(), at) == nil })
		waitConnected(t, n.node, relay.node)
	}
	eventually(t, "they are connected", func() bool { return a.via(relay.node, b.node) && b.via(relay.node, a.node) })
	return relay, a, b
}

func TestMembersKeepABarredRelayWhileTheyNeedIt(t *testing.T) {
	t.Parallel()
	relay, a, b := relayedMembers(t)

	for _, n := range []privateNode{a, b} {
		n.set(StandingBarred, relay.ID())
		n.reviewAdmissions()
		n.reviewAdmissions() // a connection is closed in the second round
	}
	a.Broadcast(FrameVote, []byte("secret vote"))
	delivers(t, a.node, b.node, FrameVote, []byte("vote"))
	if !a.mayConnect(relay.ID()) || len(relay.got()) > 0 {
		t.Errorf("the relay is refused, or has received %d frames", len(relay.got()))
	}

	_ = b.Close()
	eventually(t, "the relay is disconnected", func() bool { return !a.hasLink(relay.ID()) })
}

func TestSearchingMembersFindEachOtherThroughABarredRelay(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	relay, a, b := relayedMembers(t)
	for _, n := range []privateNode{a, b} {
		n.set(StandingBarred, relay.ID())
		n.searching.Store(true)
	}

	before := a.link(relay.ID())
	_ = relay.host.Network().ClosePeer(a.ID())

	eventually(t, "they are connected again", func() bool { return a.link(relay.ID()) != before && a.via(relay.node, b.node) })
	delivers(t, a.node, b.node, FrameVote, []byte("vote"))
}

func TestACircuitEndsWithTheAdmissionOfOneEnd(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	relay, a, b := relayedMembers(t)
	relay.searching.Store(true) // so that the connection of the stranger stays

	relay.set(StandingBarred, b.ID())
	a.Broadcast(FrameVote, []byte("secret vote"))

	eventually(t, "the circuit is gone", func() bool { return relay.relay.Circuits() == 0 && !b.knows(a.node) })
	if got := b.got(); len(got) > 0 {
		t.Errorf("the relay passed %d frames on to a stranger", len(got))
	}
}
