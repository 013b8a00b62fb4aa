package treasury

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// Plan is the current and the declared stake of the treasury.
type Plan struct {
	// Account is the treasury's. It is nil if it is unknown, the genesis is in conflict, or the declared stake is refused.
	Account *chainclient.Account
	// Bonds are those with the pods' validators, then those to unbond from other validators.
	Bonds []policy.Bond
	// newValidators are the pods with declared stake that answer and are not registered.
	newValidators []chain.Address
	// voters are the registered pods with declared stake. Only on a shared chain do they need fees to vote on decisions.
	voters []chain.Address
	// laterCost is what pods that are not registered will cost, apart from the fees for newValidators.
	laterCost uint64
	// others is the stake of the members that have none of the bonds, and othersOnline the part of it that votes.
	others, othersOnline uint64
}

// Decide lists the current and the declared stake of the treasury with each validator.
func (in *Input) Decide(replicas int32) (Plan, problem.List) {
	if in.Account == nil || in.GenesisInConflict() {
		return Plan{}, nil
	}

	declared := in.declaredStakes(replicas)
	for ordinal, stake := range declared {
		if least := in.Params.Staking.MinStake; stake > 0 && stake < least {
			return Plan{}, problem.List{problem.New(v1alpha1.ReasonInvalidSpec,
				"validator %d is declared with %s POS, and the validator set of this chain needs %s: no stake is changed",
				ordinal, view.POS(stake), view.POS(least))}
		}
	}

	plan := in.planPodBonds(declared)
	var otherBonds []policy.Bond
	otherBonds, plan.others, plan.othersOnline = in.planOtherBonds(declared)
	plan.Bonds = append(plan.Bonds, otherBonds...)

	if in.Validators.Shared() && plan.leavesNoValidator() {
		return Plan{}, problem.List{problem.New(v1alpha1.ReasonInvalidSpec,
			"no validator is declared with stake, and no other owner has one that could continue the chain: no stake is changed")}
	}
	return plan, nil
}

// declaredStakes is the stake that the spec declares, by ordinal. Pods that are being scaled away have 0.
func (in *Input) declaredStakes(replicas int32) []uint64 {
	wanted := desired.Replicas(in.Network)
	count := max(replicas, wanted)
	for _, v := range in.Pods {
		count = max(count, v.Ordinal+1)
	}

	declared := make([]uint64, count)
	for ordinal := range wanted {
		declared[ordinal], _ = desired.Stake(in.Network, ordinal) // StakeOf has refused an invalid one
	}
	return declared
}

// planPodBonds plans the stake of the pods' validators, and the costs of those that have yet to register.
func (in *Input) planPodBonds(declared []uint64) Plan {
	plan := Plan{Account: in.Account}
	for i, stake := range declared {
		ordinal := int32(i)
		a, known := in.Validators.Address(ordinal)
		v := in.Validators.Get(a)
		if registered := known && v.Address == a; !registered {
			plan.expectRegistration(in, ordinal, stake)
			continue
		}

		if stake > 0 && in.Validators.Shared() {
			plan.voters = append(plan.voters, a)
		}
		wanted := policy.Declared(stake, v.Bonded, v.Shares)
		plan.Bonds = append(plan.Bonds, bondOf(fmt.Sprintf("validator %d", ordinal), &v, in.Account.Bonds[a], wanted))
	}
	return plan
}

// expectRegistration adds a pod that has not registered yet.
func (plan *Plan) expectRegistration(in *Input, ordinal int32, stake uint64) {
	if stake == 0 || in.mayReturn(ordinal) {
		return
	}
	plan.laterCost += stake + view.StakeFee*in.Params.MinFee
	if a, answers := in.AnsweredAddress(ordinal); answers {
		plan.newValidators = append(plan.newValidators, a)
	} else {
		plan.laterCost += (view.FeesForPod + view.StakeFee) * in.Params.MinFee
	}
}

// mayReturn reports whether the address of an ordinal is unknown now, but its staked validator is not known to be lost.
func (in *Input) mayReturn(ordinal int32) bool {
	_, known := in.Validators.Address(ordinal)
	return !known && slices.ContainsFunc(in.History, func(record view.ValidatorRecord) bool {
		return record.Ordinal == ordinal && !record.Lost && in.Account.Bonds[record.Address] > 0
	})
}

// planOtherBonds plans the stake of validators that are not pods. The treasury unbonds at once from those that a pod
// has lost, and from others once every declared validator has joined: until then one may be a pod of unknown address.
// Stake with validators of other owners stays. It also returns the stake of the members that stay, and the part that
// is online.
func (in *Input) planOtherBonds(declared []uint64) (bonds []policy.Bond, stays, online uint64) {
	isPod := map[chain.Address]bool{}
	for ordinal := range int32(len(declared)) {
		a, _ := in.Validators.Address(ordinal)
		isPod[a] = true
	}
	mayUnbond := in.allDeclaredJoined(declared)
	foreign := in.Validators.Foreign()
	// Without a quorum, a withdrawal would wait in the pool, and take effect just when lost volumes are restored.
	hasQuorum := policy.Quorum(policy.VotingStake(in.Validators.Online()), in.Chain.Validators.TotalStake)

	for _, v := range in.Chain.Validators.Validators { // in the order of their addresses
		if isPod[v.Address] {
			continue
		}
		lost := in.History.Of(v.Address).Lost
		switch has := in.Account.Bonds[v.Address]; {
		case has > 0 && (lost && hasQuorum || mayUnbond && !foreign[v.Address]):
			b := bondOf(in.Validators.Name(v.Address), &v, has, 0)
			b.Lost = lost
			bonds = append(bonds, b)
		case v.Stake > 0:
			stays += v.Bonded
			if v.Online {
				online += v.Bonded
			}
		}
	}
	return bonds, stays, online
}

// allDeclaredJoined reports whether the address of each pod is known, and each with declared stake is in the set.
func (in *Input) allDeclaredJoined(declared []uint64) bool {
	for ordinal, stake := range declared {
		a, known := in.Validators.Address(int32(ordinal))
		if !known || stake > 0 && in.Validators.Get(a).Stake == 0 {
			return false
		}
	}
	return true
}

// leavesNoValidator reports whether the plan empties the validator set, as when the only owner of a chain wants to
// leave it. The API server cannot know that.
func (plan *Plan) leavesNoValidator() bool {
	stays := func(b policy.Bond) bool { return b.Wanted+b.Others > 0 }
	return plan.others+plan.laterCost == 0 && !slices.ContainsFunc(plan.Bonds, stays)
}

func bondOf(name string, v *chainclient.Validator, has, wanted uint64) policy.Bond {
	return policy.Bond{
		Name:      name,
		Validator: v.Address,
		Has:       has,
		Wanted:    wanted,
		Others:    v.Bonded - min(has, v.Bonded),
		Member:    v.Stake > 0,
		Online:    v.Online,
	}
}
