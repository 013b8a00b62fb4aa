package controllers

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// What to send is computed in each reconcile from the state of the chain, and not stored: an operator may end at any
// moment, and two of them do no harm.

const (
	// feesForPod is how many of the least fee a pod's account gets. It needs one to register, and one for each vote on
	// a decision.
	feesForPod = 10
	// stakeFee is how many times the least fee the treasury pays, so that others do not keep it out of a full pool.
	stakeFee = 10
)

func (o *observation) enforcesStake() bool {
	if declared := o.net.Spec.Validators.StakePolicy; declared != "" {
		return declared == v1alpha1.StakeEnforce
	}
	return o.genesis != nil && o.genesis.Params.Version() >= 2 // what users did by hand before stays
}

// stakePlan is the current and the declared stake of the treasury.
type stakePlan struct {
	// account is the treasury's. It is nil if it is unknown, the genesis is in conflict, or the declared stake is refused.
	account *chainclient.Account
	// bonds are those with the pods' validators, then those to unbond from other validators.
	bonds []policy.Bond
	// newValidators are the pods with declared stake that answer and are not registered.
	newValidators []chain.Address
	// voters are the registered pods with declared stake. Only on a shared chain do they need fees to vote on decisions.
	voters []chain.Address
	// laterCost is what pods that are not registered will cost, apart from the fees for newValidators.
	laterCost uint64
	// others is the stake of the members that have none of the bonds, and othersOnline the part of it that votes.
	others, othersOnline uint64
}

// decideStake lists the current and the declared stake of the treasury with each validator.
func (o *observation) decideStake(replicas int32) (stakePlan, problems) {
	if o.account == nil || o.genesisInConflict() {
		return stakePlan{}, nil
	}

	declared := o.declaredStakes(replicas)
	for ordinal, stake := range declared {
		if least := o.params.Staking.MinStake; stake > 0 && stake < least {
			return stakePlan{}, problems{problem(v1alpha1.ReasonInvalidSpec,
				"validator %d is declared with %s POS, and the validator set of this chain needs %s: no stake is changed",
				ordinal, pos(stake), pos(least))}
		}
	}

	plan := o.planPodBonds(declared)
	var otherBonds []policy.Bond
	otherBonds, plan.others, plan.othersOnline = o.planOtherBonds(declared)
	plan.bonds = append(plan.bonds, otherBonds...)

	if o.shared() && plan.leavesNoValidator() {
		return stakePlan{}, problems{problem(v1alpha1.ReasonInvalidSpec,
			"no validator is declared with stake, and no other owner has one that could continue the chain: no stake is changed")}
	}
	return plan, nil
}

// declaredStakes is the stake that the spec declares, by ordinal. Pods that are being scaled away have 0.
func (o *observation) declaredStakes(replicas int32) []uint64 {
	wanted := desired.Replicas(o.net)
	count := max(replicas, wanted)
	for _, v := range o.pods {
		count = max(count, v.ordinal+1)
	}

	declared := make([]uint64, count)
	for ordinal := range wanted {
		declared[ordinal], _ = desired.Stake(o.net, ordinal) // stakeOf has refused an invalid one
	}
	return declared
}

// planPodBonds plans the stake of the pods' validators, and the costs of those that have yet to register.
func (o *observation) planPodBonds(declared []uint64) stakePlan {
	plan := stakePlan{account: o.account}
	for i, stake := range declared {
		ordinal := int32(i)
		a, known := o.address(ordinal)
		v := o.validator(a)
		if registered := known && v.Address == a; !registered {
			plan.expectRegistration(o, ordinal, stake)
			continue
		}

		if stake > 0 && o.shared() {
			plan.voters = append(plan.voters, a)
		}
		wanted := policy.Declared(stake, v.Bonded, v.Shares)
		plan.bonds = append(plan.bonds, bondOf(fmt.Sprintf("validator %d", ordinal), &v, o.account.Bonds[a], wanted))
	}
	return plan
}

// expectRegistration adds a pod that has not registered yet.
func (plan *stakePlan) expectRegistration(o *observation, ordinal int32, stake uint64) {
	if stake == 0 || o.mayReturn(ordinal) {
		return
	}
	plan.laterCost += stake + stakeFee*o.params.MinFee
	if a, answers := o.answeredAddress(ordinal); answers {
		plan.newValidators = append(plan.newValidators, a)
	} else {
		plan.laterCost += (feesForPod + stakeFee) * o.params.MinFee
	}
}

// mayReturn reports whether the address of an ordinal is unknown now, but its staked validator is not known to be lost.
func (o *observation) mayReturn(ordinal int32) bool {
	_, known := o.address(ordinal)
	return !known && slices.ContainsFunc(o.history, func(record validatorRecord) bool {
		return record.Ordinal == ordinal && !record.Lost && o.account.Bonds[record.Address] > 0
	})
}

// planOtherBonds plans the stake of validators that are not pods. The treasury unbonds at once from those that a pod
// has lost, and from others once every declared validator has joined: until then one may be a pod of unknown address.
// Stake with validators of other owners stays. It also returns the stake of the members that stay, and the part that
// is online.
func (o *observation) planOtherBonds(declared []uint64) (bonds []policy.Bond, stays, online uint64) {
	isPod := map[chain.Address]bool{}
	for ordinal := range int32(len(declared)) {
		a, _ := o.address(ordinal)
		isPod[a] = true
	}
	mayUnbond := o.allDeclaredJoined(declared)
	foreign := o.foreignValidators()
	// Without a quorum, a withdrawal would wait in the pool, and take effect just when lost volumes are restored.
	hasQuorum := policy.Quorum(policy.VotingStake(o.online()), o.chain.validators.TotalStake)

	for _, v := range o.chain.validators.Validators { // in the order of their addresses
		if isPod[v.Address] {
			continue
		}
		lost := o.history.of(v.Address).Lost
		switch has := o.account.Bonds[v.Address]; {
		case has > 0 && (lost && hasQuorum || mayUnbond && !foreign[v.Address]):
			b := bondOf(o.validatorName(v.Address), &v, has, 0)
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
func (o *observation) allDeclaredJoined(declared []uint64) bool {
	for ordinal, stake := range declared {
		a, known := o.address(int32(ordinal))
		if !known || stake > 0 && o.validator(a).Stake == 0 {
			return false
		}
	}
	return true
}

// leavesNoValidator reports whether the plan empties the validator set, as when the only owner of a chain wants to
// leave it. The API server cannot know that.
func (plan *stakePlan) leavesNoValidator() bool {
	stays := func(b policy.Bond) bool { return b.Wanted+b.Others > 0 }
	return plan.others+plan.laterCost == 0 && !slices.ContainsFunc(plan.bonds, stays)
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
