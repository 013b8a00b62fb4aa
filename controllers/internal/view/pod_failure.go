package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/podfailure"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Only the scheduler's message shows why it refuses a pod. Kubernetes 1.33 changed the wording of the conflict.
var volumeAffinityConflicts = []string{"had volume node affinity conflict", "didn't match PersistentVolume's node affinity"}

// SchedulerRefusals splits a message such as "0/3 nodes are available: 1 node(s) A, 2 node(s) B. preemption: C."
// into "1 node(s) A" and "2 node(s) B".
func SchedulerRefusals(message string) []string {
	_, list, _ := strings.Cut(message, " nodes are available: ")
	list, _, _ = strings.Cut(list, ". ")
	return strings.Split(strings.TrimSuffix(list, "."), ", ")
}

// IsVolumeConflict reports whether one of [SchedulerRefusals] is about the place of the pod's volume.
func IsVolumeConflict(refusal string) bool {
	return slices.ContainsFunc(volumeAffinityConflicts, func(phrase string) bool { return strings.HasSuffix(refusal, phrase) })
}

// restoreRetryPeriod is how long a new attempt of an init container must run before its last failure is no longer reported.
const restoreRetryPeriod = 30 * time.Second

// RestoreStatus is the status of the init container that restores a backup; the zero value if there is none.
func RestoreStatus(v *Pod) corev1.ContainerStatus {
	return lists.Find(v.Pod.Status.InitContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == desired.RestoreContainer
	})
}

// RestoreFailure is why the init container of a pod has failed or cannot start; empty if it works or has succeeded.
func RestoreFailure(v *Pod, now time.Time) string {
	c := RestoreStatus(v)
	ended := podfailure.LastTermination(&c)
	if running := c.State.Running; running != nil && now.Sub(running.StartedAt.Time) >= restoreRetryPeriod {
		return ""
	}

	switch failure := podfailure.OfContainer(v.Pod.Name, &c, v.PullFailure); {
	case ended != nil && ended.ExitCode != 0:
		return podfailure.Crash(v.Pod.Name, c.Name, ended).Message
	case ended == nil && failure != nil && !v.RetriesStart(now, problem.GracePeriod):
		return failure.Message
	}
	return ""
}

// Failure is the first cause that the status of the pod shows; nil if it shows none.
func (v *Pod) Failure() *podfailure.Failure { return podfailure.Of(v.Pod, v.PullFailure) }

// FailureReason is the failure of the pod as text; empty if there is none.
func (v *Pod) FailureReason() string {
	if failure := v.Failure(); failure != nil {
		return failure.Reason + ": " + failure.Message
	}
	return ""
}

// CannotPullImage reports whether the pod fails because its image cannot be pulled.
func (v *Pod) CannotPullImage() bool {
	failure := v.Failure()
	return failure != nil && failure.Reason == podfailure.ImagePullBackOff
}

// RetriesStart reports whether the kubelet has had the pod for less than a period, and it has a failure that may pass.
func (v *Pod) RetriesStart(now time.Time, period time.Duration) bool {
	failure, started := v.Failure(), v.Pod.Status.StartTime
	return failure != nil && failure.MayPass() && started != nil && now.Sub(started.Time) < period
}

// PodsInBackoff names the pods for which the kubelet backs off. It names none while deleting a pod could lose keys.
func (cl *Cluster) PodsInBackoff() (names []string) {
	if len(cl.ProtectedPods()) > 0 {
		return nil
	}
	for _, v := range cl.Pods {
		if failure := v.Failure(); failure != nil && failure.BacksOff() && v.Node == nil && !v.MachineDown {
			names = append(names, v.Pod.Name)
		}
	}
	return names
}

// Stuck is why the pod will not start by itself, once that is certain, and whether no machine can run it.
func (v *Pod) Stuck(now time.Time) (why string, unschedulable bool) {
	if v.Previous != "" {
		return "its pod is replaced again and again", false
	}
	if !v.Pod.DeletionTimestamp.IsZero() || v.Voting() {
		return "", false
	}
	if v.Unschedulable() {
		if now.Sub(v.Condition(corev1.PodScheduled).LastTransitionTime.Time) < UnschedulableTimeout {
			return "", true
		}
		return v.FailureReason(), true
	}
	if failure := v.FailureReason(); failure != "" {
		return failure, false
	}
	if !v.startTimedOut(now) {
		return "", false
	}

	advice := fmt.Sprintf("kubectl describe pod %s shows more", v.Pod.Name)
	if v.Running() {
		advice = fmt.Sprintf("kubectl exec %s -- posnet doctor shows what is wrong, "+
			"and if its image is too old for that command, its logs do", v.Pod.Name)
	}
	return cmp.Or(v.Message(), "it has not become ready for minutes; "+advice), false
}

// startTimedOut reports whether the pod has not been ready for minutes, and its node reports no work that explains it.
func (v *Pod) startTimedOut(now time.Time) bool {
	if v.Ready() || v.InState(api.StateCatchingUp, api.StateStarting, api.StateAwaitingGenesis) {
		return false
	}
	since := v.Condition(corev1.PodReady).LastTransitionTime
	return !since.IsZero() && now.Sub(since.Time) >= startTimeout
}

// TerminationAdvice is the remedy for a pod that stays Terminating. It never suggests a forced deletion: a node may still
// run, and its successor would sign twice.
func TerminationAdvice(pod *corev1.Pod) string {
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
