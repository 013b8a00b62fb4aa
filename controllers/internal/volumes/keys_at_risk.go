package volumes

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// keepVolumePatch makes a PersistentVolume outlive its claim, and reserves it for the next claim of that name.
const keepVolumePatch = `{"spec":{"persistentVolumeReclaimPolicy":"Retain","claimRef":{"uid":null,"resourceVersion":null}}}`

// maxNamedVolumes is how many volumes a command in a condition's message has room for.
const maxNamedVolumes = 10

// DiagnoseKeysAtRisk reports the claims whose keys are about to be lost, and how to save them.
func (in *Input) DiagnoseKeysAtRisk() (found problem.List) {
	count := desired.Replicas(in.Network)
	for _, v := range in.Pods {
		count = max(count, v.Ordinal+1)
	}
	atRisk := map[view.ClaimRisk][]int32{}
	for ordinal := range count {
		risk := in.ClaimRisk(ordinal)
		atRisk[risk] = append(atRisk[risk], ordinal)
	}

	if deleted := atRisk[view.ClaimDeleted]; len(deleted) > 0 {
		risk := "the keys last only until the pod ends"
		if lists.Every(deleted, func(ordinal int32) bool { return Retained(in.Volumes[ordinal]) }) {
			risk = "the keys are on retained volumes, which the next pod would not get by itself"
		}
		found.Add(v1alpha1.ReasonKeysAtRisk, "%s deleted, and %s: %s", in.claimsAre(deleted), risk, in.adviceForDeletedClaims(deleted))
	}
	if removed := atRisk[view.ClaimRemoved]; len(removed) > 0 {
		found.Add(v1alpha1.ReasonKeysAtRisk, "%s removed by force, and the pod would not get its keys back: "+
			"if the PersistentVolume still exists, save it at once", in.claimsAre(removed))
	}
	if lost := atRisk[view.ClaimLost]; len(lost) > 0 {
		found.Add(v1alpha1.ReasonKeysAtRisk, "%s Lost, and no new pod can mount the keys: %s",
			in.claimsAre(lost), in.adviceForLostClaims(lost))
	}
	if len(found) == 0 {
		return nil
	}

	last := &found[len(found)-1]
	last.Message += "; see docs/troubleshooting.md#keysatrisk"
	if len(in.ProtectedPods()) > 0 && in.Network.Spec.Paused {
		last.Message += "; spec.paused is set, so the operator does not block evictions: drain no machine"
		return found
	}
	if len(in.ProtectedPods()) > 0 {
		last.Message += "; until then, spec.stopped, scaling down, changes of stake, rollouts and drains wait"
	}
	return found
}

// claimsAre begins a sentence about the claims of some ordinals.
func (in *Input) claimsAre(ordinals []int32) string {
	var names []string
	for _, ordinal := range ordinals {
		names = append(names, desired.ClaimName(in.Network.Name, ordinal))
	}
	if len(names) == 1 {
		return "volume claim " + names[0] + " is"
	}
	return policy.FirstOf(names, 4, ", ", "volume claims %s are")
}

func (in *Input) adviceForLostClaims(ordinals []int32) string {
	advice := fmt.Sprintf("if the volume still exists, run kubectl annotate pvc %s pv.kubernetes.io/bind-completed- "+
		"to bind it again; otherwise create the PersistentVolume again for the same disk", in.claimArguments(ordinals))
	if lists.Every(ordinals, in.hasQuorumWithout) {
		advice += ", or reset one pod at a time"
	}
	return advice
}

// hasQuorumWithout reports whether the validators that vote are known to have a quorum without that of an ordinal.
func (in *Input) hasQuorumWithout(ordinal int32) bool {
	a, _ := in.Validators.Address(ordinal)
	others := lists.Filter(in.Validators.Online(), func(v policy.Online) bool { return v.Address != a })
	return in.Chain != nil && policy.Quorum(policy.VotingStake(others), in.Chain.Validators.TotalStake)
}

func (in *Input) adviceForDeletedClaims(ordinals []int32) string {
	var pods []string
	for _, ordinal := range ordinals {
		pods = append(pods, desired.PodName(in.Network.Name, ordinal))
	}
	restart := "delete pod " + pods[0] + ", and it gets its volume back"
	if len(pods) > 1 {
		restart = policy.FirstOf(pods, 4, ", ", "delete pods %s one at a time: ") +
			"each gets its volume back, and must be ready and vote again before you delete the next"
	}
	// The next claim would follow the spec, and gets an empty volume if the user's is smaller or has another access mode.
	if slices.ContainsFunc(ordinals, func(ordinal int32) bool { return in.IsUserClaim(in.Claim(ordinal)) }) {
		restart = "run the manual's script for your own claims before you delete any pod: kubectl apply cannot replace a " +
			"claim that is Terminating, and the operator's next one may not fit its volume"
	}

	var volumes []string
	for _, ordinal := range ordinals {
		if name := in.Claim(ordinal).Spec.VolumeName; name != "" && !reservedForNextClaim(in.Volumes[ordinal]) {
			volumes = append(volumes, name)
		}
	}

	switch {
	case lists.Every(ordinals, func(ordinal int32) bool { return reservedForNextClaim(in.Volumes[ordinal]) }):
		return "the volumes are saved now, so " + restart
	case len(volumes) == 0 || len(volumes) > maxNamedVolumes:
		return "to save them, retain and reserve the PersistentVolumes, then " + restart
	}
	return fmt.Sprintf("to save them, run kubectl patch pv %s --type merge -p '%s' and then %s",
		strings.Join(volumes, " "), keepVolumePatch, restart)
}

// reservedForNextClaim reports whether keepVolumePatch was applied to a volume, which may be nil.
func reservedForNextClaim(volume *corev1.PersistentVolume) bool {
	return Retained(volume) && volume.Spec.ClaimRef != nil && volume.Spec.ClaimRef.UID == ""
}
