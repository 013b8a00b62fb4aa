package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// A successor has new keys. If the old machine returns, its process signs as another validator, so no fencing is needed.
// The danger is to discard keys that the quorum still needs, and the conditions in whyNotReplace exclude that.

const (
	// lostReplacementInterval is the least time between two replacements. It limits the harm of a wrong diagnosis.
	lostReplacementInterval = time.Hour
	// recentBlockAge is how old the last block may be to show that the chain works without the lost validator.
	recentBlockAge = time.Minute
)

// lastReplacement is the value of desired.LastReplacementAnnotation.
type lastReplacement struct {
	Time    metav1.Time `json:"time"`
	Ordinal int32       `json:"ordinal"`
	// Address is that of the lost validator.
	Address chain.Address `json:"address"`
	// Claim is the UID of the volume claim that is deleted.
	Claim types.UID `json:"claim"`
}

// lostDecision is what spec.validators.replaceLostAfter leads to now.
type lostDecision struct {
	replace *podView // the pod to delete with its claim; nil if there is none
	waits   problems // why other lost validators are not replaced yet
}

// decideLost chooses at most one lost validator to replace.
func (o *observation) decideLost(now time.Time) (d lostDecision) {
	if o.net.Spec.Stopped || o.net.Spec.Paused {
		return d
	}
	for _, v := range o.pods {
		if v.lostSince.IsZero() {
			continue
		}
		why := o.whyNotReplace(v, now)
		if why == "" && d.replace == nil {
			d.replace = v
		} else if why != "" {
			d.waits.add(v1alpha1.ReasonPodStuck,
				"the machine with the volume of validator %d is gone, and replaceLostAfter waits: %s", v.ordinal, why)
		}
	}
	return d
}

// whyNotReplace is what keeps a lost validator from being replaced now; empty: nothing.
func (o *observation) whyNotReplace(v *podView, now time.Time) string {
	due := v.lostSince.Add(o.net.Spec.Validators.ReplaceLostAfter.Duration)
	switch {
	case o.check.inDoubt:
		return "its volume may hold the only true ledger"
	case o.net.Spec.Validators.KeysSecretRef != nil:
		return "it never replaces a validator with keysSecretRef, so make sure that the machine is off, and reset the pod"
	case now.Before(due):
		return "it replaces the validator at " + due.UTC().Format(time.RFC3339)
	case o.genesis == nil || o.chain == nil || o.chain.host == "":
		return "no node reports the state of the chain; if all pods are lost and other owners continue it, reset them by hand"
	case o.genesisInConflict():
		return "the genesis is in conflict"
	case managedElsewhere(o.genesis.configMap):
		return "it cannot record a replacement, since another controller manages the genesis ConfigMap, so reset the pod by hand"
	}

	if why := o.whyChainNeeds(v, now); why != "" {
		return why
	}
	if why := o.whyNoSuccessor(v); why != "" {
		return why
	}

	last := genesisRecord[lastReplacement](o.genesis, desired.LastReplacementAnnotation)
	next := last.Time.Add(lostReplacementInterval)
	switch {
	case last.Claim == o.claim(v.ordinal).UID:
		return "" // its replacement was interrupted
	case o.awaitsSuccessor():
		return "another validator is being replaced"
	case now.Before(next):
		return "it replaces one validator in an hour, the next at " + next.UTC().Format(time.RFC3339)
	}
	return ""
}

// awaitsSuccessor reports whether a replacement is under way that can end. One whose successor has lost its machine too
// ends only when that pod is replaced again.
func (o *observation) awaitsSuccessor() bool {
	return slices.ContainsFunc(o.lostValidators(), func(lost validatorRecord) bool {
		successor := o.pod(lost.Ordinal)
		stranded := successor != nil && !successor.lostSince.IsZero()
		return !stranded || o.hasDeadStake(lost.Address)
	})
}

// whyChainNeeds is why the chain may still need the keys of a validator; empty if it does not.
func (o *observation) whyChainNeeds(v *podView, now time.Time) string {
	address, _ := o.address(v.ordinal)
	switch {
	case o.validator(address).Online:
		return "the validator is still online"
	case !policy.Quorum(policy.VotingStake(o.online()), o.chain.validators.TotalStake):
		return "the other validators have no quorum, so the chain may need its keys"
	case o.chain.halted || now.Sub(o.chain.status.BlockTime.Time) >= recentBlockAge:
		return "the chain has made no block in the last minute; if it is only idle, send any transaction"
	case len(o.protectedPods()) > 0:
		return "the keys of other validators are at risk"
	}
	return ""
}

// whyNoSuccessor is why new keys of a pod would not get into the validator set; empty if they would.
func (o *observation) whyNoSuccessor(v *podView) string {
	if o.treasuryKey == nil {
		return "the operator moves stake only with stakePolicy Enforce, protocol version 2 and the treasury's key"
	}
	if o.account == nil {
		return "no node reports the treasury's account"
	}
	if o.params.Staking.Closed != 0 && o.params.Authority != o.treasury {
		return "the chain is closed to new validators, and the treasury is not its authority"
	}

	// The treasury pays for unbonding, for the successor's fees, for its admission and for its bond.
	const transactions = 4
	stake, _ := desired.Stake(o.net, v.ordinal) // stakeOf has refused an invalid one
	cost := stake + (feesForPod+transactions*stakeFee)*o.params.MinFee
	if o.account.Balance < cost {
		return fmt.Sprintf("the treasury %s needs %s POS for a successor: send it some", o.treasury, pos(cost))
	}
	return ""
}

// replaceLost deletes the volume claim and the pod of a lost validator, both by UID; v is nil if there is none.
//
// The record comes first: its optimistic lock lets only one operator proceed, and it keeps the hourly limit across
// restarts. After a crash at any later point, the next reconcile continues with the same claim.
func (r *Reconciler) replaceLost(ctx context.Context, o *observation, v *podView) error {
	if v == nil {
		return nil
	}
	current := &corev1.Pod{}
	found, err := read(ctx, r.Reader, o.net, v.pod.Name, current)
	if err != nil || !found || current.ResourceVersion != v.pod.ResourceVersion {
		return err // the cached pod is outdated: its machine may have returned
	}

	claim := o.claim(v.ordinal)
	if last := genesisRecord[lastReplacement](o.genesis, desired.LastReplacementAnnotation); last.Claim != claim.UID {
		address, _ := o.address(v.ordinal)
		record := lastReplacement{Time: metav1.NewTime(r.Now()), Ordinal: v.ordinal, Address: address, Claim: claim.UID}
		if _, err := r.storeRecord(ctx, o.genesis.configMap, desired.LastReplacementAnnotation, record); err != nil {
			return err
		}
	}
	kept, err := r.retainVolume(ctx, o.volumes[v.ordinal])
	if err != nil {
		return err
	}

	err = r.writer("delete", claim).Delete(ctx, claim, client.Preconditions{UID: &claim.UID})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the volume claim %s of a lost validator: %w", claim.Name, err)
	}
	// No kubelet is left to confirm the end of the pod.
	err = r.writer("delete", v.pod).Delete(ctx, v.pod, client.Preconditions{UID: &v.pod.UID}, client.GracePeriodSeconds(0))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the pod %s of a lost validator: %w", v.pod.Name, err)
	}

	fate := "is left to its reclaim policy"
	if kept {
		fate = "is retained"
	}
	r.Events.Eventf(o.net, v.pod, corev1.EventTypeWarning, "LostValidatorReset", "ReplaceLost",
		"Deleted %s and %s, since the machine with the volume is gone; PersistentVolume %s %s",
		v.pod.Name, claim.Name, claim.Spec.VolumeName, fate)
	return nil
}

// successorToAdmit is the validator that replaceLostAfter has led to, while a closed chain bars it and the treasury is
// the authority that can admit it. No other validator is admitted without a person.
func (o *observation) successorToAdmit() (chain.Address, bool) {
	if o.treasuryKey == nil || o.params == nil || o.params.Staking.Closed == 0 || o.params.Authority != o.treasury {
		return chain.Address{}, false
	}
	last := genesisRecord[lastReplacement](o.genesis, desired.LastReplacementAnnotation)
	lost, underWay := o.lostAddress(last.Ordinal)
	successor, _ := o.address(last.Ordinal)
	return successor, underWay && lost == last.Address && o.validator(successor).Barred
}
