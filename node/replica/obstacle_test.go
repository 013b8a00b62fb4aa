package replica_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
)

// wantNoSpare checks that a site names an obstacle, and that no site counts it as online.
func (s *site) wantNoSpare(obstacle replica.SigningObstacle) {
	o := s.outage
	o.t.Helper()
	o.idle()
	if got := s.View().Obstacle; got != obstacle {
		o.t.Errorf("its obstacle is %d, want %d", got, obstacle)
	}
	for _, other := range o.sites {
		if other.running && other.View().OnlineBy[s.address()] {
			o.t.Errorf("the site %s counts it as online", other.name)
		}
	}
}

// wantVoteOf checks that the next block becomes final although it needs a site's vote, and that all count that as online.
func (o *outage) wantVoteOf(s *site) {
	o.t.Helper()
	o.pay()
	o.reach(s.View().Height + 1)
	o.idle()
	for _, other := range o.sites {
		if other.running && !other.View().OnlineBy[s.address()] {
			o.t.Errorf("the site %s does not count it as online", other.name)
		}
	}
}

func TestAValidatorWithoutItsLogIsNoSpareUntilItHasFetchedThatBlock(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 4)
	abstainer := o.sites[0]
	o.withhold = func(_ *site, _ byte, vote chain.Vote) bool { return vote.Kind == chain.Precommit }
	o.pay()
	o.until(func() bool { return abstainer.hasPrecommitted(2, 0) })
	abstainer.restart("wal")
	abstainer.wantNoSpare(replica.LostLog)

	o.withhold = func(to *site, kind byte, _ chain.Vote) bool { return to == abstainer && kind != replica.FrameState }
	o.reach(2)
	o.withhold = nil
	o.sites[1].stop()
	o.wantVoteOf(abstainer)
}

func TestAValidatorThatHasSignedAheadIsNoSpareUntilTheChainIsThere(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 4)
	ahead := o.sites[0]
	_, err := ahead.cfg.Signer.Sign(signer.Request{Kind: signer.Proposal, Height: 3, Message: []byte("a block")})
	o.must(err)
	ahead.wantNoSpare(replica.SignedAhead)

	for height := uint64(2); height <= 3; height++ {
		o.pay()
		o.reach(height)
	}
	o.sites[1].stop()
	o.wantVoteOf(ahead)
}

func TestAValidatorWithAnotherAccountKeyIsNoSpare(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 4)
	s := o.sites[0]
	o.must(s.Close())
	s.cfg.Self = chain.Address{1}

	var err error
	s.Replica, err = replica.Open(s.cfg)
	o.must(err)
	s.wantNoSpare(replica.OtherKeys)
}

// Its peers have decided the block in which it abstains, and have then lost their quorum.
func TestAValidatorWithoutItsLogFetchesThatBlockAndVotesInARecovery(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 4)
	abstainer := o.sites[0]
	o.withhold = func(to *site, kind byte, vote chain.Vote) bool {
		return to == abstainer && (kind == replica.FrameState || vote.Kind == chain.Precommit)
	}
	o.pay()
	o.until(func() bool { return abstainer.hasPrecommitted(2, 0) && o.sites[1].View().Height == 2 })
	o.sites[2].stop()
	o.sites[3].stop()
	abstainer.restart("wal")
	abstainer.wantNoSpare(replica.LostLog)

	o.withhold = nil
	list := o.plan()
	if !list.Newest().HasMember(abstainer.address()) {
		t.Fatal("the recovery drops it")
	}
	o.finish(list)
}

// It cannot be a survivor of the height in which it may have promised something.
func TestAHaltThatAValidatorWithoutItsLogCausesEndsWithARecovery(t *testing.T) {
	t.Parallel()
	o := newOutage(t, 3)
	abstainer := o.sites[0]
	o.withhold = func(_ *site, _ byte, vote chain.Vote) bool { return vote.Kind == chain.Precommit }
	o.pay()
	o.until(func() bool { return abstainer.hasPrecommitted(2, 0) })
	abstainer.restart("wal")
	o.withhold = nil
	abstainer.wantNoSpare(replica.LostLog)

	list := o.plan()
	if list.Newest().HasMember(abstainer.address()) {
		t.Fatal("the recovery keeps it")
	}
	o.finish(list)
}
