package gossip

import (
	"errors"
	"io"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/posnet/posnet/node/chain"
)

// newcomer is an open node that is undecided until a test says otherwise.
type newcomer struct {
	*node
	hasBlocks atomic.Bool
	ignored   atomic.Int64 // as reported last
}

func startNewcomer(t *testing.T, seeds ...string) *newcomer {
	t.Helper()
	n := new(newcomer)
	n.node = start(t, func(c *Config) {
		c.Seeds = seeds
		c.Undecided = func() bool { return !n.hasBlocks.Load() }
		c.OnIgnored = func(peers int) { n.ignored.Store(int64(peers)) }
	})
	return n
}

// startAdmitting runs a private node that lists a newcomer, and waits until the newcomer knows that it is private.
func startAdmitting(t *testing.T, n *newcomer) privateNode {
	t.Helper()
	private := startPrivate(t)
	private.list(n.ID())
	private.addSeed(n.seed())
	waitConnected(t, private.node, n.node)
	eventually(t, "the private peer is ignored", func() bool { return n.peer(private.ID()).Ignored })
	return private
}

// sendAndWait sends a proposal, and waits until the receiver has read it: a later frame of the same stream has arrived.
func sendAndWait(t *testing.T, from, to *node, proposal string) {
	t.Helper()
	from.Send(to.ID(), FrameProposal, []byte(proposal))
	marker := chain.Sum([]byte(proposal))
	eventually(t, "the proposal is read", func() bool {
		from.Send(to.ID(), frameClique, marker[:])
		return to.ensureLink(from.ID()).clique.load() == marker
	})
}

func TestAnUndecidedNodeTakesNothingFromAPrivatePeerUntilItHasBlocks(t *testing.T) {
	t.Parallel()
	n := startNewcomer(t)
	private := startAdmitting(t, n)
	ctx, id := t.Context(), private.ID()
	private.submit("tx secret")

	requests := map[string]func() error{
		"blocks":   func() error { _, err := n.FetchBlocks(ctx, id, 5, 1); return err },
		"headers":  func() error { _, err := n.FetchHeaders(ctx, id, 5, 1, chain.Hash{}); return err },
		"snapshot": func() error { _, err := n.FetchPart(ctx, id, PartOffer, 0, 0, 1<<10); return err },
		"pool":     func() error { _, err := n.syncPool(ctx, id, false); return err },
	}
	for name, request := range requests {
		if err := request(); !errors.Is(err, errMayBePrivate) {
			t.Errorf("the request for the %s gave %v, want %v", name, err, errMayBePrivate)
		}
	}
	n.admit(id, [][]byte{[]byte("tx secret")}) // as from the mesh
	sendAndWait(t, private.node, n.node, "secret")
	if len(n.got()) > 0 || n.has("tx secret") {
		t.Errorf("the node has taken %d frames, and the transaction: %t", len(n.got()), n.has("tx secret"))
	}
	eventually(t, "the peer is reported", func() bool { return n.ignored.Load() == 1 })

	n.hasBlocks.Store(true)
	waitForBlocks(t, n.node, id)
	sendAndWait(t, private.node, n.node, "later")
	private.submit("tx later")
	eventually(t, "the node takes everything", func() bool { return len(n.got()) == 1 && n.has("tx later") })
	eventually(t, "no peer is reported", func() bool { return n.ignored.Load() == 0 })
}

func TestAnUndecidedNodeFollowsAnOpenPeerBesideAPrivateOne(t *testing.T) {
	t.Parallel()
	n := startNewcomer(t)
	private := startAdmitting(t, n)
	open := start(t, func(c *Config) { c.Seeds, c.Blocks = []string{n.seed()}, chainOf{tip: 10} })

	waitForBlocks(t, n.node, open.ID())
	if n.peer(open.ID()).Ignored || !n.peer(private.ID()).Ignored {
		t.Errorf("want only the private peer ignored: %+v", n.Peers())
	}
}

func TestUndecidedNodesHearEachOther(t *testing.T) {
	t.Parallel()
	a := startNewcomer(t)
	b := startNewcomer(t, a.seed())

	eventually(t, "each gets the frames of the other", func() bool {
		a.Broadcast(FrameVoteState, []byte("a"))
		b.Broadcast(FrameVoteState, []byte("b"))
		return len(a.got()) > 0 && len(b.got()) > 0
	})
}

func TestAnUndecidedNodeLearnsThatAPeerOfTheLastReleaseIsOpen(t *testing.T) {
	t.Parallel()
	old := start(t, func(c *Config) { c.Blocks = chainOf{tip: 10} })
	old.host.SetStreamHandler(old.protos.guests, func(s network.Stream) { // it answers only a private peer
		defer s.Close()
		var ask guestsAsk
		raw, _ := io.ReadAll(s) // an incomplete list does not decode
		if chain.Decode(raw, &ask, maxGuestsBytes) == nil && ask.Private {
			_ = old.receiveGuests(old.ensureLink(s.Conn().RemotePeer()), &ask)
		}
	})
	n := startNewcomer(t, old.seed())

	waitForBlocks(t, n.node, old.ID())
	if n.guestListFor(n.ensureLink(old.ID())).Private {
		t.Error("the node still claims to be private")
	}
}

func TestAnUndecidedNodeDoesNotTrustTheListOfAnEarlierProcess(t *testing.T) {
	t.Parallel()
	n := startNewcomer(t)
	l := newLink(t.Context(), mustID(t))
	if n.takesFrom(l) {
		t.Error("a peer that has sent no list counts as open")
	}

	n.setGuestList(l, &guestList{})
	n.forgetList(l)
	if n.takesFrom(l) {
		t.Error("a peer that has restarted still counts as open")
	}
}
