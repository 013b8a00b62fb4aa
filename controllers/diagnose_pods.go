package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/api"
)

// creationTimeout is how long creating pods and volumes may take before the reason is looked up.
const creationTimeout = 5 * time.Second

// terminationTimeout is how long after its grace period a pod may still exist.
const terminationTimeout = time.Minute

// diagnoseTerminatingPods reports pods whose deletion does not finish. No successor is created until it does.
func diagnoseTerminatingPods(o *observation, now time.Time) (found problems) {
	for _, pod := range o.terminating {
		gracePeriodEnd := pod.DeletionTimestamp.Time
		if now.Sub(gracePeriodEnd) >= terminationTimeout {
			found.add(v1alpha1.ReasonPodStuck,
				"pod %s is still Terminating a minute after its grace period: %s", pod.Name, terminationAdvice(pod))
		}
	}
	return found
}

// terminationAdvice never suggests a forced deletion: the node may still run, and its successor would sign twice.
func terminationAdvice(pod *corev1.Pod) string {
	var advice []string
	if machine := pod.Spec.NodeName; machine != "" {
		advice = append(advice, fmt.Sprintf("if machine %[1]s has died, make sure that it is off, and run "+
			"kubectl taint node %[1]s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute "+
			"(docs/operations.md#a-machine-that-died)", machine))
	}
	if len(pod.Finalizers) > 0 {
		advice = append(advice, fmt.Sprintf("it has the finalizers %s: if their controller is gone, run "+
			`kubectl patch pod %s --type merge -p '{"metadata":{"finalizers":null}}'`,
			strings.Join(pod.Finalizers, ", "), pod.Name))
	}
	return cmp.Or(strings.Join(advice, "; "), "kubectl describe pod "+pod.Name+" shows why")
}

// diagnosePendingResizes reports file systems that do not grow under a running pod. Some storage drivers enlarge one
// only when they mount it.
func diagnosePendingResizes(o *observation, now time.Time) (found problems) {
	for _, v := range filter(o.pods, (*podView).ready) {
		c := o.claim(v.ordinal)
		if c == nil || !grownUnmounted(c) {
			continue
		}

		since := find(c.Status.Conditions, func(one corev1.PersistentVolumeClaimCondition) bool {
			return one.Type == corev1.PersistentVolumeClaimFileSystemResizePending
		}).LastTransitionTime
		if !since.IsZero() && min(now.Sub(since.Time), v.readyFor(now)) >= progressDeadline {
			found.add(v1alpha1.ReasonVolumeCannotGrow, "the file system of volume claim %s does not grow while its pod runs: "+
				"kubectl rollout restart statefulset/%s mounts it again", c.Name, o.net.Name)
		}
	}
	return found
}

// diagnoseMissingPods reports why pods are not created.
func diagnoseMissingPods(o *observation) (found problems) {
	if o.refusal.why != "" {
		found.add(v1alpha1.ReasonPodsNotCreated, "%d of %d pods exist: %s", len(o.pods), *o.set.Spec.Replicas, o.refusal.why)
	}
	return found
}

// diagnoseUnboundClaims reports why volume claims are not bound. It names only the first, since all have the same cause.
func (r *Reconciler) diagnoseUnboundClaims(ctx context.Context, o *observation) (problems, error) {
	now := r.Now()
	for _, v := range o.pods {
		c := o.claim(v.ordinal)
		hadVolume := c != nil && (bound(c) || c.Status.Phase == corev1.ClaimLost) // KeysAtRisk covers a lost one
		if c == nil || hadVolume || now.Sub(c.CreationTimestamp.Time) < creationTimeout {
			continue
		}
		why, _, err := r.lastWarning(ctx, o.net.Namespace, c.UID, anyReason)
		if err != nil {
			return nil, err
		}
		if why != "" {
			return problems{problem(v1alpha1.ReasonVolumePending,
				"volume claim %s is not bound: %s; if spec.storage is wrong, correct it, and the claim is replaced",
				c.Name, why)}, nil
		}
	}
	return nil, nil
}

// diagnoseStuckPods reports pods that will not start by themselves, unless another problem or condition covers them.
func (r *Reconciler) diagnoseStuckPods(
	ctx context.Context, o *observation, templates templateResult, failingPods []int32,
) (found problems, err error) {
	for _, v := range o.pods {
		why, _ := v.stuck(r.Now())
		covered := o.replacedNext(v, templates) ||
			failsRollout(v, templates.Failed, failingPods) ||
			o.waitsForOtherOwners(v) ||
			startedInHalt(o, v) ||
			explainedByRestore(o, v, r.Now()) ||
			v.inState(api.StateStopped)
		if why == "" || covered {
			continue
		}

		why, err = r.explainByEvents(ctx, v, why)
		if err != nil {
			return found, err
		}
		found.add(v1alpha1.ReasonPodStuck, "validator %d does not run: %s%s", v.ordinal, why, o.adviceForStrandedVolume(v))
	}
	return found, nil
}

// replacedNext reports whether a pod is about to get another template.
func (o *observation) replacedNext(v *podView, templates templateResult) bool {
	changing := templates.changing || !generationObserved(o.set)
	return !o.net.Spec.Paused && (changing || o.outdated(v, templates.Templates))
}

// failsRollout reports whether RolloutBlocked covers a pod.
func failsRollout(v *podView, failed *desired.Template, failingPods []int32) bool {
	return slices.Contains(failingPods, v.ordinal) || failed != nil && v.revision == failed.Revision
}

// waitsForOtherOwners reports whether a node waits for validators of other owners, which NoQuorum covers.
func (o *observation) waitsForOtherOwners(v *podView) bool {
	return o.shared() && o.chain != nil && v.hasReason(api.ReasonListening)
}

// explainByEvents improves the reason why a pod is stuck, where its own status does not show the cause.
func (r *Reconciler) explainByEvents(ctx context.Context, v *podView, why string) (string, error) {
	replacedOften := v.previous != ""
	pendingWithoutCause := v.pod.Status.Phase == corev1.PodPending && v.failureReason() == ""
	if !replacedOften && !pendingWithoutCause {
		return why, nil
	}

	event, _, err := r.lastWarning(ctx, v.pod.Namespace, cmp.Or(v.previous, v.pod.UID), anyReason)
	switch {
	case err != nil:
		return "", err
	case event == "":
		return why, nil
	case replacedOften:
		return why + ": " + event, nil
	}
	return event, nil
}
