package replica_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

// lacking returns a follower at height 1, the proposal that it lacks, and the validator's prevote for that.
func lacking(t *testing.T) (m *machine, proposal, prevote []byte) {
	t.Helper()
	first := history(t, 1)[0]
	block, err := chain.DecodeBlock(first.raw(), chain.MaxBlockBytes)
	must(t, err)
	m, err = boot(newDisk(t), newRecorder(), false)
	must(t, err)
	t.Cleanup(func() { must(t, m.close()) })

	hash := block.Header.Hash()
	v := chain.Vote{Kind: chain.Prevote, Height: 1, BlockHash: hash}
	signed := chain.SignedVote{Vote: v, Validator: account.Public(), Signature: consensusKey.Sign(chain.VoteMessage(genesis.Hash(), &v))}
	return m, chain.Encode(&chain.SignedProposal{Height: 1, ValidRound: -1, BlockHash: hash, Block: first.raw()}), chain.Encode(&signed)
}

// wantsProposal reports whether a peer would answer a vote state with the proposal of round 0.
func wantsProposal(s chain.VoteState) bool {
	return len(s.Rounds) == 0 || s.Rounds[0].Round != 0 || !s.Rounds[0].Proposal
}

// requestsWithin lets time pass, and returns whom the node asks for the proposal, "all" for a broadcast.
func requestsWithin(m *machine, ms uint64) (asked []string) {
	for range ms / 50 {
		m.givenTo = nil
		m.w.lastState = chain.VoteState{}
		m.pass(50)

		switch s := m.w.lastState; {
		case s.Height == 0 || !wantsProposal(s):
		case len(m.givenTo) > 0:
			asked = append(asked, m.givenTo...)
		default:
			asked = append(asked, "all")
		}
	}
	return asked
}

func TestAMissingProposalIsRequestedFromOnePeerAtATimeAndThenFromAll(t *testing.T) {
	t.Parallel()
	m, _, prevote := lacking(t)
	if asked := requestsWithin(m, 2000); len(asked) > 0 {
		t.Fatalf("before any vote it asks %v", asked)
	}

	must(t, m.replica.HandleFrame("voter", peerKey.Public(), replica.FrameVote, prevote))
	must(t, m.replica.HandleFrame("other", chain.PublicKey{1}, replica.FrameVote, prevote))
	if asked := requestsWithin(m, 150); len(asked) > 0 {
		t.Fatalf("while the forger's copy may be on its way it asks %v", asked)
	}
	if asked := slices.Compact(requestsWithin(m, 3000)); !slices.Equal(asked, []string{"voter", "other", "all"}) {
		t.Errorf("it asks %v", asked)
	}
}

func TestRequestsEndWhenTheProposalArrives(t *testing.T) {
	t.Parallel()
	m, proposal, prevote := lacking(t)
	must(t, m.replica.HandleFrame("other", chain.PublicKey{1}, replica.FrameVote, prevote))
	if asked := requestsWithin(m, 50); !slices.Equal(asked, []string{"other"}) {
		t.Fatalf("after a vote that a peer passed on it asks %v, want that peer at once", asked)
	}

	must(t, m.replica.HandleFrame("other", chain.PublicKey{1}, replica.FrameProposal, proposal))
	if asked := requestsWithin(m, 3000); len(asked) > 0 {
		t.Errorf("with the proposal it still asks %v", asked)
	}
}

// A node that starts meets all its peers at once.
func TestANewPeerIsNotAskedForTheProposal(t *testing.T) {
	t.Parallel()
	m, _, _ := lacking(t)
	m.replica.PeerUp("new")
	if s := m.w.lastState; s.Height != 1 || wantsProposal(s) {
		t.Errorf("it sends %+v", s)
	}
}
