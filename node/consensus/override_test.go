package consensus

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

const recoveryRound = 5

// underRecord is the fixture of the first two validators, who continue under a recovery record.
func (f *fixture) underRecord(t *testing.T, fingerprint chain.Hash) *fixture {
	t.Helper()
	members, err := stake.NewSet([]stake.Validator{f.Set.At(0), f.Set.At(1)})
	if err != nil {
		t.Fatal(err)
	}
	under := &fixture{Rules: f.Rules, members: f.members[:2]}
	under.Set = members
	under.Override = Override{Fingerprint: fingerprint, FirstRound: recoveryRound}
	return under
}

func (f *fixture) prevoteByRules(i int, round uint64) *chain.SignedVote {
	v := chain.Vote{Kind: chain.Prevote, Height: f.Height, Round: round, BlockHash: chain.Hash{0xb}}
	m := f.members[i]
	return &chain.SignedVote{Vote: v, Validator: m.address, Signature: m.consensus.Sign(f.VoteMessage(&v))}
}

func TestAVoteCountsOnlyUnderTheRulesThatItWasSignedFor(t *testing.T) {
	t.Parallel()
	halted := newFixture(t, 4)
	all := []*fixture{halted, halted.underRecord(t, chain.Hash{1}), halted.underRecord(t, chain.Hash{2})}
	for i, signing := range all {
		vote := signing.prevoteByRules(0, recoveryRound)
		for j, verifying := range all {
			if _, err := verifying.VerifyVote(vote, 0); (err == nil) != (i == j) {
				t.Errorf("signed under rules %d and verified under rules %d: %v", i, j, err)
			}
		}
	}
}

func TestRoundsBeforeTheFirstOfARecordAreInvalid(t *testing.T) {
	t.Parallel()
	f := newFixture(t, 4).underRecord(t, chain.Hash{1})

	_, err := f.VerifyVote(f.prevoteByRules(0, recoveryRound-1), 0)
	wantRefused(t, err, "before the recovery")
	early, _ := f.fresh(&f.Rules, recoveryRound-1, "A")
	_, err = f.VerifyProposal(early, 0)
	wantRefused(t, err, "before the recovery")

	first, _ := f.fresh(&f.Rules, recoveryRound, "A")
	if _, err := f.VerifyProposal(first, 0); err != nil {
		t.Errorf("the proposal of the first round is refused: %v", err)
	}
}

func TestOnlyTheCarriedBlockMayBeProposedWhoeverForgedIt(t *testing.T) {
	t.Parallel()
	halted := newFixture(t, 4)
	for round := range uint64(4) { // each validator wins one of them
		_, carried := halted.fresh(&halted.Rules, round, "carried")
		_, other := halted.fresh(&halted.Rules, round, "other")
		f := halted.underRecord(t, chain.Hash{1})
		f.Override.Forgers = halted.Set
		f.Override.Carried = &chain.Certificate{Round: round, BlockHash: carried.Header.Hash()}

		if _, err := f.VerifyProposal(f.again(&f.Rules, carried, recoveryRound, int64(round)), 0); err != nil {
			t.Errorf("the carried block of round %d is refused: %v", round, err)
		}
		_, err := f.VerifyProposal(f.again(&f.Rules, other, recoveryRound, int64(round)), 0)
		wantRefused(t, err, "not of the block that the recovery carries")
	}
}

// member starts the core of the first of two members, or of the second, and describes what it does once it may vote.
func (w *world) member(i int, o Override, recovered *Recovery) (*Core, []string) {
	c := New(Config{Self: w.set.At(i).Address})
	begin := w.begin(recovered)
	begin.Override = o
	c.Step(begin)
	return c, w.describeStep(c, PeerState{Validator: 1 - i, State: chain.VoteState{Height: w.height}})
}

func (w *world) describeStep(c *Core, events ...Event) (effects []string) {
	for _, event := range events {
		for _, e := range c.Step(event) {
			effects = append(effects, w.describe(e))
		}
	}
	return effects
}

func TestMembersBeginInTheFirstRoundOfTheRecord(t *testing.T) {
	t.Parallel()
	w := newWorld(t, []uint64{1, 1}, nil)
	winner := w.set.Winner(w.seed, w.height, recoveryRound)

	for name, recovered := range map[string]*Recovery{
		"one that has not voted":       nil,
		"one that had reached round 3": {LockedRound: -1, Round: 3},
	} {
		_, effects := w.member(winner, Override{FirstRound: recoveryRound}, recovered)
		if want := "build a block for round 5"; !slices.Contains(effects, want) {
			t.Errorf("%s does %q, want %q", name, effects, want)
		}
	}
}

func TestAMemberWithTheCarriedBlockProposesItAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, []uint64{1, 1}, nil)
	o := Override{FirstRound: recoveryRound, Carried: &chain.Certificate{Round: 2, BlockHash: w.hash("A")}}
	winner := w.set.Winner(w.seed, w.height, recoveryRound)

	_, effects := w.member(winner, o, &Recovery{LockedRound: -1, Carried: w.block("A", 0)})
	if want := "re-propose A in round 5, valid since round 2, proven by "; !slices.Contains(effects, want) {
		t.Errorf("it does %q, want %q", effects, want)
	}
}

func TestOnlyACarriedBlockIsProposedAgainWithoutPrevotes(t *testing.T) {
	t.Parallel()
	w := newWorld(t, []uint64{1, 1}, nil)
	other := 1 - w.set.Winner(w.seed, w.height, recoveryRound)

	for _, carried := range []*chain.Certificate{nil, {Round: 2, BlockHash: w.hash("A")}} {
		c, _ := w.member(other, Override{FirstRound: recoveryRound, Carried: carried}, nil)
		effects := w.describeStep(c, ProposalReceived{w.proposal("A", recoveryRound, 2)}, w.executed(w.hash("A")))
		if prevoted := slices.Contains(effects, "prevote A in round 5"); prevoted != (carried != nil) {
			t.Errorf("with the carried prevotes %v it does %q", carried, effects)
		}
	}
}

func TestTheHighestPrevotesAreOfTheLatestQuorumForABlock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, []uint64{1, 1}, nil)
	c, _ := w.member(0, Override{}, nil)
	if got := c.HighestPrevotes(); got != nil {
		t.Errorf("got %v before any vote", got)
	}

	for round, block := range []string{"A", "B", "nil"} {
		for i := range 2 {
			c.Step(VoteReceived{w.vote(chain.Prevote, i, uint64(round), w.hash(block))})
		}
	}
	c.Step(VoteReceived{w.vote(chain.Prevote, 1, 3, w.hash("C"))})
	if got := c.HighestPrevotes(); len(got) != 2 || got[0].Vote.BlockHash != w.hash("B") {
		t.Errorf("got %v, want the two prevotes for B", got)
	}
}
