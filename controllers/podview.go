package controllers

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/invitation"
)

// podView is a validator pod and the answers of its node.
type podView struct {
	ordinal  int32
	pod      *corev1.Pod
	revision string // of its template
	node     *chainclient.Node
	// previous is the UID of the pod before, if pods of this ordinal are replaced again and again.
	previous types.UID
	// pullFailure is why its image cannot be pulled, as an event reports it.
	pullFailure string
}

// Reasons in the state of a running node that does not vote.
const (
	reasonAwaitingValidators = "Listening"
	reasonDiskFull           = "DiskFull"
	reasonDataDamaged        = "DataDamaged"
	reasonHistoryMissing     = "HistoryMissing"
	reasonJoiningBySnapshot  = "JoiningBySnapshot"
)

// How long a pod may take before that is a problem.
const (
	// unreadyTimeout: a pod that is not ready for so long, and does not answer, does not vote. A busy machine misses a probe or two.
	unreadyTimeout = 10 * time.Second
	// unschedulableTimeout leaves a cluster autoscaler the time to add a machine.
	unschedulableTimeout = 2 * time.Minute
	// startTimeout is longer than any start, except for catching up, which the node reports.
	startTimeout = 5 * time.Minute
)

// running reports whether the node can be expected to answer.
func (v *podView) running() bool {
	return v.pod.DeletionTimestamp.IsZero() && v.pod.Status.Phase == corev1.PodRunning && v.pod.Status.PodIP != ""
}

func (v *podView) podCondition(kind corev1.PodConditionType) corev1.PodCondition {
	return find(v.pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind })
}

func (v *podView) ready() bool {
	return v.podCondition(corev1.PodReady).Status == corev1.ConditionTrue && v.pod.DeletionTimestamp.IsZero()
}

// participates reports whether the node runs and votes, by its own report.
func (v *podView) participates() bool {
	return v.node != nil && v.node.State == policy.StateRunning && v.node.Reason != reasonAwaitingValidators && v.node.Reason != reasonDiskFull
}

func (v *podView) voting() bool { return v.ready() && v.participates() }

// absent reports whether the node certainly does not vote. One that does not answer the operator may still vote.
func (v *podView) absent(now time.Time) bool {
	switch {
	case v.node != nil:
		return !v.participates()
	case !v.running():
		return true
	}
	return !v.ready() && now.Sub(v.podCondition(corev1.PodReady).LastTransitionTime.Time) >= unreadyTimeout
}

// stoppedVoting reports whether the node does not vote for a reason that neither time nor a restart removes.
func (v *podView) stoppedVoting() bool {
	return v.node != nil && (v.node.State == policy.StateStopped || v.node.Reason == reasonDiskFull)
}

// joinsBySnapshot reports whether the node needs the state of others to continue, or is downloading it.
func (v *podView) joinsBySnapshot() bool {
	return v.node != nil && (v.node.Reason == reasonHistoryMissing || v.node.Reason == reasonJoiningBySnapshot || v.node.Reason == invitation.ReasonTooOld)
}

// joinTrouble is what keeps the node from downloading a snapshot, such as a peer that does not answer; empty: nothing.
func (v *podView) joinTrouble() (trouble string) {
	if v.node != nil && v.node.Reason == reasonJoiningBySnapshot {
		_, trouble, _ = strings.Cut(v.node.Message, "; ") // after the progress
	}
	return trouble
}

func (v *podView) readyFor(now time.Time) time.Duration {
	if !v.ready() {
		return 0
	}
	return now.Sub(v.podCondition(corev1.PodReady).LastTransitionTime.Time)
}

func (v *podView) state() string {
	switch {
	case !v.running():
		return v1alpha1.StatePending
	case v.node == nil:
		return v1alpha1.StateUnreachable
	}
	return v.node.State
}

// message is why the pod does not run or its node does not vote, without progress figures: each change is a write of status.
func (v *podView) message() string {
	if t := v.failureReason(); t != "" || v.node == nil || v.node.Reason == "" {
		return t
	}
	switch v.node.Reason {
	case reasonHistoryMissing:
		return "it needs blocks that the other nodes have removed"
	case reasonJoiningBySnapshot:
		return cmp.Or(v.joinTrouble(), "it downloads a snapshot from the other nodes")
	case invitation.ReasonTooOld:
		return "the other nodes have removed its trusted block"
	}
	return v.node.Message
}

func (v *podView) failureReason() string {
	if c := v.podCondition(corev1.PodScheduled); c.Status == corev1.ConditionFalse {
		return c.Reason + ": " + c.Message
	}
	for _, c := range slices.Concat(v.pod.Status.InitContainerStatuses, v.pod.Status.ContainerStatuses) {
		if t := v.containerFailure(&c); t != "" {
			return t
		}
	}
	return ""
}

const imagePullBackOff = "ImagePullBackOff"

// crashLoopRestarts is the number of restarts from which on a container that is running but not ready counts as failing.
const crashLoopRestarts = 3

// programError is the line with which a program ends that fails: its error, or the panic above the stack traces.
var programError = regexp.MustCompile(`(?m)^(?:posnet|posnet-operator|panic|fatal error): .+$`)

func (v *podView) containerFailure(c *corev1.ContainerStatus) string {
	waiting, last := cmp.Or(c.State.Waiting, &corev1.ContainerStateWaiting{}), c.LastTerminationState.Terminated
	crashes := waiting.Reason == "CrashLoopBackOff" || c.State.Waiting == nil && !c.Ready && c.RestartCount >= crashLoopRestarts
	switch {
	case crashes && last != nil && last.Reason == "OOMKilled":
		return fmt.Sprintf("OOMKilled: container %s needs more memory than its limit: raise spec.resources.limits.memory", c.Name)
	case crashes && last != nil:
		if why := programError.FindString(last.Message); why != "" {
			return fmt.Sprintf("CrashLoopBackOff: container %s ended: %s", c.Name, why)
		}
		return fmt.Sprintf("CrashLoopBackOff: container %s ended with exit code %d; kubectl logs --previous %s -c %s shows why", c.Name, last.ExitCode, v.pod.Name, c.Name)
	}
	switch waiting.Reason {
	case "ErrImagePull", imagePullBackOff: // they alternate
		return imagePullBackOff + ": " + cmp.Or(v.pullFailure, waiting.Message, "cannot pull "+c.Image)
	case "CrashLoopBackOff":
		return "CrashLoopBackOff: container " + c.Name
	case "CreateContainerConfigError", "InvalidImageName", "ErrImageNeverPull", "CreateContainerError", "RunContainerError", "StartError":
		return waiting.Reason + ": " + waiting.Message
	}
	return ""
}

// stuck is why the pod will not start by itself, once that is certain, and whether no machine can run it.
func (v *podView) stuck(now time.Time) (why string, unplaced bool) {
	if v.previous != "" {
		return "its pod is replaced again and again", false
	}
	if !v.pod.DeletionTimestamp.IsZero() || v.voting() {
		return "", false
	}
	if c := v.podCondition(corev1.PodScheduled); c.Status == corev1.ConditionFalse {
		if now.Sub(c.LastTransitionTime.Time) < unschedulableTimeout {
			return "", true
		}
		return v.failureReason(), true
	}
	if t := v.failureReason(); t != "" {
		return t, false
	}
	busy := v.node != nil && (v.node.State == policy.StateCatchingUp || v.node.State == policy.StateStarting || v.node.State == policy.StateAwaitingGenesis)
	if since := v.podCondition(corev1.PodReady).LastTransitionTime; !busy && !v.ready() && !since.IsZero() && now.Sub(since.Time) >= startTimeout {
		look := fmt.Sprintf("kubectl describe pod %s shows more", v.pod.Name)
		if v.running() {
			look = fmt.Sprintf("kubectl exec %s -- posnet doctor shows what is wrong, and if its image is too old for that command, its logs do", v.pod.Name)
		}
		return cmp.Or(v.message(), "it has not become ready for minutes; "+look), false
	}
	return "", false
}

// signsAgain reports whether the node has voted since its start: several certificates have its signature, or none was due. Nodes
// of versions that do not count them are trusted after some time.
func (v *podView) signsAgain(idle bool, now time.Time) bool {
	const several, older, longest = 3, 5 * time.Second, time.Minute
	if v.node == nil {
		return false
	}
	ready := v.readyFor(now)
	crashed := slices.ContainsFunc(v.pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 })
	switch {
	case crashed && ready < longest:
		return false
	case idle || !v.node.Validator || ready >= longest:
		return true
	case v.node.Signed == nil:
		return ready >= older
	}
	return *v.node.Signed >= several
}
