package volumes

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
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

// LostDecision is what spec.validators.replaceLostAfter leads to now.
type LostDecision struct {
	Replace *view.Pod    // the pod to delete with its claim; nil if there is none
	Waits   problem.List // why other lost validators are not replaced yet
}

// DecideLost chooses at most one lost validator to replace.
func (in *Input) DecideLost(now time.Time) (d LostDecision) {
	if in.Network.Spec.Stopped || in.Network.Spec.Paused {
		return d
	}
	for _, v := range in.Pods {
		if v.LostSince.IsZero() {
			continue
		}
		why := in.whyNotReplace(v, now)
		if why == "" && d.Replace == nil {
			d.Replace = v
		} else if why != "" {
			d.Waits.Add(v1alpha1.ReasonPodStuck,
				"the machine with the volume of validator %d is gone, and replaceLostAfter waits: %s", v.Ordinal, why)
		}
	}
	return d
}

// whyNotReplace is what keeps a lost validator from being replaced now; empty: nothing.
func (in *Input) whyNotReplace(v *view.Pod, now time.Time) string {
	due := v.LostSince.Add(in.Network.Spec.Validators.ReplaceLostAfter.Duration)
	switch {
	case in.Check.InDoubt:
		return "its volume may hold the only true ledger"
	case in.Network.Spec.Validators.KeysSecretRef != nil:
		return "it never replaces a validator with keysSecretRef, so make sure that the machine is off, and reset the pod"
	case in.IsUserClaim(in.Claim(v.Ordinal)):
		return in.labelAdvice([]int32{v.Ordinal})
	case now.Before(due):
		return "it replaces the validator at " + due.UTC().Format(time.RFC3339)
	case in.Genesis == nil || in.Chain == nil || in.Chain.Host == "":
		return "no node reports the state of the chain; if all pods are lost and other owners continue it, reset them by hand"
	case in.GenesisInConflict():
		return "the genesis is in conflict"
	case kube.ManagedElsewhere(in.Genesis.ConfigMap):
		return "it cannot record a replacement, since another controller manages the genesis ConfigMap, so reset the pod by hand"
	}

	if why := in.whyChainNeeds(v, now); why != "" {
		return why
	}
	if why := in.whyNoSuccessor(v); why != "" {
		return why
	}

	last := view.GenesisRecord[view.LastReplacement](in.Genesis, desired.LastReplacementAnnotation)
	next := last.Time.Add(lostReplacementInterval)
	switch {
	case last.Claim == in.Claim(v.Ordinal).UID:
		return "" // its replacement was interrupted
	case in.awaitsSuccessor():
		return "another validator is being replaced"
	case now.Before(next):
		return "it replaces one validator in an hour, the next at " + next.UTC().Format(time.RFC3339)
	}
	return ""
}

// awaitsSuccessor reports whether a replacement is under way that can end. One whose successor has lost its machine too
// ends only when that pod is replaced again.
func (in *Input) awaitsSuccessor() bool {
	return slices.ContainsFunc(in.Validators.Lost(), func(lost view.ValidatorRecord) bool {
		successor := in.Pod(lost.Ordinal)
		stranded := successor != nil && !successor.LostSince.IsZero()
		return !stranded || in.Validators.HasDeadStake(lost.Address)
	})
}

// whyChainNeeds is why the chain may still need the keys of a validator; empty if it does not.
func (in *Input) whyChainNeeds(v *view.Pod, now time.Time) string {
	address, _ := in.Validators.Address(v.Ordinal)
	switch {
	case in.Validators.Get(address).Online:
		return "the validator is still online"
	case in.Validators.Get(address).Trailing:
		return "the validator still runs, and is only behind"
	case !policy.Quorum(policy.VotingStake(in.Validators.Online()), in.Chain.Validators.TotalStake):
		return "the other validators have no quorum, so the chain may need its keys"
	case in.Chain.Halted || now.Sub(in.Chain.Status.BlockTime.Time) >= recentBlockAge:
		return "the chain has made no block in the last minute; if it is only idle, send any transaction"
	case len(in.ProtectedPods()) > 0:
		return "the keys of other validators are at risk"
	}
	return ""
}

// whyNoSuccessor is why new keys of a pod would not get into the validator set; empty if they would.
func (in *Input) whyNoSuccessor(v *view.Pod) string {
	if in.TreasuryKey == nil {
		return "the operator moves stake only with stakePolicy Enforce, protocol version 2 and the treasury's key"
	}
	if in.Account == nil {
		return "no node reports the treasury's account"
	}
	if in.Params.Staking.Closed != 0 && in.Params.Authority != in.Treasury {
		return "the chain is closed to new validators, and the treasury is not its authority"
	}
	if !in.Account.KeySuffices(in.TreasuryKey.Public(), chain.LevelPay) {
		return "the operator's key cannot pay alone for the treasury"
	}
	if in.Params.Staking.Closed != 0 && !in.Account.KeySuffices(in.TreasuryKey.Public(), chain.LevelAdmin) {
		return "the chain is closed to new validators, and the operator's key cannot decide alone for the treasury"
	}

	// The treasury pays for unbonding, for the successor's fees, for its admission and for its bond.
	const transactions = 4
	stake, _ := desired.Stake(in.Network, v.Ordinal) // StakeOf has refused an invalid one
	cost := stake + (view.FeesForPod+transactions*view.StakeFee)*in.Params.MinFee
	if in.Account.Balance < cost {
		return fmt.Sprintf("the treasury %s needs %s POS for a successor: send it some", in.Treasury, view.POS(cost))
	}
	return ""
}

// ReplaceLost deletes the volume claim and the pod of a lost validator, both by UID; v is nil if there is none.
//
// The record comes first: its optimistic lock lets only one operator proceed, and it keeps the hourly limit across
// restarts. After a crash at any later point, the next reconcile continues with the same claim.
func (s *Syncer) ReplaceLost(ctx context.Context, in *Input, v *view.Pod) error {
	if v == nil {
		return nil
	}
	current := &corev1.Pod{}
	found, err := s.Objects.Get(ctx, v.Pod.Name, current)
	if err != nil || !found || current.ResourceVersion != v.Pod.ResourceVersion {
		return err // the cached pod is outdated: its machine may have returned
	}

	claim := in.Claim(v.Ordinal)
	if last := view.GenesisRecord[view.LastReplacement](in.Genesis, desired.LastReplacementAnnotation); last.Claim != claim.UID {
		address, _ := in.Validators.Address(v.Ordinal)
		record := view.LastReplacement{Time: metav1.NewTime(s.Now()), Ordinal: v.Ordinal, Address: address, Claim: claim.UID}
		if _, err := s.Objects.StoreRecord(ctx, in.Genesis.ConfigMap, desired.LastReplacementAnnotation, record); err != nil {
			return err
		}
	}
	kept, err := s.retainVolume(ctx, in.Volumes[v.Ordinal])
	if err != nil {
		return err
	}

	err = s.Objects.Writer("delete", claim).Delete(ctx, claim, client.Preconditions{UID: &claim.UID})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the volume claim %s of a lost validator: %w", claim.Name, err)
	}
	// No kubelet is left to confirm the end of the pod.
	err = s.Objects.Writer("delete", v.Pod).Delete(ctx, v.Pod, client.Preconditions{UID: &v.Pod.UID}, client.GracePeriodSeconds(0))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the pod %s of a lost validator: %w", v.Pod.Name, err)
	}

	fate := "is left to its reclaim policy"
	if kept {
		fate = "is retained"
	}
	s.Objects.Eventf(v.Pod, corev1.EventTypeWarning, "LostValidatorReset", "ReplaceLost",
		"Deleted %s and %s, since the machine with the volume is gone; PersistentVolume %s %s",
		v.Pod.Name, claim.Name, claim.Spec.VolumeName, fate)
	return nil
}
