package controllers

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/podfailure"
	"github.com/posnet/posnet/node/httpapi/api"
)

// podView is a validator pod and the answers of its node.
type podView struct {
	ordinal  int32
	pod      *corev1.Pod
	revision string // of its template
	node     *chainclient.Node
	// peers are the connections of its node; nil unless it was asked for them, and answered.
	peers *chainclient.Peers
	// token is the one that its node accepts; zero if the node asks for none.
	token apiToken
	// zone is that of its machine, as far as it is known.
	zone knownZone
	// previous is the UID of the pod before, if pods of this ordinal are replaced again and again.
	previous types.UID
	// pullFailure is why its image cannot be pulled, as an event reports it.
	pullFailure string
	// requestFailure is why node is nil although the pod runs.
	requestFailure string
	// claimRemoved means that the pod runs although its volume claim is gone.
	claimRemoved bool
	// lostSince is since when no machine can mount its volume. It is set only with spec.validators.replaceLostAfter.
	lostSince time.Time
	// machineDown means that the pod is stuck because its machine, or each that can mount its volume, is down or gone.
	machineDown bool
	// predecessor and resumeHeight are set only if the node has stopped on a new volume; see observeResume.
	predecessor  predecessorState
	resumeHeight uint64
}

// How long a pod may take before that is a problem.
const (
	// unreadyTimeout: a pod that is not ready for so long, and does not answer, does not vote. A busy machine misses a
	// probe or two.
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

func (v *podView) unschedulable() bool { return podfailure.Unschedulable(v.pod) != nil }

// failure is the first cause that the status of the pod shows; nil if it shows none.
func (v *podView) failure() *podfailure.Failure { return podfailure.Of(v.pod, v.pullFailure) }

// failureReason is the failure of the pod as text; empty if there is none.
func (v *podView) failureReason() string {
	if failure := v.failure(); failure != nil {
		return failure.Reason + ": " + failure.Message
	}
	return ""
}

func (v *podView) cannotPullImage() bool {
	failure := v.failure()
	return failure != nil && failure.Reason == podfailure.ImagePullBackOff
}

// sinceReadyChanged is how long the pod has been ready, or not ready.
func (v *podView) sinceReadyChanged(now time.Time) time.Duration {
	return now.Sub(v.podCondition(corev1.PodReady).LastTransitionTime.Time)
}

func (v *podView) readyFor(now time.Time) time.Duration {
	if !v.ready() {
		return 0
	}
	return v.sinceReadyChanged(now)
}

// inState reports whether the node answers, and is in one of these states.
func (v *podView) inState(states ...string) bool {
	return v.node != nil && slices.Contains(states, v.node.State)
}

// hasReason reports whether the node answers, and gives one of these reasons for its state.
func (v *podView) hasReason(reasons ...string) bool {
	return v.node != nil && slices.Contains(reasons, v.node.Reason)
}

// reportsAddress reports whether the node answers with the address of its validator.
func (v *podView) reportsAddress() bool {
	return v.node != nil && !v.node.Address.IsZero()
}

// participates reports whether the node runs and votes, by its own report.
func (v *podView) participates() bool {
	waits := v.hasReason(api.ReasonListening, api.ReasonDiskFull) || v.awaitsChain() || v.awaitsRecovery()
	return v.inState(api.StateRunning) && !waits
}

// hasChain reports whether the node answers, and has opened its chain.
func (v *podView) hasChain() bool {
	return v.inState(api.StateRunning, api.StateCatchingUp, api.StateStopped)
}

// awaitsRecovery reports whether the node has adopted a recovery record, and lacks its block.
func (v *podView) awaitsRecovery() bool {
	return v.node != nil && v.node.Recovery != nil && v.node.Recovery.Pending
}

// awaitsChain reports whether the node has no block of a chain that has begun, and waits for a peer with one.
func (v *podView) awaitsChain() bool { return v.hasReason(api.ReasonAwaitingChain) }

func (v *podView) voting() bool { return v.ready() && v.participates() }

// absent reports whether the node certainly does not vote. One that does not answer the operator may still vote.
func (v *podView) absent(now time.Time) bool {
	switch {
	case v.node != nil:
		return !v.participates()
	case !v.running():
		return true
	}
	return !v.ready() && v.sinceReadyChanged(now) >= unreadyTimeout
}

// stoppedVoting reports whether the node does not vote for a reason that neither time nor a restart removes.
func (v *podView) stoppedVoting() bool {
	return v.inState(api.StateStopped) || v.hasReason(api.ReasonDiskFull)
}

// joinsBySnapshot reports whether the node needs the state of others to continue, or is downloading it.
func (v *podView) joinsBySnapshot() bool {
	return v.hasReason(api.ReasonHistoryMissing, api.ReasonJoiningBySnapshot, api.ReasonTrustedBlockTooOld)
}

// seeksSnapshot reports whether the node has found no peer that offers it a snapshot.
func (v *podView) seeksSnapshot() bool {
	return v.hasReason(api.ReasonJoiningBySnapshot) && strings.HasPrefix(v.node.Message, "looking for peers")
}

// joinTrouble is what keeps the node from downloading a snapshot, such as a peer that does not answer; empty: nothing.
func (v *podView) joinTrouble() (trouble string) {
	if v.hasReason(api.ReasonJoiningBySnapshot) {
		_, trouble, _ = strings.Cut(v.node.Message, "; ") // after the progress
	}
	return trouble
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

// message is why the pod does not run or its node does not vote, without progress figures: each change is a write of
// status.
func (v *podView) message() string {
	if t := v.failureReason(); t != "" || v.node == nil || v.node.Reason == "" {
		return t
	}
	switch v.node.Reason {
	case api.ReasonAwaitingChain:
		return "it has no blocks, and waits for a peer that has the chain"
	case api.ReasonHistoryMissing:
		return "it needs blocks that the other nodes have removed"
	case api.ReasonJoiningBySnapshot:
		return cmp.Or(v.joinTrouble(), "it downloads a snapshot from the other nodes")
	case api.ReasonTrustedBlockTooOld:
		return "the other nodes have removed its trusted block"
	}
	return v.node.Message
}

// signsAgain reports whether the node has voted since its start: several certificates have its signature, or none was
// due. Nodes of versions that do not count them are trusted after some time.
func (v *podView) signsAgain(idle bool, now time.Time) bool {
	const several, older, longest = 3, 5 * time.Second, time.Minute
	if v.node == nil {
		return false
	}
	ready := v.readyFor(now)
	restarted := func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 }
	crashed := slices.ContainsFunc(v.pod.Status.ContainerStatuses, restarted)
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

// stuck is why the pod will not start by itself, once that is certain, and whether no machine can run it.
func (v *podView) stuck(now time.Time) (why string, unschedulable bool) {
	if v.previous != "" {
		return "its pod is replaced again and again", false
	}
	if !v.pod.DeletionTimestamp.IsZero() || v.voting() {
		return "", false
	}
	if v.unschedulable() {
		if now.Sub(v.podCondition(corev1.PodScheduled).LastTransitionTime.Time) < unschedulableTimeout {
			return "", true
		}
		return v.failureReason(), true
	}
	if failure := v.failureReason(); failure != "" {
		return failure, false
	}
	if !v.startTimedOut(now) {
		return "", false
	}

	advice := fmt.Sprintf("kubectl describe pod %s shows more", v.pod.Name)
	if v.running() {
		advice = fmt.Sprintf("kubectl exec %s -- posnet doctor shows what is wrong, "+
			"and if its image is too old for that command, its logs do", v.pod.Name)
	}
	return cmp.Or(v.message(), "it has not become ready for minutes; "+advice), false
}

// startTimedOut reports whether the pod has not been ready for minutes, and its node reports no work that explains it.
func (v *podView) startTimedOut(now time.Time) bool {
	if v.ready() || v.inState(api.StateCatchingUp, api.StateStarting, api.StateAwaitingGenesis) {
		return false
	}
	since := v.podCondition(corev1.PodReady).LastTransitionTime
	return !since.IsZero() && now.Sub(since.Time) >= startTimeout
}
