package companion

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/podfailure"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	// startTimeout is how long a pod may be pending before that is a problem. A cluster autoscaler may have to add a machine.
	startTimeout = 3 * time.Minute
	// recoveryPeriod is how long a container must run until its last crash is over. If it is unready later, it is stuck,
	// and reports why itself.
	recoveryPeriod = 20 * time.Second
)

// ResourcesField names in a message where the owner sets the requests and limits of a companion.
const ResourcesField = "resources of its podTemplate"

// refusedResources matches the messages with which a ResourceQuota or a LimitRange refuses a pod. A Deployment has only
// that text.
var refusedResources = regexp.MustCompile(`(exceeded|failed) quota|(usage|ratio) per (Container|Pod)`)

// withResourcesField adds to the refusal of a pod which field may avoid it.
func withResourcesField(refusal string) string {
	if !refusedResources.MatchString(refusal) {
		return problem.WithAdvice(refusal, "")
	}
	if strings.Contains(refusal, "exceeded quota") {
		return refusal + "; raise the ResourceQuota, or lower its requests and limits in " + ResourcesField
	}
	return refusal + "; set its requests and limits in " + ResourcesField
}

// podState is the state of a companion with this pod.
func podState(pod *corev1.Pod, now time.Time) State {
	c := ownContainer(pod)
	// A StartError has no message of its own here: it is reported as a crash, or after startTimeout.
	if failure := podfailure.CannotStart(c); failure != nil && failure.Reason != podfailure.StartError {
		return State{Problem: fmt.Sprintf("pod %s cannot start: %s", pod.Name, cmp.Or(failure.Message, failure.Reason))}
	}

	recovered := c.Ready || c.State.Running != nil && now.Sub(c.State.Running.StartedAt.Time) >= recoveryPeriod
	if crash := terminationMessage(pod); crash != "" && !recovered {
		return State{Problem: crash, Reason: terminationReason(pod)}
	}
	if c.State.Running != nil && pod.Status.PodIP != "" {
		return State{Host: pod.Status.PodIP, Ready: c.Ready && !isMarkedUnready(pod)}
	}

	why := fmt.Sprintf("pod %[1]s has not started, and kubectl describe pod %[1]s shows why", pod.Name)
	if failure := podfailure.Unschedulable(pod); failure != nil {
		why = fmt.Sprintf("no machine can run pod %s: %s", pod.Name, failure.Message)
	}
	if now.Sub(pod.CreationTimestamp.Time) >= startTimeout {
		return State{Problem: why, neverStarted: true}
	}
	return State{Waits: why}
}

// isMarkedUnready reports whether the condition Ready denies readiness. If a machine is lost, only that condition
// changes, and the statuses of the containers stay as its kubelet has left them.
func isMarkedUnready(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue
	})
}

// ownContainer returns the status of the companion's own container, beside which a service mesh may have put others.
// It is empty if there is none yet.
func ownContainer(pod *corev1.Pod) *corev1.ContainerStatus {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == pod.Labels[desired.ComponentLabel] {
			return &c
		}
	}
	return &corev1.ContainerStatus{}
}

// isEvicted reports whether the kubelet has ended a pod for lack of disk or memory. A drain deletes a pod instead.
func isEvicted(pod *corev1.Pod) bool { return pod.Status.Reason == "Evicted" }

// terminationReason is the reason that the program has given for its [terminationMessage].
func terminationReason(pod *corev1.Pod) termination.Reason {
	end := podfailure.LastTermination(ownContainer(pod))
	if end == nil || end.OutOfMemory || isEvicted(pod) {
		return termination.Reason{}
	}
	return end.Reason
}

// terminationMessage is why the container of a pod has last ended; empty if it has not, or if pod is nil.
func terminationMessage(pod *corev1.Pod) string {
	if pod == nil {
		return ""
	}

	switch end := podfailure.LastTermination(ownContainer(pod)); {
	case isEvicted(pod): // the program knows only that it was stopped
		return fmt.Sprintf("pod %s was evicted: %s", pod.Name, pod.Status.Message)
	case end == nil:
		return ""
	case end.OutOfMemory:
		return fmt.Sprintf("pod %s has exceeded its memory limit: raise it in %s", pod.Name, ResourcesField)
	case end.Reason.Code == termination.UnknownUsage:
		return fmt.Sprintf("the network's image is too old for it (%s): set spec.image to a newer one", end.Error)
	case end.Error != "":
		return end.Error
	default:
		return fmt.Sprintf("pod %[1]s has ended with exit code %[2]d, and kubectl logs %[1]s shows why",
			pod.Name, end.ExitCode)
	}
}
