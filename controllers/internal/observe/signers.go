package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

const (
	// kubeletDelay is more than a kubelet needs to notice a removed pod, or Kubernetes to notice a silent kubelet.
	kubeletDelay = 2 * time.Minute
	// endedPodsTTL is how long the end of a pod is remembered.
	endedPodsTTL = 24 * time.Hour
)

// observeResume finds out whether the stopped validators with a record can be resumed, and at which height the chain is.
func (r *Reader) observeResume(ctx context.Context, o *view.Observation) (err error) {
	records := o.Cluster().SignerRecords()
	for _, v := range lists.Filter(o.Pods, (*view.Pod).StoppedAsDouble) {
		record, known := records[v.Ordinal]
		claim := o.Cluster().Claim(v.Ordinal)
		if !known || claim == nil {
			continue
		}

		if record.Claim != claim.UID && record.Pod != v.Pod.UID {
			v.Predecessor, err = r.predecessorState(ctx, v, claim, record)
			if err != nil {
				return err
			}
		}
		v.ResumeHeight = r.currentHeight(ctx, o, v) // only a height from after the proof covers all that was signed
	}
	return nil
}

// PredecessorState looks for proof that the recorded pod, which is gone from the API, has also ended on its machine.
func (r *Reader) predecessorState(
	ctx context.Context, v *view.Pod, claim *corev1.PersistentVolumeClaim, record view.SignerRecord,
) (view.PredecessorState, error) {
	if r.EndedPods.has(record.Pod) {
		return view.PredecessorEnded, nil
	}

	// The old pod was removed before the new one started. A kubelet that is in contact has been ending it since.
	since := claim.CreationTimestamp.Time
	if started := v.Pod.Status.StartTime; started != nil {
		since = latest(since, started.Time)
	}
	if record.Machine != v.Pod.Spec.NodeName {
		machine := &corev1.Node{}
		err := r.Objects.APIReader.Get(ctx, client.ObjectKey{Name: record.Machine}, machine)
		ready := readyCondition(machine)
		switch {
		case apierrors.IsNotFound(err), outOfService(machine):
			// A person or the cloud provider has stated that the machine is off.
		case err != nil && !apierrors.IsForbidden(err):
			return view.PredecessorUnknown, fmt.Errorf("get Node %s: %w", record.Machine, err)
		case ready.Status != corev1.ConditionTrue:
			return view.PredecessorUnknown, nil
		default:
			since = latest(since, ready.LastTransitionTime.Time)
		}
	}

	grace := *cmp.Or(v.Pod.Spec.TerminationGracePeriodSeconds, new(int64(corev1.DefaultTerminationGracePeriodSeconds)))
	if r.Now().Sub(since) < time.Duration(grace)*time.Second+kubeletDelay {
		return view.PredecessorEnding, nil
	}
	return view.PredecessorEnded, nil
}

func outOfService(machine *corev1.Node) bool {
	return slices.ContainsFunc(machine.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService })
}

// currentHeight asks a stopped node for the height of the chain. It returns 0 unless the node has caught up and hears a
// quorum. The node itself is asked because it may be the only pod of its owner.
func (r *Reader) currentHeight(ctx context.Context, o *view.Observation, v *view.Pod) uint64 {
	if !v.Ready() {
		return 0
	}
	status, err := r.Nodes.Status(ctx, v.Pod.Status.PodIP, v.Token.Value)
	if err != nil {
		recordFailure(o, "the chain's status from "+v.Pod.Name, err)
		return 0
	}
	if status.CatchingUp || !status.HearsQuorum() {
		return 0
	}

	height := max(status.Height, status.SyncTarget) // a node that keeps pace may lack the blocks of two seconds
	for _, other := range o.Pods.WithGenesis() {
		height = max(height, other.Node.Height)
	}
	return height
}
