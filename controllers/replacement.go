package controllers

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// replacing reports whether the operator is replacing a validator that has lost its keys. That begins when a pod has
// other keys or a new volume, and ends when the successor votes and the lost validator has no stake in the set.
func (o *observation) replacing() bool {
	return o.managesStake() && len(o.lostValidators()) > 0
}

// lostValidators are those whose replacement has not ended, the oldest first.
func (o *observation) lostValidators() []validatorRecord {
	if o.foreignGenesis {
		return nil
	}
	return filter(o.history, func(record validatorRecord) bool { return record.Lost && !o.isReplaced(record) })
}

// lostAddress is the validator that a pod ran before it got other keys, until its replacement has ended.
func (o *observation) lostAddress(ordinal int32) (chain.Address, bool) {
	for _, record := range slices.Backward(o.lostValidators()) {
		if record.Ordinal == ordinal {
			return record.Address, true
		}
	}
	return chain.Address{}, false
}

// isReplaced reports whether the chain no longer depends on a lost validator.
func (o *observation) isReplaced(lost validatorRecord) bool {
	if o.chain == nil || o.hasDeadStake(lost.Address) {
		return false
	}
	return !o.expectsVote(lost.Ordinal) || o.votes(lost.Ordinal)
}

// hasDeadStake reports whether a validator without a pod has stake of the treasury, or counts in the set although it is
// offline. One that runs elsewhere with stake of other accounts has none.
func (o *observation) hasDeadStake(a chain.Address) bool {
	v := o.validator(a)
	bond := v.Bonded // all of it may be the treasury's
	if o.account != nil {
		bond = o.account.Bonds[a]
	}
	return bond > 0 || v.Stake > v.Bonded || v.Stake > 0 && !v.Online
}

// replacementProgress describes the replacements; empty if there is none. waits is why stake cannot change now.
func (o *observation) replacementProgress(waits string) string {
	if !o.replacing() {
		return ""
	}

	var list []string
	for _, lost := range o.lostValidators() {
		successor := "it needs no successor"
		if o.expectsVote(lost.Ordinal) {
			successor = "its successor votes"
			if !o.votes(lost.Ordinal) {
				successor = fmt.Sprintf("its successor does not vote yet (%s)", o.keptOut(lost.Ordinal))
			}
		}
		list = append(list, fmt.Sprintf("validator %d lost its keys: %s, and %s",
			lost.Ordinal, o.withdrawalProgress(lost.Address), successor))
	}
	if waits != "" {
		waits += "; "
	}
	return policy.FirstOf(list, 2, "; ", "%s; ") + waits + "reset no other pod until this has ended"
}

// withdrawalProgress describes what is left of the stake of a lost validator.
func (o *observation) withdrawalProgress(a chain.Address) string {
	v := o.validator(a)
	switch {
	case o.account == nil:
		return "no node reports the old stake"
	case o.account.Bonds[a] > 0:
		return "the old stake is being withdrawn"
	case !o.hasDeadStake(a):
		return "the old stake is withdrawn"
	case v.Stake > v.Bonded || v.Note != "":
		return "the old stake counts for a few more blocks"
	}
	return fmt.Sprintf("%s POS of other accounts keep the old address in the set until it is removed as absent, "+
		"or by posnet tx decide --bar %s", pos(v.Bonded), a)
}

// replacementRemedy is how to end a replacement that only stake of other accounts holds up; empty if there is none.
func (o *observation) replacementRemedy() string {
	for _, lost := range o.lostValidators() {
		a := lost.Address
		if o.account != nil && o.account.Bonds[a] == 0 && o.validator(a).Bonded > 0 && o.hasDeadStake(a) {
			return fmt.Sprintf("ask the accounts that have staked to the lost validator to unstake, or have the authority, "+
				"or validators with more than 2/3 of the stake, run posnet tx decide --bar %s", a)
		}
	}
	return ""
}

// stakeOfSuccessors is the stake that successors will have, where the lost validator has already left the set. For the
// disruption budget it counts as offline, as the lost stake did: the smaller set is not the declared one.
func (o *observation) stakeOfSuccessors() (stake uint64) {
	for _, lost := range o.lostValidators() {
		successor, _ := o.address(lost.Ordinal)
		inSet := o.validator(lost.Address).Stake > 0 || o.validator(successor).Stake > 0
		if o.chain != nil && o.expectsVote(lost.Ordinal) && !inSet {
			stake += o.declaredStake(lost.Ordinal)
		}
	}
	return stake
}

// emitLosses emits a warning when the status first shows a lost validator, and again when it shows the successor.
func (r *Reconciler) emitLosses(o *observation, next *v1alpha1.PoSNetworkStatus) {
	for _, s := range next.Validators {
		was := o.recorded(s.Ordinal)
		isNews := s.LostAddress != was.LostAddress || s.Address != was.Address && s.Address != ""
		if s.LostAddress == "" || !isNews {
			continue
		}
		r.Events.Eventf(o.net, o.relatedPod(s.Ordinal), corev1.EventTypeWarning, v1alpha1.ReasonValidatorLost, "Reconcile",
			"Pod %s lost the keys of validator %s; the address of its successor is %s",
			desired.PodName(o.net.Name, s.Ordinal), s.LostAddress, cmp.Or(s.Address, "not known yet"))
	}
}

// relatedPod is the pod of an ordinal for an event; nil if there is none. Without it, Kubernetes would merge the events
// about different pods into one.
func (o *observation) relatedPod(ordinal int32) runtime.Object {
	if v := o.pod(ordinal); v != nil {
		return v.pod
	}
	return nil
}
