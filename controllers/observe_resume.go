package controllers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// predecessorState is what is known of the process that last signed with a pod's keys, on another volume.
type predecessorState int

const (
	predecessorUnknown predecessorState = iota // it may still run
	predecessorEnding                          // it will have ended after some time
	predecessorEnded
)

const (
	// kubeletDelay is more than a kubelet needs to notice a removed pod, or Kubernetes to notice a silent kubelet.
	kubeletDelay = 2 * time.Minute
	// endedPodsTTL is how long the end of a pod is remembered.
	endedPodsTTL = 24 * time.Hour
)

// PodDeleted takes the last state of a pod that was removed from the API. A reconcile cannot see that state, and it
// shows whether the kubelet has confirmed the end of the node. Any goroutine may call it.
func (r *Reconciler) PodDeleted(pod *corev1.Pod) {
	finished := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	confirmed := finished && nodeContainerStatus(pod).State.Terminated != nil // other controllers set only the phase
	if !confirmed || !desired.HasBroughtKeys(&pod.Spec) {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.Now()
	maps.DeleteFunc(r.endedPods, func(_ types.UID, at time.Time) bool { return now.Sub(at) >= endedPodsTTL })
	if r.endedPods == nil {
		r.endedPods = map[types.UID]time.Time{}
	}
	r.endedPods[pod.UID] = now
}

func (r *Reconciler) sawEndOf(pod types.UID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, ended := r.endedPods[pod]
	return ended
}

// observeResume finds out whether the stopped validators with a record can be resumed, and at which height the chain is.
func (r *Reconciler) observeResume(ctx context.Context, o *observation) (err error) {
	records := o.signerRecords()
	for _, v := range filter(o.pods, (*podView).stoppedAsDouble) {
		record, known := records[v.ordinal]
		claim := o.claim(v.ordinal)
		if !known || claim == nil {
			continue
		}

		if record.Claim != claim.UID && record.Pod != v.pod.UID {
			v.predecessor, err = r.predecessorState(ctx, v, claim, record)
			if err != nil {
				return err
			}
		}
		v.resumeHeight = r.currentHeight(ctx, o, v) // only a height from after the proof covers all that was signed
	}
	return nil
}

// predecessorState looks for proof that the recorded pod, which is gone from the API, has also ended on its machine.
func (r *Reconciler) predecessorState(
	ctx context.Context, v *podView, claim *corev1.PersistentVolumeClaim, record signerRecord,
) (predecessorState, error) {
	if r.sawEndOf(record.Pod) {
		return predecessorEnded, nil
	}

	// The old pod was removed before the new one started. A kubelet that is in contact has been ending it since.
	since := claim.CreationTimestamp.Time
	if started := v.pod.Status.StartTime; started != nil {
		since = latest(since, started.Time)
	}
	if record.Machine != v.pod.Spec.NodeName {
		machine := &corev1.Node{}
		err := r.Reader.Get(ctx, client.ObjectKey{Name: record.Machine}, machine)
		ready := readyCondition(machine)
		switch {
		case apierrors.IsNotFound(err), outOfService(machine):
			// A person or the cloud provider has stated that the machine is off.
		case err != nil && !apierrors.IsForbidden(err):
			return predecessorUnknown, fmt.Errorf("get Node %s: %w", record.Machine, err)
		case ready.Status != corev1.ConditionTrue:
			return predecessorUnknown, nil
		default:
			since = latest(since, ready.LastTransitionTime.Time)
		}
	}

	grace := *cmp.Or(v.pod.Spec.TerminationGracePeriodSeconds, new(int64(corev1.DefaultTerminationGracePeriodSeconds)))
	if r.Now().Sub(since) < time.Duration(grace)*time.Second+kubeletDelay {
		return predecessorEnding, nil
	}
	return predecessorEnded, nil
}

func outOfService(machine *corev1.Node) bool {
	return slices.ContainsFunc(machine.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService })
}

// currentHeight asks a stopped node for the height of the chain. It returns 0 unless the node has caught up and hears a
// quorum. The node itself is asked because it may be the only pod of its owner.
func (r *Reconciler) currentHeight(ctx context.Context, o *observation, v *podView) uint64 {
	if !v.ready() {
		return 0
	}
	status, err := r.Nodes.Status(ctx, v.pod.Status.PodIP, v.token.value)
	if err != nil {
		o.recordFailure("the chain's status from "+v.pod.Name, err)
		return 0
	}
	if status.CatchingUp || !policy.Quorum(uint64(status.OnlineStake), uint64(status.TotalStake)) {
		return 0
	}

	height := status.Height
	for _, other := range o.withGenesis() {
		height = max(height, other.node.Height)
	}
	return height
}
