package companion

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/podfailure"
	"github.com/posnet/posnet/controllers/internal/view"
)

// withVolumeAdvice adds the remedy to the state of a pod whose volume keeps it from starting. all are the companion's pods.
func withVolumeAdvice(state State, pod *corev1.Pod, all []corev1.Pod, now time.Time) State {
	claim := claimOf(pod)
	isPending := state.Waits != "" || state.neverStarted
	if claim == "" || !isPending {
		return state
	}

	for _, old := range all {
		if claimOf(&old) != claim || !isOverdue(&old, now, 0) {
			continue
		}
		why := fmt.Sprintf("pod %s stays Terminating, and holds its volume: %s", old.Name, view.TerminationAdvice(&old))
		if isOverdue(&old, now, view.TerminationTimeout) {
			return State{Problem: why}
		}
		return State{Waits: why}
	}

	refused := podfailure.Unschedulable(pod)
	if refused == nil || !slices.ContainsFunc(view.SchedulerRefusals(refused.Message), view.IsVolumeConflict) {
		return state
	}
	if strings.Contains(refused.Message, "Insufficient ") || strings.Contains(refused.Message, "were unschedulable") {
		return state // the volume's machine may only be full or drained
	}
	advice := fmt.Sprintf("it needs the machine with its volume: if that will not return, give up the volume's data with "+
		"kubectl delete pvc %s (docs/operations.md#a-machine-that-died); ", claim)
	if state.neverStarted {
		state.Problem = advice + state.Problem
	} else {
		state.Waits = advice + state.Waits
	}
	return state
}

// isOverdue reports whether the grace period of a deleted pod has been over for some time.
func isOverdue(pod *corev1.Pod, now time.Time, by time.Duration) bool {
	return isTerminating(*pod) && now.Sub(pod.DeletionTimestamp.Time) >= by
}

// claimOf is empty for a pod without a volume claim.
func claimOf(pod *corev1.Pod) string {
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim != nil {
			return volume.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}
