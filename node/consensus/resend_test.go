package consensus

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// What has just arrived here is on its way to a peer that lacks it, and is sent only when it should have arrived there.
func TestAPeerIsSentWhatShouldHaveReachedIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, []uint64{1, 1, 1, 1}, []int{1, 2})
	delay := w.params.ProposeTimeout / 3
	const first, second = parentTime + 1000, parentTime + 5000 // when round 0 and round 1 came
	c := votingCore(w, 0)
	fresh, again := w.proposal("A", 0, -1), w.proposal("A", 1, 0)
	fresh.received, again.received = first, second
	c.Step(ProposalReceived{fresh})
	c.Step(w.executed(fresh.signed.BlockHash))
	for i := range uint64(4) {
		v := w.vote(chain.Prevote, int(i), 0, fresh.signed.BlockHash)
		v.received = first + i
		c.Step(VoteReceived{v})
	}
	answer := func(round, now uint64) (proposal bool, votes []string) {
		for _, e := range c.Step(PeerState{Peer: "p", Validator: -1, State: chain.VoteState{Height: w.height, Round: round}, Now: now}) {
			if s, ok := e.(Send); ok {
				proposal = s.Proposal != nil && s.Proposal.Round == round
				for _, v := range s.Votes {
					votes = append(votes, w.validator(v.Validator))
				}
			}
		}
		return proposal, votes
	}
	check := func(name string, round, now uint64, proposal bool, votes ...string) {
		t.Helper()
		if p, vs := answer(round, now); p != proposal || !slices.Equal(vs, votes) {
			t.Errorf("%s: proposal %v and votes of %v, want %v and %v", name, p, vs, proposal, votes)
		}
	}
	check("at once", 0, first+3, false)
	check("a moment too early", 0, first+delay-1, false)
	check("later", 0, first+delay, true, "v0")
	check("when all should be there", 0, first+delay+3, true, "v0", "v1", "v2", "v3")
	check("after the clock was set back", 0, first-1, true, "v0", "v1", "v2", "v3")

	c.Step(ProposalReceived{again})
	check("a block that is proposed again, at once", 1, second, false, "v0", "v1", "v2", "v3")
	check("a block that is proposed again, later, with its proof", 1, second+delay, true, "v0", "v1", "v2", "v3")
}

// A round without a large block did not fail because of one.
func TestProposedBeforeListsTheBlocksOfFailedRounds(t *testing.T) {
	t.Parallel()
	w := newWorld(t, []uint64{1, 1, 1, 1}, []int{1, 2, 3, 0})
	c := votingCore(w, 0)
	for round, txs := range map[uint64]int{0: 200, 2: 0, 3: 7} { // the forger of round 1 is down
		p := w.proposal("of round "+string(rune('0'+round)), round, -1)
		p.block.Txs = make([][]byte, txs)
		c.Step(ProposalReceived{p})
	}
	for round, want := range [][]int{nil, {200}, {200}, {200, 0}, {200, 0, 7}} {
		var got []int
		for _, b := range c.ProposedBefore(uint64(round)) {
			got = append(got, len(b.Txs))
		}
		if !slices.Equal(got, want) {
			t.Errorf("before round %d: %v, want %v", round, got, want)
		}
	}
}
