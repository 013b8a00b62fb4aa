package replica_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stopreason"
)

// haltIdle keeps some of the validators, which have signed nothing at height 2.
func haltIdle(t *testing.T, validators, survivors int) *outage {
	t.Helper()
	o := newOutage(t, validators)
	for _, s := range o.sites[survivors:] {
		s.stop()
	}
	return o
}

// haltLocked loses the last of three validators, the only one at which block 2 is final. The others are locked on it.
func haltLocked(t *testing.T) *outage {
	t.Helper()
	o := newOutage(t, 3)
	o.pay()
	o.decideOnlyAt(o.sites[2], 2)
	return o
}

func TestNobodySignsBeforeEveryMemberIsHeard(t *testing.T) {
	t.Parallel()
	o := haltIdle(t, 6, 4)
	list := o.plan()
	late := o.sites[3]
	late.stop()

	o.adopt(list) // three of the four members are a quorum
	o.wantWaiting(late)
	o.sites[0].restart()
	o.wantWaiting(late)

	late.start()
	o.wantWaiting(late) // it still is on the halted chain
	o.finish(list)
}

func TestAMemberThatHasVotedNeedsOnlyAQuorumAfterARestart(t *testing.T) {
	t.Parallel()
	o := haltIdle(t, 6, 4)
	o.adopt(o.plan())
	o.withhold = func(_ *site, kind byte, _ chain.Vote) bool { return kind == replica.FrameVote }
	o.idle()

	o.sites[3].stop()
	o.sites[0].restart()
	o.withhold = nil
	o.reach(2)
}

func TestTheRecordsBlockIsEmptyAlthoughPaymentsWait(t *testing.T) {
	t.Parallel()
	o := haltIdle(t, 3, 2)
	list := o.plan()
	o.adopt(list)
	o.pay()
	o.reach(3)

	decided := o.sites[0].decided
	if record := decided[1].Block.Recovery(); record == nil || record.Fingerprint() != list.Fingerprint() {
		t.Errorf("block 2 has the record %v", record)
	}
	if got := [2]int{len(decided[1].Block.Txs), len(decided[2].Block.Txs)}; got != [2]int{0, 2} {
		t.Errorf("blocks 2 and 3 have %v transactions, want none and two", got)
	}
}

func TestABlockThatIsFinalAtALostValidatorIsCarriedByTheOnlyMemberThatHasIt(t *testing.T) {
	t.Parallel()
	for unaware := range 2 { // so that each member's turn to propose comes first
		t.Run(fmt.Sprint("member ", unaware), func(t *testing.T) {
			t.Parallel()
			o := newOutage(t, 4)
			o.sites[unaware].stop()
			o.pay()
			o.decideOnlyAt(o.sites[3], 2)
			o.sites[2].stop()
			o.sites[unaware].start()
			o.finish(o.plan())
		})
	}
}

func TestAMemberThatLagsCatchesUpBeforeItIsHeard(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 4)
	lagging := o.sites[1]
	lagging.stop()
	o.pay()
	o.reach(2)
	o.sites[2].stop()
	o.sites[3].stop()

	o.withhold = func(to *site, _ byte, _ chain.Vote) bool { return to == lagging }
	lagging.start()
	list := o.plan()
	o.adopt(list)
	o.wantWaiting(lagging)

	o.withhold = nil
	o.finish(list)
}

func TestALostValidatorThatReturnsFollowsTheRecoveredChain(t *testing.T) {
	t.Parallel()
	o := haltLocked(t)
	list := o.plan()
	o.finish(list)

	returned := o.sites[2]
	returned.start()
	must(t, returned.offer(list))
	o.reach(4)
	if signed := returned.cfg.Signer.State(); signed.Height != 2 || returned.View().Validator {
		t.Errorf("it has signed up to %v, or still is a validator", signed)
	}
}

func TestARecordThatDoesNotFitIsRefusedAndChangesNothing(t *testing.T) {
	t.Parallel()
	o := haltLocked(t)
	list := o.plan()

	for cause, change := range map[string]func(*chain.Recovery){
		"the genesis hash":          func(r *chain.Recovery) { r.Genesis[0]++ },
		"block 1 is":                func(r *chain.Recovery) { r.Parent[0]++ },
		"these keys and this stake": func(r *chain.Recovery) { r.Members[0].Stake++ },
		"not the rest":              func(r *chain.Recovery) { r.Removed = nil },
		"lacks that vote":           func(r *chain.Recovery) { r.Carried = nil },
		"prevotes for the carried block": func(r *chain.Recovery) {
			forged := *r.Carried
			forged.Round++
			r.Carried = &forged
		},
	} {
		o.sites[0].wantRefusal(o.altered(list, change), cause)
	}
	o.finish(list)
}

func TestARecordIsRefusedOnceTheChainHasGoneOn(t *testing.T) {
	t.Parallel()
	o := haltIdle(t, 3, 2)
	list := o.plan()
	o.sites[2].start()

	o.withhold = func(_ *site, kind byte, _ chain.Vote) bool { return kind == replica.FrameProposal }
	o.pay()
	o.until(func() bool { return o.sites[0].hasPrecommitted(2, list.Newest().Round) })
	o.sites[0].wantRefusal(list, "since the recovery was planned")

	o.withhold = nil
	o.reach(2)
	o.sites[0].wantRefusal(list, "it has final blocks up to 2")
}

func TestAMemberNeitherForgetsARecordNorReturnsToIt(t *testing.T) {
	t.Parallel()
	o := haltIdle(t, 3, 2)
	first, member := o.plan(), o.sites[0]
	sibling := o.altered(first, func(r *chain.Recovery) { r.Reason = "planned by another owner" })
	must(t, member.offer(first))
	member.wantRefusal(sibling, "which this one does not know")

	must(t, o.sites[1].offer(sibling))
	second := o.plan()
	must(t, member.offer(second))
	must(t, member.offer(first))
	if member.adopted != second.Fingerprint() {
		t.Fatal("it has returned to a replaced record")
	}
	o.finish(second)
}

func TestARecordInTheChainCannotBeReplaced(t *testing.T) {
	t.Parallel()
	o := haltLocked(t)
	first := o.plan()
	o.adopt(first)
	o.withhold = func(*site, byte, chain.Vote) bool { return true }
	second := o.plan()

	o.withhold = func(_ *site, _ byte, vote chain.Vote) bool { return vote.Height == 3 }
	o.reach(2) // only its certificate depends on the first record
	o.sites[0].wantRefusal(second, "which this one does not continue")
}

func TestAMemberThatMayHaveForgottenAVoteIsNotHeardUntilItIsDropped(t *testing.T) {
	t.Parallel()
	for problem, damage := range map[string]func(s *site){
		"its consensus log lacks votes": func(s *site) { s.restart("wal") },
		"its sign-state is empty": func(s *site) {
			s.stop()
			s.empty()
			s.start()
		},
		"another process has signed": func(s *site) {
			s.outage.must(s.cfg.Signer.Stop(stopreason.DoubleIdentity, signer.Slot{Height: 2, Kind: signer.Prevote}))
			s.restart()
		},
		"has lost its blocks": func(s *site) {
			_, err := s.cfg.Signer.Sign(signer.Request{Kind: signer.Prevote, Height: 3, Message: []byte("a vote")})
			s.outage.must(err)
		},
	} {
		t.Run(problem, func(t *testing.T) {
			t.Parallel()
			o := haltLocked(t)
			list, damaged := o.plan(), o.sites[1]
			damage(damaged)
			o.adopt(list)

			o.wantWaiting(damaged)
			if got := damaged.View().Recovery.Problem; !strings.Contains(got, problem) {
				t.Errorf("its problem is %q", got)
			}
			o.finish(o.plan())
		})
	}
}

func TestALockedMemberThatHasLostItsDatabaseIsNotReadyForARecordWithoutItsLock(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 4)
	o.sites[0].stop()
	o.pay()
	o.decideOnlyAt(o.sites[3], 2)
	o.sites[2].stop()
	o.sites[0].start()
	omitting := o.altered(o.plan(), func(r *chain.Recovery) { r.Carried = nil })

	locked := o.sites[1]
	locked.restart("db") // so it adopts before it can check the record
	o.adopt(omitting)
	o.wantWaiting(locked)
	if v := locked.View(); v.Height != 1 || v.Recovery.Problem == "" {
		t.Errorf("it is at height %d with the problem %q", v.Height, v.Recovery.Problem)
	}
}

func TestPlanningAgainKeepsWhatIsFinalAtAMemberThatIsLostToo(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		halt   func(*testing.T) *outage
		height uint64
	}{
		"the record's block":                   {func(t *testing.T) *outage { t.Helper(); return haltIdle(t, 3, 2) }, 2},
		"the carried block":                    {haltLocked, 2},
		"the record's block after the carried": {haltLocked, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := c.halt(t)
			first := o.plan()
			o.adopt(first)
			o.decideOnlyAt(o.sites[1], c.height)

			second := o.plan()
			if r := second.Newest(); r.Previous != first.Fingerprint() || !r.Carries(c.height) {
				t.Fatalf("the record %+v does not follow the first and carry block %d", r.Recovery, c.height)
			}
			o.finish(second)

			o.sites[1].start()
			o.sites[2].restart("db", "wal") // it verifies the whole chain
			o.adopt(second)
			o.reach(c.height + 2)
		})
	}
}

func TestARecoveryContinuesWhenAllMembersRestartAfterEachSignatureOfItsFirstRounds(t *testing.T) {
	t.Parallel()
	o := haltLocked(t)
	list := o.plan()
	o.adopt(list)
	first, second := o.sites[0], o.sites[1]
	signed := func() [2]signer.Slot { return [2]signer.Slot{first.cfg.Signer.State(), second.cfg.Signer.State()} }

	for first.View().Height < 3 {
		before := signed()
		o.until(func() bool { return signed() != before || first.View().Height == 3 })
		round := first.View().Round
		if round > list.Newest().Round+3 {
			t.Fatalf("it has reached %v", signed())
		}
		if round == list.Newest().Round {
			first.restart()
			second.restart()
		}
	}
	o.reach(3)
}
