package ledger

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// A fault of height 1007 is one of stake that left in 1000, since that acts for 8 blocks more. Evidence of it is taken until 1107.
func TestStakeThatLeavesAnswersForWhatItDid(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		faults map[uint64]uint64 // by the height of their evidence
		paid   uint64            // per mille
	}{
		"without a fault":                     {nil, 1000},
		"with a fault of its last block":      {map[uint64]uint64{1107: 1007}, 950},
		"with evidence that comes too late":   {map[uint64]uint64{1108: 1007}, 1000},
		"with an older fault after a new one": {map[uint64]uint64{1009: 1008, 1010: 999}, 950},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := stakingWorld(t)
			guilty := people[1]
			w.reach(t, 999, 1000)
			w.block(t, w.adjust(guilty, guilty, 1*pos, 0))
			before := w.account(guilty.address()).Balance
			for w.system.Height < 1107 {
				if fault, ok := c.faults[w.system.Height+1]; ok {
					out, err := w.accuse(t, w.contradiction(guilty, fault))
					if (err == nil) == (w.validator(guilty.address()).JailedAt != 0) {
						t.Fatalf("evidence of %d in block %d: %v", fault, w.system.Height+1, err)
					}
					if err == nil {
						w.store(out)
						continue
					}
				}
				w.reach(t, w.system.Height+1, 1000)
			}
			if now := w.account(guilty.address()).Balance; now != before {
				t.Fatalf("%d was paid before block 1108", now-before)
			}
			if fault, ok := c.faults[1108]; ok {
				_, err := w.accuse(t, w.contradiction(guilty, fault))
				wantError(t, err, "too old")
			}
			if height, gain := w.until(t, guilty, 1000); height != 1108 || gain != 99*pos*c.paid/1000 {
				t.Errorf("%d came back in block %d; want %d in block 1108", gain, height, 99*pos*c.paid/1000)
			}
		})
	}
}

// At 70 blocks a second, 108 of them are no protection: the time is.
func TestOnABusyChainTheTimeProtects(t *testing.T) {
	t.Parallel()
	const every, minute = 14, 60_000
	w := stakingWorld(t, func(g *chain.Genesis) { g.Params.Staking.Unbonding = minute })
	w.reach(t, 999, every)
	guilty := people[1]
	w.block(t, w.adjust(guilty, guilty, 1*pos, 0))
	left := w.system.Time
	w.reach(t, 1008+minute/every-10, every)
	if out, err := w.accuse(t, w.contradiction(guilty, 1007)); err != nil {
		t.Errorf("evidence within the minute: %v", err)
	} else {
		w.store(out)
	}
	_, gain := w.until(t, guilty, every)
	if took := w.system.Time - left; gain != 99*pos*95/100 || took < minute || took > 2*minute+20*every {
		t.Errorf("%d came back after %d ms", gain, took)
	}
}

func TestAFaultIsPunishedOnce(t *testing.T) {
	t.Parallel()
	w := stakingWorld(t)
	guilty := people[1]
	w.reach(t, 1999, 1000)
	w.convict(t, w.contradiction(guilty, 1999))
	w.reach(t, 2106, 1000)
	if code := w.refusal(w.enter(guilty)); code != chain.RefusedNoEntry {
		t.Errorf("it enters in 2107: %q", code)
	}
	w.reach(t, 2107, 1000)
	w.block(t, w.enter(guilty))
	if !w.isMember(t, guilty) {
		t.Error("it did not enter in 2108")
	}
	_, err := w.accuse(t, w.contradiction(guilty, 2007))
	wantError(t, err, "too old")
	if bonded := w.validator(guilty.address()).Bonded; bonded != 95*pos {
		t.Errorf("%d is left after one fault", bonded)
	}
}

// Who is jailed enters again only when all that left before is paid: until then it answers for the fault.
func TestAQueueIsPaidBeforeAJailedValidatorReturns(t *testing.T) {
	t.Parallel()
	w := stakingWorld(t, func(g *chain.Genesis) { g.Params.MaxTxs = 2 })
	guilty := people[1]
	for i := range 6 {
		if i != 1 {
			w.block(t, w.stake(people[i], people[2], pos))
		}
	}
	w.reach(t, 999, 1000)
	for i := range 6 { // 1000 to 1005, more than one a block
		if i != 1 {
			w.block(t, w.adjust(people[i], people[2], 0, 0))
		}
	}
	w.block(t, w.adjust(guilty, guilty, pos, 0))
	w.convict(t, w.contradiction(guilty, 1000))
	jailed := w.system.Height
	before := w.account(guilty.address()).Balance
	for w.refusal(w.enter(guilty)) != "" {
		w.reach(t, w.system.Height+1, 1000)
	}
	if gain := w.account(guilty.address()).Balance - before; gain != 99*pos*95/100 || w.system.Height+1 < jailed+108 {
		t.Errorf("it can enter in block %d, jailed in %d, with %d paid", w.system.Height+1, jailed, gain)
	}
}

// Where the time passes after the blocks, the whole queue becomes due at once, and takes several blocks to pay.
func TestAJailedValidatorDoesNotOvertakeAQueueThatIsDue(t *testing.T) {
	t.Parallel()
	w := stakingWorld(t, func(g *chain.Genesis) { g.Params.MaxTxs, g.Params.Staking.Unbonding = 2, day })
	guilty := people[1]
	w.block(t, w.stake(people[0], people[2], 10*pos))
	for left := uint64(9); left > 0; left-- {
		w.block(t, w.adjust(people[0], people[2], left*pos, 0))
	}
	w.block(t, w.adjust(guilty, guilty, pos, 0))
	w.convict(t, w.contradiction(guilty, w.system.Height-1))
	before := w.account(guilty.address()).Balance

	w.reach(t, w.system.Height+200, 1)
	for w.refusal(w.enter(guilty)) != "" {
		w.reach(t, w.system.Height+1, day)
	}
	w.block(t, w.enter(guilty))

	if paid := w.account(guilty.address()).Balance - before; paid != 99*pos*95/100 {
		t.Errorf("it entered in block %d, with %d paid", w.system.Height, paid)
	}
}

func TestABondBecomesWorthItsTarget(t *testing.T) {
	t.Parallel()
	w := stakingWorld(t, func(g *chain.Genesis) {
		g.Bonds = []chain.GenesisBond{{Staker: people[0].address(), Validator: people[0].address(), Amount: 100 * pos}, {Staker: people[1].address(), Validator: people[1].address(), Amount: 600}}
	})
	staker, validator := people[4], people[1]
	w.block(t, w.stake(staker, validator, 400))
	w.convict(t, w.contradiction(validator, 1))
	if b := w.bond(staker, validator); b.v.Bonded != 950 || b.v.Shares != 1000 || b.worth() != 380 {
		t.Fatalf("after the slash: %+v", b)
	}
	w.block(t, w.adjust(staker, validator, 100, 0))
	if b := w.bond(staker, validator); b.v.Bonded != 670 || b.v.Shares != 705 || b.worth() != 99 {
		t.Errorf("after 280 of 380 left: %+v", b)
	}
	before := w.bond(staker, validator).b
	w.block(t, w.adjust(staker, validator, 100, 50))
	if after := w.bond(staker, validator).b; after != before {
		t.Errorf("the same again changed the bond from %+v to %+v", before, after)
	}
	balance := w.account(staker.address()).Balance
	w.block(t, w.adjust(staker, validator, 1000, 500))
	if b := w.bond(staker, validator); b.worth() < 598 || b.worth() > 599 || balance-w.account(staker.address()).Balance != 501 {
		t.Errorf("with at most 500 more it is worth %d, and %d were paid", b.worth(), balance-w.account(staker.address()).Balance)
	}
	w.block(t, w.adjust(staker, validator, 599, 500))
	if paid := balance - w.account(staker.address()).Balance; paid != 502 {
		t.Errorf("what an adjust does not need was taken: %d", paid)
	}
}

func TestAllStakersCanLeaveASpentValidator(t *testing.T) {
	t.Parallel()
	w := stakingWorld(t, func(g *chain.Genesis) { g.Params.SlashPermille = 1000 })
	w.block(t, w.stake(people[4], people[1], 400))
	w.convict(t, w.contradiction(people[1], 1))
	spent := w.stake(people[5], people[1], 7)
	if code := w.refusal(spent); code != chain.RefusedNotValidator {
		t.Errorf("stake to a validator that lost everything: %q", code)
	}
	if err := new(DryRunner).Try(w, w.hash, &chain.Tx{Kind: chain.TxStake, From: people[5].address(), To: people[1].address(), Amount: 7}); err == nil {
		t.Error("a pool would take it")
	}
	w.block(t, w.adjust(people[1], people[1], 0, 0), w.adjust(people[4], people[1], 0, 0))
	w.block(t, w.stake(people[5], people[1], 5))
	if b := w.bond(people[5], people[1]); b.v.Shares != 5 || b.v.Bonded != 5 {
		t.Errorf("after the last has left: %+v", b.v)
	}
}

// After a slash of 999 per mille a unit buys 1000 shares, and so much stake more than can be counted.
func TestSharesThatCannotBeCountedAreRefused(t *testing.T) {
	t.Parallel()
	const fortune = 1 << 58
	w := stakingWorld(t, func(g *chain.Genesis) {
		g.Params.SlashPermille = 999
		for i := range g.Accounts {
			if g.Accounts[i].Address == people[5].address() {
				g.Accounts[i].Balance = fortune
			}
		}
	})
	w.convict(t, w.contradiction(people[1], 1))
	if code := w.refusal(w.stake(people[5], people[1], fortune/2)); code != chain.RefusedSupply {
		t.Errorf("more shares than there are numbers: %q", code)
	}
	w.block(t, w.stake(people[5], people[1], fortune/1000))
	if b := w.bond(people[5], people[1]); b.worth() > fortune/1000 || b.worth() < fortune/1000-1 {
		t.Errorf("it is worth %d, and was %d", b.worth(), fortune/1000)
	}
}
