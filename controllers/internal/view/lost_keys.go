package view

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// DiagnoseLostKeys reports validators that lost their volume: their pods have generated new keys, without stake. That is
// no problem if the chain continues and the operator moves the stake.
func (l *Liveness) DiagnoseLostKeys() (found problem.List) {
	// A node that is opening its store may have a ledger in which its keys have stake, as after a return on old volumes.
	lost := l.Pods.Ordinals(func(v *Pod) bool { return l.lostKeys(v) && (!v.InState(api.StateStarting) || v.JoinsBySnapshot()) })
	if l.chain == nil { // a pod whose keys are not in the genesis may be an earlier successor, with stake
		lost = lists.Filter(lost, func(ordinal int32) bool {
			_, recorded := l.validators.LostAddress(ordinal)
			return recorded
		})
	}
	if len(lost) == 0 || l.recovery.UnderWay() || l.restore.Active {
		return nil
	}

	const remedy = "keep every volume, and see docs/troubleshooting.md#chainlost"
	answers := len(lists.Filter(l.Pods, (*Pod).reportsAddress))
	allAnswer := answers == len(l.Pods) && answers >= int(*l.StatefulSet.Spec.Replicas)
	allLost := len(lost) == len(l.Pods)
	knowsNoPeer := l.Network.Spec.Join == nil && (l.chain == nil || l.chain.Status.Height == 0)
	lacksTreasuryKey := l.chain != nil && l.treasuryKey == nil // the key is read only when there is a view of the chain

	switch {
	case allLost && !l.validators.Shared() && allAnswer && answers >= len(l.Genesis.Validators):
		found.Add(v1alpha1.ReasonChainLost,
			"no pod has the keys of a validator of genesis %s in ConfigMap %s: the volumes of %s are newer, "+
				"and no block can be forged; if other owners run this chain, %s; %s",
			l.Genesis.Hash(), desired.GenesisName(l.Network.Name), policy.Names(lost), JoinAdvice, remedy)
	case allLost && l.validators.Shared() && knowsNoPeer:
		found.Add(v1alpha1.ReasonValidatorLost,
			"%s lost the volumes with their keys, and know no peer: if other owners continue the chain, %s; "+
				"otherwise see docs/troubleshooting.md#chainlost", policy.Names(lost), JoinAdvice)
	case allAnswer && !l.keysForQuorum():
		found.Add(v1alpha1.ReasonChainLost,
			"%s lost the volumes with their keys, and what is left is not more than two thirds of the stake: "+
				"nothing can become final any more, not even new stake; %s", policy.Names(lost), remedy)
	case !l.EnforcesStake() || l.chain != nil && !l.validators.ManagesStake() || lacksTreasuryKey:
		found.Add(v1alpha1.ReasonValidatorLost,
			"%s lost the volume with its keys: the pod generated new ones, which have no stake; "+
				"give them stake, see docs/operations.md#add-a-validator", policy.Names(lost))
	}
	return found
}

// keysForQuorum reports whether the validators that can still sign have a quorum: those of the pods and of other
// owners, or all that a node hears.
func (l *Liveness) keysForQuorum() bool {
	if l.chain == nil {
		return true // not known
	}

	var held uint64
	foreign := l.validators.Foreign()
	for _, one := range l.chain.Validators.Validators {
		runsIt := func(v *Pod) bool { return v.Node != nil && v.Node.Address == one.Address }
		if foreign[one.Address] || slices.ContainsFunc(l.Pods, runsIt) {
			held += one.Stake
		}
	}
	return policy.Quorum(held, l.chain.Validators.TotalStake) || l.chain.Status.HearsQuorum()
}

// lostKeys reports whether a pod runs in place of a validator, with other keys that have no stake.
func (l *Liveness) lostKeys(v *Pod) bool {
	joins := l.Network.Spec.Join != nil
	knowsValidators := l.Genesis != nil && !l.foreignGenesis && (!joins || l.chain != nil)
	if !knowsValidators || !v.reportsAddress() || l.MayBeStranger(v) {
		return false
	}

	_, hadOtherKeys := l.validators.LostAddress(v.Ordinal)
	inGenesis := !joins && int(v.Ordinal) < len(l.Genesis.Validators)
	if !hadOtherKeys && !inGenesis {
		return false // it is new
	}
	if stake, err := desired.Stake(l.Network, v.Ordinal); err != nil || stake == 0 {
		return false
	}
	a := v.Node.Address
	return !l.Genesis.HasValidator(a) && l.validators.Get(a).Bonded == 0 // else it is a successor with stake of its own
}

// JoinAdvice is for a network that should take part in a chain which other owners run.
const JoinAdvice = "ask an owner for an invitation, and create this PoSNetwork again with spec.join"
