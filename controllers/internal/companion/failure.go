package companion

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

const (
	// startTimeout is how long a pod may be pending before that is a problem. A cluster autoscaler may have to add a machine.
	startTimeout = 3 * time.Minute
	// recoveryPeriod is how long a container must run until its last crash is over. If it is unready later, it is stuck,
	// and reports why itself.
	recoveryPeriod = 20 * time.Second
)

var (
	// programError is the line with which posnet ends if it fails: its error, or the panic above the stack traces. An
	// error of a database continues on indented lines.
	programError = regexp.MustCompile(`(?m)^(?:posnet|panic|fatal error): .+(?:\n[ \t].+)*`)
	// unknownUsage is the error of a release that lacks a command or a flag.
	unknownUsage = regexp.MustCompile(`^posnet: unknown (command|flag)`)
)

// cannotStart are the reasons of a waiting container that time does not remove.
var cannotStart = []string{
	"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
	"CreateContainerConfigError", "CreateContainerError", "RunContainerError",
}

// podState is the state of a companion with this pod.
func podState(pod *corev1.Pod, now time.Time) State {
	var c corev1.ContainerStatus
	if i := containerIndex(pod); i >= 0 {
		c = pod.Status.ContainerStatuses[i]
	}

	crash := lastWords(pod)
	recovered := c.Ready || c.State.Running != nil && now.Sub(c.State.Running.StartedAt.Time) >= recoveryPeriod
	switch waiting := cmp.Or(c.State.Waiting, &corev1.ContainerStateWaiting{}); {
	case slices.Contains(cannotStart, waiting.Reason):
		return State{Problem: fmt.Sprintf("pod %s cannot start: %s", pod.Name, cmp.Or(waiting.Message, waiting.Reason))}
	case crash != "" && !recovered:
		return State{Problem: crash}
	case c.State.Running != nil && pod.Status.PodIP != "":
		return State{Host: pod.Status.PodIP, Ready: c.Ready}
	}

	why := fmt.Sprintf("pod %[1]s has not started, and kubectl describe pod %[1]s shows why", pod.Name)
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			why = fmt.Sprintf("no machine can run pod %s: %s", pod.Name, condition.Message)
		}
	}
	if now.Sub(pod.CreationTimestamp.Time) >= startTimeout {
		return State{Problem: why}
	}
	return State{Waits: why}
}

// containerIndex finds the status of the companion's own container, beside which a service mesh may have put others.
// It is -1 if there is none yet.
func containerIndex(pod *corev1.Pod) int {
	return slices.IndexFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == pod.Labels[desired.ComponentLabel]
	})
}

// lastWords is why the container of a pod has last ended; empty if it has not, or if pod is nil.
func lastWords(pod *corev1.Pod) string {
	if pod == nil {
		return ""
	}
	i := containerIndex(pod)
	if i < 0 {
		return ""
	}
	c := &pod.Status.ContainerStatuses[i]
	end := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	if end == nil {
		return ""
	}

	switch line := programError.FindString(end.Message); {
	case end.Reason == "OOMKilled":
		return fmt.Sprintf("pod %s has exceeded its memory limit", pod.Name)
	case unknownUsage.MatchString(line):
		return fmt.Sprintf("the network's image is too old for it (%s): set spec.image to a newer one", line)
	case line != "":
		return line
	}
	return fmt.Sprintf("pod %[1]s has ended with exit code %[2]d, and kubectl logs %[1]s shows why", pod.Name, end.ExitCode)
}
