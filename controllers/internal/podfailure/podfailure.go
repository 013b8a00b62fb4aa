// Package podfailure reads from the status of a pod why it does not run.
//
// [Of] explains the pod of a node. A caller that words its own messages uses the parts: [Unschedulable], [CannotStart]
// and [LastTermination]. The caller also decides how long a failure may last before it is reported.
package podfailure

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/pkg/program/termination"
)

// Reasons of a waiting container, as Kubernetes names them.
const (
	ImagePullBackOff = "ImagePullBackOff"
	StartError       = "StartError"

	errImagePull     = "ErrImagePull"
	crashLoopBackOff = "CrashLoopBackOff"
	configError      = "CreateContainerConfigError"
	createError      = "CreateContainerError"
)

// crashLoopRestarts is the number of restarts from which a container that runs but is not ready counts as failing.
const crashLoopRestarts = 3

// permanentReasons are the reasons of a waiting container that time does not remove.
var permanentReasons = []string{
	errImagePull, ImagePullBackOff, "ErrImageNeverPull", "InvalidImageName",
	configError, createError, "RunContainerError", StartError,
}

// Failure is why Kubernetes cannot run a pod.
type Failure struct {
	// Reason is as Kubernetes names it, such as [ImagePullBackOff].
	Reason  string
	Message string
}

// MayPass reports whether the kubelet's next attempt may succeed: a registry was busy, or a Secret has arrived.
func (f *Failure) MayPass() bool {
	return f.Reason == ImagePullBackOff || f.Reason == configError || f.Reason == createError
}

// BacksOff reports whether the kubelet waits up to five minutes between its attempts, even if the cause is gone.
func (f *Failure) BacksOff() bool {
	return f.Reason == ImagePullBackOff || f.Reason == crashLoopBackOff
}

// Of returns the first cause that the status of a node's pod shows; nil if it shows none. pullError is why its image
// cannot be pulled, as an event reports it; it may be empty.
func Of(pod *corev1.Pod, pullError string) *Failure {
	if failure := Unschedulable(pod); failure != nil {
		return failure
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if failure := OfContainer(pod.Name, &c, pullError); failure != nil {
			return failure
		}
	}
	return nil
}

// OfContainer is like [Of], for one container of the named pod.
func OfContainer(pod string, c *corev1.ContainerStatus, pullError string) *Failure {
	backsOff := c.State.Waiting != nil && c.State.Waiting.Reason == crashLoopBackOff
	restartsOften := c.State.Waiting == nil && !c.Ready && c.RestartCount >= crashLoopRestarts
	if last := c.LastTerminationState.Terminated; last != nil && (backsOff || restartsOften) {
		return Crash(pod, c.Name, readTermination(last))
	}
	if backsOff {
		return &Failure{crashLoopBackOff, "container " + c.Name}
	}

	failure := CannotStart(c)
	if failure != nil && (failure.Reason == errImagePull || failure.Reason == ImagePullBackOff) { // they alternate
		return &Failure{ImagePullBackOff, cmp.Or(pullError, failure.Message, "cannot pull "+c.Image)}
	}
	return failure
}

// Crash explains a crash loop in the pod of a node by how the container last ended.
func Crash(pod, container string, last *Termination) *Failure {
	switch {
	case last.OutOfMemory && !desired.IsOwnContainer(container):
		return &Failure{oomKilled, fmt.Sprintf(
			"container %s needs more memory than its limit: raise that where the platform injects it", container)}
	case last.OutOfMemory:
		return &Failure{oomKilled, fmt.Sprintf(
			"container %s needs more memory than its limit: raise spec.resources.limits.memory", container)}
	case last.Reason.Code == termination.NoRoom:
		return &Failure{crashLoopBackOff, fmt.Sprintf(
			"container %s ended: %s (here, the volume's size is spec.storage.size)", container, last.firstLine())}
	case last.Error != "":
		return &Failure{crashLoopBackOff, fmt.Sprintf("container %s ended: %s", container, last.firstLine())}
	}
	return &Failure{crashLoopBackOff, fmt.Sprintf(
		"container %s ended with exit code %d; kubectl logs --previous %s -c %s shows why",
		container, last.ExitCode, pod, container)}
}

// Unschedulable returns why the scheduler has found no machine for a pod; nil unless it has reported that.
func Unschedulable(pod *corev1.Pod) *Failure {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return &Failure{c.Reason, c.Message}
		}
	}
	return nil
}

// CannotStart returns why the kubelet cannot start a container; nil if it runs, or only needs time.
func CannotStart(c *corev1.ContainerStatus) *Failure {
	waiting := c.State.Waiting
	if waiting == nil || !slices.Contains(permanentReasons, waiting.Reason) {
		return nil
	}
	return &Failure{waiting.Reason, waiting.Message}
}
