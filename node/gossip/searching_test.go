package gossip

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"

	"github.com/posnet/posnet/node/chain"
)

func TestANodeWithoutSeedsCatchesUpFromAMemberThatItDoesNotKnow(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	outdated, advanced := startPrivate(t), startPrivate(t)
	outdated.searching.Store(true)
	advanced.set(StandingMember, outdated.ID())
	advanced.addSeed(outdated.seed())

	delivers(t, advanced.node, outdated.node, FrameVoteState, []byte("a greater height"))
	waitForBlocks(t, outdated.node, advanced.ID())
	if got := outdated.peer(advanced.ID()).Admission; got != Stranger {
		t.Errorf("the unknown member is a %q, want a stranger", got)
	}

	outdated.set(StandingMember, advanced.ID())
	outdated.searching.Store(false)
	delivers(t, outdated.node, advanced.node, FrameVote, []byte("vote"))
	eventually(t, "each sends its transactions to the other", func() bool {
		return slices.Contains(outdated.mesh.topic.ListPeers(), advanced.ID()) &&
			slices.Contains(advanced.mesh.topic.ListPeers(), outdated.ID())
	})
}

func TestStrangersExceptSeedsAreDisconnectedWhenTheSearchEnds(t *testing.T) {
	t.Parallel()
	n, seed := startPrivate(t), start(t, nil)
	n.addSeed(seed.api(t))
	waitConnected(t, n.node, seed)
	n.searching.Store(true)
	stranger := newSpy(t, n)
	stranger.connect(t, "TCP", nil)
	before := n.link(seed.ID())

	n.searching.Store(false)

	eventually(t, "the stranger is disconnected", func() bool { return !stranger.isConnected() })
	if n.link(seed.ID()) != before {
		t.Error("the seed was disconnected too")
	}
}

func TestASearchingNodePassesOnNoTransactions(t *testing.T) {
	t.Parallel()
	n := startPrivate(t)
	member := newSpy(t, n)
	n.set(StandingMember, member.ID())
	member.connect(t, "TCP", nil)
	waitForSubscription(t, member)
	hasTx := func() bool {
		return strings.Contains(string(member.got(n.protos.mesh))+string(member.got(n.protos.pool)), "tx held back")
	}

	n.searching.Store(true)
	n.submit("tx held back")
	for range 10 { // round trips, in which a published transaction would arrive
		member.request(t, n.protos.pool, chain.Encode(&poolAsk{Salt: make([]byte, 8)}))
	}
	if hasTx() {
		t.Error("a searching node sent a transaction")
	}
	relayed := &pubsub.Message{Message: &pb.Message{Data: chain.Encode([][]byte{[]byte("tx of a member")})}}
	if got := n.mesh.validate(t.Context(), member.ID(), relayed); got != pubsub.ValidationIgnore || !n.has("tx of a member") {
		t.Errorf("the message of a member has the result %v, want it in the pool and not relayed", got)
	}

	n.searching.Store(false)
	eventually(t, "the transaction is sent after the search", hasTx)
}

func TestANewcomerIsToldHowToBeAdmitted(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	n := startPrivate(t)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{
			"genesisHash": testGenesis.String(), "peerID": n.ID().String(), "p2pPort": n.Port(), "private": true,
		})
	}))
	t.Cleanup(api.Close)

	for name, seed := range map[string]string{"by its API": api.Listener.Addr().String(), "by its peer id": n.seed()} {
		t.Run("a seed named "+name, func(t *testing.T) {
			t.Parallel()
			newcomer := startPrivate(t)
			newcomer.addSeed(seed)
			eventually(t, "the error names the peer id to list", func() bool {
				return strings.Contains(strings.Join(newcomer.SeedErrors(), ""), "list "+newcomer.ID().String()+" as a guest")
			})
		})
	}
}
