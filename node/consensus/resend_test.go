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
		c.Step(PeerConnected{Peer: "p"})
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

// asker is a peer whose vote state lacks all messages of a core, which came at time 0.
type asker struct {
	core  *Core
	state chain.VoteState
	now   uint64
}

func newAsker(t *testing.T, blockBytes int) (*asker, *world) {
	t.Helper()
	w := newWorld(t, []uint64{1, 1, 1, 1}, []int{1, 2})
	c := votingCore(w, w.set.Winner(w.seed, w.height, DeclinedRounds))
	p, v := w.proposal("A", 0, -1), w.vote(chain.Prevote, (c.me+1)%4, 0, chain.Hash{})
	p.signed.Block, p.received, v.received = make([]byte, blockBytes), 0, 0
	c.Step(ProposalReceived{p})
	c.Step(VoteReceived{v})
	return &asker{core: c, state: chain.VoteState{Height: w.height}}, w
}

// within sends the vote state every millisecond, and returns the times of the answers with the proposal, and with votes.
func (a *asker) within(millis uint64) (proposals, votes []uint64) {
	for end := a.now + millis; a.now < end; a.now++ {
		for _, e := range a.core.Step(PeerState{Peer: "p", Validator: -1, State: a.state, Now: a.now}) {
			s, _ := e.(Send)
			if s.Proposal != nil {
				proposals = append(proposals, a.now)
			}
			if len(s.Votes) > 0 {
				votes = append(votes, a.now)
			}
		}
	}
	return proposals, votes
}

func wantTimes(t *testing.T, what string, got []uint64, want ...uint64) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s sent at %v, want %v", what, got, want)
	}
}

func TestTheWaitBetweenCopiesDoublesUpToACap(t *testing.T) {
	t.Parallel()
	const transfer = 2000
	a, _ := newAsker(t, transfer*slowLink)
	d := a.core.ResendAfter()
	proposals, votes := a.within(48 * d)
	wantTimes(t, "the vote was", votes, d, 3*d, 7*d, 15*d, 31*d, 47*d)
	wantTimes(t, "the proposal was", proposals, d, 3*d+transfer, 7*d+2*transfer)

	a, _ = newAsker(t, chain.MaxBlockBytes)
	proposals, _ = a.within(maxTransfer + 4*d)
	wantTimes(t, "the largest proposal was", proposals, d, 3*d+maxTransfer)
}

func TestTheWaitBeginsAgainOnANewConnection(t *testing.T) {
	t.Parallel()
	a, _ := newAsker(t, 1<<20)
	d := a.core.ResendAfter()
	a.within(16 * d)
	a.core.Step(PeerConnected{Peer: "p"})
	proposals, votes := a.within(3 * d)
	wantTimes(t, "the vote was", votes, 16*d, 18*d)
	wantTimes(t, "the proposal was", proposals, 16*d)
}

func TestTheFirstAnswerAfterADeclinedProposalIsNotHeldBack(t *testing.T) {
	t.Parallel()
	a, _ := newAsker(t, 1<<20)
	a.within(1000)
	a.state.Rounds = []chain.RoundState{{Proposal: true}}
	a.within(1)
	a.state.Rounds = nil
	proposals, _ := a.within(1000)
	wantTimes(t, "the proposal was", proposals, 1001)
}

func TestTheBroadcastOfAForgerIsACopyWherePeersDoNotDecline(t *testing.T) {
	t.Parallel()
	const transfer = 1000
	a, w := newAsker(t, 0)
	a.state.Round = DeclinedRounds
	a.within(1) // now the core knows the peer

	own := w.proposal("B", DeclinedRounds, -1)
	own.signed.Block, own.received = make([]byte, transfer*slowLink), 0
	a.core.Step(ProposalReceived{own})
	proposals, _ := a.within(2 * transfer)
	wantTimes(t, "the proposal was", proposals, 2*a.core.ResendAfter()+transfer)
}

func TestThePrevotesOfAReproposalAreNeverHeldBack(t *testing.T) {
	t.Parallel()
	a, w := newAsker(t, 0)
	a.core.Step(ProposalReceived{w.proposal("A", 1, 0)})
	a.state = chain.VoteState{Height: w.height, Round: 1, Rounds: []chain.RoundState{{Proposal: true}, {Round: 1, Proposal: true}}}
	a.now = a.core.ResendAfter()
	_, votes := a.within(3)
	wantTimes(t, "the prevote was", votes, a.now-3, a.now-2, a.now-1)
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
