package controllers

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// A validator's keys and sign-state exist only on its volume. Once the claim is deleted or lost, the running pod is all
// that keeps that volume in use. The operator then neither ends the pod nor allows its eviction.

// claimRisk is why a pod would not get its volume back.
type claimRisk int

const (
	claimSafe    claimRisk = iota
	claimDeleted           // Kubernetes removes the claim when its pod has ended
	claimRemoved           // the claim was removed by force, and may have been created again without a volume
	claimLost              // the claim's PersistentVolume was removed, or bound to another claim
)

// keepVolumePatch makes a PersistentVolume outlive its claim, and reserves it for the next claim of that name.
const keepVolumePatch = `{"spec":{"persistentVolumeReclaimPolicy":"Retain","claimRef":{"uid":null,"resourceVersion":null}}}`

// maxNamedVolumes is how many volumes a command in a condition's message has room for.
const maxNamedVolumes = 10

// mayEndPods reports whether this reconcile may stop or replace pods.
func (o *observation) mayEndPods() bool {
	wanted := desired.Replicas(o.net)
	return slices.ContainsFunc(o.pods, func(v *podView) bool {
		return o.net.Spec.Stopped || v.ordinal >= wanted || o.outdated(v, o.templates)
	})
}

// holdsVolume reports whether the pod is on a machine and is not being deleted.
func (v *podView) holdsVolume() bool {
	return v != nil && v.pod.Spec.NodeName != "" && v.pod.DeletionTimestamp.IsZero()
}

// claimRisk is what threatens the volume of an ordinal. Keys have no value before there is a chain.
func (o *observation) claimRisk(ordinal int32) claimRisk {
	v, c := o.pod(ordinal), o.claim(ordinal)
	deleted := c != nil && !c.DeletionTimestamp.IsZero()
	switch {
	case o.genesis == nil && o.net.Status.GenesisHash == "":
		return claimSafe
	case v.holdsVolume() && v.claimRemoved:
		return claimRemoved
	case v.holdsVolume() && deleted:
		return claimDeleted
	case c != nil && !deleted && c.Status.Phase == corev1.ClaimLost:
		return claimLost
	}
	return claimSafe
}

// protectedPods are the ordinals of the pods whose end would lose their keys.
func (o *observation) protectedPods() []int32 {
	return o.ordinals(func(v *podView) bool { return v.holdsVolume() && o.claimRisk(v.ordinal) != claimSafe })
}

// keepProtectedPods refuses a decision to scale down that would remove a protected pod.
func (o *observation) keepProtectedPods(scale policy.ScaleDecision) policy.ScaleDecision {
	removed := filter(o.protectedPods(), func(ordinal int32) bool { return ordinal >= scale.Replicas })
	if len(removed) == 0 {
		return scale
	}
	return policy.ScaleDecision{
		Replicas: max(o.currentReplicas(), slices.Max(removed)+1),
		Reason:   v1alpha1.ReasonScaleDownRefused,
		Message:  fmt.Sprintf("no pod is removed while that would lose the keys of %s", policy.Names(removed)),
	}
}

// spareProtectedPods takes the protected pods out of a rollout. While there is one, the budget allows no eviction.
func (o *observation) spareProtectedPods(rollout policy.RolloutDecision) policy.RolloutDecision {
	protected := o.protectedPods()
	if len(protected) == 0 {
		return rollout
	}

	planned := len(rollout.Delete) + len(rollout.Evict)
	rollout.Evict = nil
	rollout.Delete = filter(rollout.Delete, func(ordinal int32) bool { return !slices.Contains(protected, ordinal) })
	if planned > 0 && len(rollout.Delete) == 0 {
		rollout.Waits = fmt.Sprintf("the keys of %s must be saved first", policy.Names(protected))
	}
	return rollout
}

// diagnoseKeysAtRisk reports the claims whose keys are about to be lost, and how to save them.
func diagnoseKeysAtRisk(o *observation) (found problems) {
	count := desired.Replicas(o.net)
	for _, v := range o.pods {
		count = max(count, v.ordinal+1)
	}
	atRisk := map[claimRisk][]int32{}
	for ordinal := range count {
		risk := o.claimRisk(ordinal)
		atRisk[risk] = append(atRisk[risk], ordinal)
	}

	if deleted := atRisk[claimDeleted]; len(deleted) > 0 {
		found.add(v1alpha1.ReasonKeysAtRisk, "%s deleted, and the keys last only until the pod ends: %s",
			o.claimsAre(deleted), o.adviceForDeletedClaims(deleted))
	}
	if removed := atRisk[claimRemoved]; len(removed) > 0 {
		found.add(v1alpha1.ReasonKeysAtRisk, "%s removed by force, and the pod would not get its keys back: "+
			"if the PersistentVolume still exists, save it at once", o.claimsAre(removed))
	}
	if lost := atRisk[claimLost]; len(lost) > 0 {
		found.add(v1alpha1.ReasonKeysAtRisk, "%s Lost, and no new pod can mount the keys: %s",
			o.claimsAre(lost), o.adviceForLostClaims(lost))
	}
	if len(found) == 0 {
		return nil
	}

	last := &found[len(found)-1]
	last.Message += "; see docs/troubleshooting.md#keysatrisk"
	if len(o.protectedPods()) > 0 && o.net.Spec.Paused {
		last.Message += "; spec.paused is set, so the operator does not block evictions: drain no machine"
		return found
	}
	if len(o.protectedPods()) > 0 {
		last.Message += "; until then, spec.stopped, scaling down, changes of stake, rollouts and drains wait"
	}
	return found
}

// claimsAre begins a sentence about the claims of some ordinals.
func (o *observation) claimsAre(ordinals []int32) string {
	var names []string
	for _, ordinal := range ordinals {
		names = append(names, desired.ClaimName(o.net.Name, ordinal))
	}
	if len(names) == 1 {
		return "volume claim " + names[0] + " is"
	}
	return policy.FirstOf(names, 4, ", ", "volume claims %s are")
}

func (o *observation) adviceForLostClaims(ordinals []int32) string {
	var claims []string
	for _, ordinal := range ordinals {
		claims = append(claims, desired.ClaimName(o.net.Name, ordinal))
	}
	if len(claims) > maxNamedVolumes {
		claims = []string{"-l", desired.NetworkLabel + "=" + o.net.Name}
	}

	advice := fmt.Sprintf("if the volume still exists, run kubectl annotate pvc %s pv.kubernetes.io/bind-completed- "+
		"to bind it again; otherwise create the PersistentVolume again for the same disk", strings.Join(claims, " "))
	if every(ordinals, o.hasQuorumWithout) {
		advice += ", or reset one pod at a time"
	}
	return advice
}

// hasQuorumWithout reports whether the validators that vote are known to have a quorum without that of an ordinal.
func (o *observation) hasQuorumWithout(ordinal int32) bool {
	a, _ := o.address(ordinal)
	others := filter(o.online(), func(v policy.Online) bool { return v.Address != a })
	return o.chain != nil && policy.Quorum(policy.VotingStake(others), o.chain.validators.TotalStake)
}

func (o *observation) adviceForDeletedClaims(ordinals []int32) string {
	var pods []string
	for _, ordinal := range ordinals {
		pods = append(pods, desired.PodName(o.net.Name, ordinal))
	}
	restart := "delete pod " + pods[0] + ", and it gets its volume back"
	if len(pods) > 1 {
		restart = policy.FirstOf(pods, 4, ", ", "delete pods %s one at a time: ") +
			"each gets its volume back, and must be ready and vote again before you delete the next"
	}

	var volumes []string
	for _, ordinal := range ordinals {
		if name := o.claim(ordinal).Spec.VolumeName; name != "" && !reservedForNextClaim(o.volumes[ordinal]) {
			volumes = append(volumes, name)
		}
	}

	switch {
	case every(ordinals, func(ordinal int32) bool { return reservedForNextClaim(o.volumes[ordinal]) }):
		return "the volumes are saved now, so " + restart
	case len(volumes) == 0 || len(volumes) > maxNamedVolumes:
		return "to save them, retain and reserve the PersistentVolumes, then " + restart
	}
	return fmt.Sprintf("to save them, run kubectl patch pv %s --type merge -p '%s' and then %s",
		strings.Join(volumes, " "), keepVolumePatch, restart)
}

// reservedForNextClaim reports whether keepVolumePatch was applied to a volume, which may be nil.
func reservedForNextClaim(volume *corev1.PersistentVolume) bool {
	return retained(volume) && volume.Spec.ClaimRef != nil && volume.Spec.ClaimRef.UID == ""
}
