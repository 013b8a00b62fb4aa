package ledger

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// recoveryWorld is a [stakingWorld] after block 1, whose authority is person 7.
func recoveryWorld(t *testing.T) *world {
	t.Helper()
	w := stakingWorld(t, func(g *chain.Genesis) { g.Params.Authority = people[7].address() })
	w.block(t)
	return w
}

// recovery is a record for the next block that keeps some people, and removes the rest of its set.
func (w *world) recovery(t *testing.T, members ...int) *chain.Recovery {
	t.Helper()
	height := w.system.Height + 1
	r := &chain.Recovery{Genesis: w.hash, Height: height, Parent: parentOf(height), Round: 2, EmptyUntil: height, Reason: "lost"}
	for i, weight := range w.stakes(t, height) {
		v := chain.RecoveryValidator{Address: people[i].address(), Keys: people[i].keys(), Stake: weight}
		switch {
		case slices.Contains(members, i):
			r.Members = append(r.Members, v)
		case weight > 0:
			r.Removed = append(r.Removed, v)
		}
	}
	return r
}

// succession is a record that removes everybody, and in which an heir replaces person 0.
func (w *world) succession(t *testing.T, heir person, stakers ...person) *chain.Recovery {
	t.Helper()
	r := w.recovery(t)
	r.AcceptLoss = true
	r.Members = []chain.RecoveryValidator{{Address: heir.address(), Keys: heir.keys(), Stake: r.Removed[0].Stake}}
	r.Heirs = []chain.Heir{{Address: heir.address(), Lost: people[0].address()}}
	for _, staker := range stakers {
		r.Heirs[0].Stakers = append(r.Heirs[0].Stakers, staker.address())
	}
	return r
}

func (w *world) recoveryInput(r *chain.Recovery) Input {
	in := w.input()
	in.Round, in.Forger = r.Round, r.Members[0].Address
	in.Recovery, in.Evidence = r, [][]byte{chain.Encode(r)}
	return in
}

// adopt commits the block of a record.
func (w *world) adopt(t *testing.T, r *chain.Recovery) {
	t.Helper()
	out, err := w.apply(w.recoveryInput(r))
	if err != nil {
		t.Fatal(err)
	}
	w.store(out)
}

// wantPOS checks the weights in the set of a height, in POS by person. Those that are not listed have none.
func (w *world) wantPOS(t *testing.T, height uint64, amounts ...uint64) {
	t.Helper()
	want := make([]uint64, len(people))
	for i, amount := range amounts {
		want[i] = amount * pos
	}
	if got := w.stakes(t, height); !slices.Equal(got, want) {
		t.Errorf("the set of height %d has the weights %v, want %v", height, got, want)
	}
}

func TestARecoverySchedulesOnlyThePendingChangesOfItsMembersAgain(t *testing.T) {
	t.Parallel()
	for offset := range uint64(7) {
		t.Run(fmt.Sprintf("%d blocks after them", offset), func(t *testing.T) {
			t.Parallel()
			w := recoveryWorld(t)
			member, removed, newcomer := people[0], people[2], people[3]
			w.block(t, w.stake(member, member, 10*pos), w.stake(removed, removed, 20*pos), w.stake(people[4], newcomer, 30*pos),
				w.enter(newcomer))
			w.reach(t, w.system.Height+offset, 1000)

			w.adopt(t, w.recovery(t, 0, 1))
			block := w.system.Height
			w.block(t, w.enter(newcomer))

			for height := block + 1; height < block+8; height++ {
				w.wantPOS(t, height, 100, 100)
			}
			w.wantPOS(t, block+8, 110, 100)
			w.wantPOS(t, block+9, 110, 100, 0, 30)
		})
	}
}

// departures are the ways in which person 1 leaves the latest set.
var departures = map[string]func(*testing.T, *world){
	"unbonded": func(t *testing.T, w *world) { w.block(t, w.adjust(people[1], people[1], 0, 0)) },
	"barred":   func(t *testing.T, w *world) { w.block(t, w.decideBarred(people[7], people[1], true)) },
	"jailed":   func(t *testing.T, w *world) { w.convict(t, w.contradiction(people[1], 1)) },
}

func TestAMemberThatWasLeavingLeavesAfterTheRecovery(t *testing.T) {
	t.Parallel()
	for name, depart := range departures {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := recoveryWorld(t)
			depart(t, w)
			w.adopt(t, w.recovery(t, 0, 1))

			w.wantPOS(t, w.system.Height+7, 100, 100)
			w.wantPOS(t, w.system.Height+8, 100)
		})
	}
}

func TestMembersKeepTheirWeightsIfAllWereLeaving(t *testing.T) {
	t.Parallel()
	for name, depart := range departures {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := recoveryWorld(t)
			depart(t, w)
			w.adopt(t, w.recovery(t, 1))
			w.wantPOS(t, w.system.Height+8, 0, 100)

			w.block(t, w.stake(people[4], people[3], 30*pos), w.enter(people[3]), w.decideBarred(people[7], people[1], true))
			w.wantPOS(t, w.system.Height+8, 0, 0, 0, 30)
		})
	}
}

func TestARemovedValidatorEntersOnlyAfterItIsAdmitted(t *testing.T) {
	t.Parallel()
	w := recoveryWorld(t)
	w.adopt(t, w.recovery(t, 0, 1))
	w.refused(t, chain.RefusedNoEntry, w.enter(people[2]))

	w.block(t, w.decideBarred(people[7], people[2], false), w.enter(people[2]))
	w.wantPOS(t, w.system.Height+8, 100, 100, 100)
}

func TestTheStakersOfARemovedValidatorGetAllTheirStakeBack(t *testing.T) {
	t.Parallel()
	w := recoveryWorld(t)
	before, after, lost := people[4], people[5], people[2]
	w.block(t, w.stake(before, lost, 40*pos), w.stake(after, lost, 50*pos))
	w.block(t, w.adjust(before, lost, 0, 0))
	w.adopt(t, w.recovery(t, 0, 1))
	w.reach(t, w.system.Height+5, 1000)
	w.block(t, w.adjust(after, lost, 0, 0))

	if _, gain := w.until(t, before, 1000); gain != 40*pos {
		t.Errorf("stake that left before the recovery returns %d, want %d", gain, 40*pos)
	}
	if _, gain := w.until(t, after, 1000); gain != 50*pos {
		t.Errorf("stake that left after the recovery returns %d, want %d", gain, 50*pos)
	}
}

func TestStakersKeepTheirSlashedStakeAndEarningsWithAnHeir(t *testing.T) {
	t.Parallel()
	w := recoveryWorld(t)
	lost, heir := people[0], people[6]
	stakers := []person{lost, people[4], people[5]}
	w.block(t, w.stake(people[4], lost, 40*pos))
	w.block(t, w.stake(people[5], lost, 60*pos))
	w.convict(t, w.contradiction(lost, 1))
	var old []*bonded
	for _, staker := range stakers {
		old = append(old, w.bond(staker, lost))
	}

	w.adopt(t, w.succession(t, heir, stakers...))
	for i, staker := range stakers {
		want := []uint64{95 * pos, 38 * pos, 57 * pos}[i]
		if moved, left := w.bond(staker, heir).worth(), w.bond(staker, lost).worth(); moved != want || left != 0 {
			t.Errorf("staker %d has %d with the heir and %d with the lost validator, want %d and 0", i, moved, left, want)
		}

		in := w.input(w.adjust(staker, heir, want, 0))
		in.Forger = people[1].address() // so that the fee is not the stakers' income
		out, err := w.apply(in)
		if err != nil {
			t.Fatal(err)
		}
		balance, earned := w.account(staker.address()).Balance, Earned(&old[i].v, &old[i].b)
		w.store(out)
		if got := w.account(staker.address()).Balance + 1 - balance; got != earned || earned == 0 {
			t.Errorf("staker %d collects %d, and had earned %d", i, got, earned)
		}
	}
}

func TestAnHeirIsNotBarredInAClosedNetwork(t *testing.T) {
	t.Parallel()
	w := stakingWorld(t, func(g *chain.Genesis) { g.Params.Staking.Closed = 1 })
	w.block(t)
	w.adopt(t, w.succession(t, people[4], people[0]))

	if v := w.validator(people[4].address()); v.Record.Barred != 0 || v.Registered != 2 || v.Keys != people[4].keys() {
		t.Errorf("the heir is registered as %+v", v)
	}
	w.wantPOS(t, w.system.Height+8, 0, 0, 0, 0, 100)
}

func TestABlockWithARecordThatCannotBeAppliedIsInvalid(t *testing.T) {
	t.Parallel()
	w := recoveryWorld(t)
	w.block(t, w.stake(people[4], people[0], 40*pos))
	changed := func(change func(*Input)) Input {
		in := w.recoveryInput(w.recovery(t, 0, 1))
		change(&in)
		return in
	}
	thief := people[5]
	thief.vrf = people[3].vrf

	for name, c := range map[string]struct {
		in   Input
		want string
	}{
		"a missing staker":  {w.recoveryInput(w.succession(t, people[5], people[0])), "does not list all its stakers"},
		"a key in use":      {w.recoveryInput(w.succession(t, thief, people[0], people[4])), "registered by another validator"},
		"a registered heir": {w.recoveryInput(w.succession(t, people[3], people[0], people[4])), "a registered validator already"},
		"an earlier round":  {changed(func(in *Input) { in.Round = 1 }), "from round 2 on"},
		"no evidence":       {changed(func(in *Input) { in.Evidence = nil }), "not its only evidence"},
		"another record":    {changed(func(in *Input) { in.Recovery = w.recovery(t, 0) }), "not its only evidence"},
		"no adopted record": {changed(func(in *Input) { in.Recovery = nil }), "evidence 0"},
		"more evidence": {changed(func(in *Input) {
			in.Evidence = append(in.Evidence, chain.Encode(w.contradiction(people[2], 1)))
		}), "not its only evidence"},
		"another height": {changed(func(in *Input) {
			in.Recovery.Height++
			in.Evidence[0] = chain.Encode(in.Recovery)
		}), "is for block 4"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := w.apply(c.in)
			wantError(t, err, c.want)
		})
	}
}

func TestAChainOfVersion1IsNotRecoveredEvenWithAnUpgrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.block(t)
	in := w.recoveryInput(w.recovery(t, 0, 1))
	for _, in.Version = range []uint64{1, 2} {
		_, err := w.apply(in)
		wantError(t, err, "version 1 cannot be recovered")
	}
}
