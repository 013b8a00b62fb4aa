package controllers

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// diagnoseLostKeys reports validators that lost their volume: their pods have generated new keys, without stake. That is
// no problem if the chain continues and the operator moves the stake.
func diagnoseLostKeys(o *observation) (found problems) {
	lost := o.ordinals(o.lostKeys)
	if o.chain == nil { // a pod whose keys are not in the genesis may be an earlier successor, with stake
		lost = filter(lost, func(ordinal int32) bool {
			_, recorded := o.lostAddress(ordinal)
			return recorded
		})
	}
	if len(lost) == 0 || o.recovery.UnderWay() || o.restore.Active {
		return nil
	}

	const remedy = "keep every volume, and see docs/troubleshooting.md#chainlost"
	answers := len(filter(o.pods, (*podView).reportsAddress))
	allAnswer := answers == len(o.pods) && answers >= int(*o.set.Spec.Replicas)
	allLost := len(lost) == len(o.pods)
	knowsNoPeer := o.net.Spec.Join == nil && (o.chain == nil || o.chain.status.Height == 0)
	lacksTreasuryKey := o.chain != nil && o.treasuryKey == nil // the key is read only when there is a view of the chain

	switch {
	case allLost && !o.shared() && allAnswer && answers >= len(o.genesis.Validators):
		found.add(v1alpha1.ReasonChainLost,
			"no pod has the keys of a validator of genesis %s in ConfigMap %s: the volumes of %s are newer, "+
				"and no block can be forged; if other owners run this chain, %s; %s",
			o.genesis.Hash(), desired.GenesisName(o.net.Name), policy.Names(lost), joinAdvice, remedy)
	case allLost && o.shared() && knowsNoPeer:
		found.add(v1alpha1.ReasonValidatorLost,
			"%s lost the volumes with their keys, and know no peer: if other owners continue the chain, %s; "+
				"otherwise see docs/troubleshooting.md#chainlost", policy.Names(lost), joinAdvice)
	case allAnswer && !o.keysForQuorum():
		found.add(v1alpha1.ReasonChainLost,
			"%s lost the volumes with their keys, and what is left is not more than two thirds of the stake: "+
				"nothing can become final any more, not even new stake; %s", policy.Names(lost), remedy)
	case !o.enforcesStake() || o.chain != nil && !o.managesStake() || lacksTreasuryKey:
		found.add(v1alpha1.ReasonValidatorLost,
			"%s lost the volume with its keys: the pod generated new ones, which have no stake; "+
				"give them stake, see docs/operations.md#add-a-validator", policy.Names(lost))
	}
	return found
}

// keysForQuorum reports whether the validators that can still sign have a quorum: those of the pods and of other
// owners, or all that are online.
func (o *observation) keysForQuorum() bool {
	if o.chain == nil {
		return true // not known
	}

	var held uint64
	foreign := o.foreignValidators()
	for _, one := range o.chain.validators.Validators {
		runsIt := func(v *podView) bool { return v.node != nil && v.node.Address == one.Address }
		if foreign[one.Address] || slices.ContainsFunc(o.pods, runsIt) {
			held += one.Stake
		}
	}
	return policy.Quorum(max(held, uint64(o.chain.status.OnlineStake)), o.chain.validators.TotalStake)
}

// lostKeys reports whether a pod runs in place of a validator, with other keys that have no stake.
func (o *observation) lostKeys(v *podView) bool {
	joins := o.net.Spec.Join != nil
	knowsValidators := o.genesis != nil && !o.foreignGenesis && (!joins || o.chain != nil)
	if !knowsValidators || !v.reportsAddress() || o.mayBeStranger(v) {
		return false
	}

	_, hadOtherKeys := o.lostAddress(v.ordinal)
	inGenesis := !joins && int(v.ordinal) < len(o.genesis.Validators)
	if !hadOtherKeys && !inGenesis {
		return false // it is new
	}
	if stake, err := desired.Stake(o.net, v.ordinal); err != nil || stake == 0 {
		return false
	}
	a := v.node.Address
	return !o.genesis.hasValidator(a) && o.validator(a).Bonded == 0 // else it is a successor with stake of its own
}
