package controllers

import (
	"cmp"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// facts is what the conditions report about the stake.
func (plan *stakePlan) facts(o *observation, replicas int32, result stakeResult) (p policy.StakeProgress) {
	switch {
	case o.genesis == nil && o.chain == nil:
		return p
	case o.chain == nil:
		return policy.StakeProgress{Reason: v1alpha1.ReasonNotYetKnown, Message: "no node reports the validator set"}
	}

	var unsent string // differences that need a transaction
	switch {
	case plan.account != nil:
		unsent = plan.differs(o, result.waits)
	case o.chainProtocol() >= 2:
		p.Unknown = true
	default:
		unsent = stakeDiffersV1(o, replicas)
	}
	notInEffect := o.stakeNotInEffect()
	p.Differs = cmp.Or(unsent, notInEffect, plan.keptInSet(o)) // the operator cannot change the last
	p.Unbonding = result.unbonding || unsent == "" && o.waitsOnlyForJailed()

	switch {
	case unsent != "" && o.managesStake():
		p.Reason, p.Message = v1alpha1.ReasonChangingStake, unsent
	case notInEffect != "":
		p.Reason, p.Message = v1alpha1.ReasonChangingStake, notInEffect
	case o.account == nil && o.managesStake() && !o.setIsAsDeclared():
		p.Reason, p.Message = v1alpha1.ReasonNotYetKnown, "no node reports the stake of the treasury"
	case o.missingVotes() != "":
		p.Reason, p.Message = v1alpha1.ReasonWaitingForVotes, o.missingVotes()
	}
	if p.Unbonding && p.Reason == v1alpha1.ReasonChangingStake {
		p.Reason = v1alpha1.ReasonWaitingForUnbonding
	}
	return p
}

// stakeNotInEffect describes where the validator set does not have the stake that is bonded; empty: nowhere.
func (o *observation) stakeNotInEffect() string {
	list := o.describeKeptOut(o.outsideOfSet())
	foreign := o.foreignValidators()
	for _, v := range o.chain.validators.Validators {
		ours := o.history.of(v.Address).Address == v.Address || o.managesStake() && !foreign[v.Address]
		if ours && v.Stake > 0 && v.Stake != v.Bonded && o.treasuryMayHaveChanged(&v) {
			list = append(list, fmt.Sprintf("%s still counts with %s POS for a few blocks", o.validatorName(v.Address), pos(v.Stake)))
		}
	}
	return policy.FirstOf(list, 3, "; ", "%s")
}

// treasuryMayHaveChanged reports whether the last change of a validator's stake may be the treasury's. Other accounts
// stake at any time, and that is no change of the network.
func (o *observation) treasuryMayHaveChanged(v *chainclient.Validator) bool {
	var bond uint64
	if o.account != nil {
		bond = o.account.Bonds[v.Address]
	}
	status := &o.net.Status
	wasSynced := status.ObservedGeneration == o.net.Generation &&
		apimeta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionStakeSynced)
	onlyTreasury := v.Bonded <= bond+1 // shares cannot represent every amount
	return onlyTreasury || !wasSynced && !o.bondIsInEffect(v.Address)
}

// bondIsInEffect reports whether the treasury's bond with a member has been the same for longer than a change needs.
func (o *observation) bondIsInEffect(a chain.Address) bool {
	const margin = 10 // blocks that may follow between the requests for the height and for the bonds
	bond, known := o.steadyBonds[a]
	return known && o.chain.status.Height >= bond.since+o.params.SetDelay+margin
}

// waitsOnlyForJailed reports whether expected voters are outside of the set, and each has to wait out the unbonding time.
func (o *observation) waitsOnlyForJailed() bool {
	outside := o.outsideOfSet()
	return len(outside) > 0 && every(outside, func(ordinal int32) bool {
		a, _ := o.address(ordinal)
		return o.validator(a).Jailed
	})
}

// setIsAsDeclared reports whether the set shows by itself that the treasury has nothing to change: each pod has exactly
// its declared stake, and no other member can have stake of the treasury.
func (o *observation) setIsAsDeclared() bool {
	var ofPods uint64
	for _, v := range o.pods {
		a, _ := o.address(v.ordinal)
		stake := o.validator(a).Stake
		if stake != o.declaredStake(v.ordinal) {
			return false
		}
		ofPods += stake
	}
	return o.shared() || ofPods == o.chain.validators.TotalStake
}

// differs describes where the treasury's stake differs from the declared one, and what happens next. It is empty if
// there is no difference. waits is why the operator cannot change the stake now.
func (plan *stakePlan) differs(o *observation, waits string) string {
	var differ []string
	for _, b := range plan.bonds {
		if b.Differs() {
			differ = append(differ,
				fmt.Sprintf("%s has %s POS of the treasury, and %s are declared", b.Name, pos(b.Has), pos(b.Wanted)))
		}
	}
	if n := len(plan.newValidators); n > 0 {
		differ = append(differ, counted(n, "more validator registers", "more validators register"))
	}

	next := "the operator is changing that"
	switch {
	case !o.enforcesStake():
		next = "spec.validators.stakePolicy is Report, so it stays"
	case o.treasuryKey == nil:
		next = "it stays, since the operator lacks the key of the treasury"
	case o.net.Spec.Paused:
		next = "spec.paused is set, so it stays"
	case waits != "":
		next = waits
	}
	return policy.FirstOf(differ, 5, ", ", "%s; "+next)
}

// keptInSet describes the validators of an owner that leaves which stake of other accounts keeps in the set. It is
// empty if there are none.
func (plan *stakePlan) keptInSet(o *observation) string {
	declaresStake := plan.laterCost > 0 || slices.ContainsFunc(plan.bonds, func(b policy.Bond) bool { return b.Wanted > 0 })
	if !o.shared() || declaresStake {
		return ""
	}

	var kept []string
	for _, b := range plan.bonds {
		if b.Member {
			kept = append(kept, fmt.Sprintf("%s stays in the set with %s POS of other accounts", b.Name, pos(b.Others)))
		}
	}
	return policy.FirstOf(kept, 5, ", ",
		"%s; deleting this network takes that stake offline: first ask those accounts to unstake, "+
			"or have each such validator barred with posnet tx decide --bar")
}

// stakeDiffersV1 is [stakePlan.differs] for chains where stake cannot be unbonded.
func stakeDiffersV1(o *observation, replicas int32) string {
	var differ []string
	for ordinal := range replicas {
		declared, _ := desired.Stake(o.net, ordinal) // with an invalid one no replicas are decided
		a, known := o.address(ordinal)
		if bonded := o.validator(a).Bonded; known && bonded != declared {
			differ = append(differ, fmt.Sprintf("validator %d has %s POS of %s", ordinal, pos(bonded), pos(declared)))
		}
	}

	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		a, _ := o.address(ordinal)
		if v := o.validator(a); ordinal >= replicas && v.Bonded > 0 {
			counts := ""
			if v.Stake > 0 {
				counts = ", which count as offline"
			}
			differ = append(differ, fmt.Sprintf("validator %d was scaled away with %s POS%s", ordinal, pos(v.Bonded), counts))
		}
	}
	return policy.FirstOf(differ, 5, ", ",
		"%s; the operator changes no stake on a chain of version 1 of the protocol, "+
			"where it cannot be unbonded: see spec.upgrade")
}

// nextStep is how the stake of a running pod changes, or what keeps it from voting; empty: neither.
func (plan *stakePlan) nextStep(o *observation, v *podView) string {
	if !v.participates() {
		return "" // its state says it
	}
	for _, b := range plan.bonds {
		if b.Validator == v.node.Address && b.Differs() && o.managesStake() {
			return fmt.Sprintf("its stake changes from %s to %s POS", pos(b.Has), pos(b.Wanted))
		}
	}
	return o.keptOut(v.ordinal)
}
