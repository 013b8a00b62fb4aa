package controllers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// claimProtection is the finalizer that Kubernetes removes once no pod uses a claim.
const claimProtection = "kubernetes.io/pvc-protection"

// diagnoseTerminatingClaims reports deleted claims that another controller holds. Their pods cannot start until then.
func diagnoseTerminatingClaims(o *observation, now time.Time) (found problems) {
	for ordinal := range desired.Replicas(o.net) {
		c, v := o.claim(ordinal), o.pod(ordinal)
		inUse := v != nil && v.pod.Spec.NodeName != ""
		if c == nil || inUse || c.DeletionTimestamp.IsZero() || now.Sub(c.DeletionTimestamp.Time) < terminationTimeout {
			continue
		}

		finalizers := filter(c.Finalizers, func(name string) bool { return name != claimProtection })
		if len(finalizers) > 0 {
			found.add(v1alpha1.ReasonPodStuck,
				"volume claim %[1]s is still Terminating, so its pod cannot start: it has the finalizers %[2]s; "+
					`if their controller is gone, run kubectl patch pvc %[1]s --type merge -p '{"metadata":{"finalizers":null}}'`,
				c.Name, strings.Join(finalizers, ", "))
		}
	}
	return found
}

// adviceForStrandedVolume is the end of the message about a pod whose machine is down, or that the scheduler refuses for
// the place of its volume. It is empty for any other pod, and where replaceLostAfter explains what happens next.
func (o *observation) adviceForStrandedVolume(v *podView) string {
	refusals := schedulerRefusals(v.podCondition(corev1.PodScheduled).Message)
	stranded := v.machineDown || v.unschedulable() && slices.ContainsFunc(refusals, isVolumeConflict)
	if !stranded || !v.lostSince.IsZero() {
		return ""
	}

	if !v.unschedulable() { // it may still run there
		return "; the machine with its volume is down: bring it back, or see docs/operations.md#a-machine-that-died"
	}

	hasQuorum := o.chain != nil && policy.Quorum(policy.VotingStake(o.online()), o.chain.validators.TotalStake)
	if !hasQuorum || len(o.protectedPods()) > 0 {
		return "; bring back the machine with its volume, since the chain may need its keys"
	}
	return fmt.Sprintf("; if the machine with its volume will not return, reset the pod with "+
		"kubectl delete pvc %s --wait=false and kubectl delete pod %s (docs/operations.md#a-machine-that-died)",
		desired.ClaimName(o.net.Name, v.ordinal), v.pod.Name)
}
