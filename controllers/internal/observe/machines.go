package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

// blockedSince is since when the pod has been unschedulable or past its grace period; zero if it is neither.
func blockedSince(v *view.Pod) time.Time {
	switch {
	case !v.Pod.DeletionTimestamp.IsZero():
		return v.Pod.DeletionTimestamp.Time
	case v.Unschedulable():
		return v.Condition(corev1.PodScheduled).LastTransitionTime.Time
	}
	return time.Time{}
}

// mayBeLost reports whether spec.validators.replaceLostAfter is set, and a pod has been blocked long enough to look for
// its machine.
func mayBeLost(cl *view.Cluster, v *view.Pod, now time.Time) bool {
	after, since := cl.Network.Spec.Validators.ReplaceLostAfter, blockedSince(v)
	if after == nil || since.IsZero() || v.Ordinal >= desired.Replicas(cl.Network) || !view.Bound(cl.Claim(v.Ordinal)) {
		return false
	}
	return now.Sub(since) >= min(after.Duration, view.UnschedulableTimeout)
}

// observeLostMachines finds the pods whose volume no machine can mount any more.
func (r *Reader) observeLostMachines(ctx context.Context, o *view.Observation) (err error) {
	now := r.Now()
	for _, v := range o.Pods {
		if !mayBeLost(o.Cluster(), v, now) {
			continue
		}
		v.LostSince, err = r.lostSince(ctx, v, o.Volumes[v.Ordinal])
		if err != nil {
			return err
		}
	}
	return nil
}

// observeDownMachines finds the stuck pods that no template would make run.
func (r *Reader) observeDownMachines(ctx context.Context, o *view.Observation) (err error) {
	for _, v := range o.Pods {
		v.MachineDown, err = r.stuckForMachine(ctx, v, o.Cluster().Claim(v.Ordinal), o.Volumes[v.Ordinal])
		if err != nil {
			return err
		}
	}
	return nil
}

// stuckForMachine is the value of view.Pod.MachineDown. It is false where the operator cannot tell.
func (r *Reader) stuckForMachine(
	ctx context.Context, v *view.Pod, claim *corev1.PersistentVolumeClaim, volume *corev1.PersistentVolume,
) (bool, error) {
	why, unschedulable := v.Stuck(r.Now())
	switch {
	case why == "":
		return false, nil
	case unschedulable && view.Bound(claim):
		since, err := r.lostSince(ctx, v, volume)
		return !since.IsZero(), err
	case v.Failure() != nil || v.Previous != "" || v.Pod.Spec.NodeName == "":
		return false, nil // it has another cause
	}

	machine := &corev1.Node{}
	err := r.Objects.APIReader.Get(ctx, client.ObjectKey{Name: v.Pod.Spec.NodeName}, machine)
	if client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) { // Kubernetes soon removes the pods of a deleted Node
		return false, fmt.Errorf("get Node %s: %w", v.Pod.Spec.NodeName, err)
	}
	ready := readyCondition(machine).Status
	return ready == corev1.ConditionFalse || ready == corev1.ConditionUnknown, nil
}

// LostSince is since when a blocked pod has had no machine for its volume; zero if it has one, or that is unknown.
// volume is nil if it could not be read.
func (r *Reader) lostSince(ctx context.Context, v *view.Pod, volume *corev1.PersistentVolume) (time.Time, error) {
	if volume == nil {
		return lostSinceByScheduler(v), nil
	}

	terminating := !v.Pod.DeletionTimestamp.IsZero()
	if terminating && v.Pod.Spec.NodeName != "" {
		err := r.Objects.APIReader.Get(ctx, client.ObjectKey{Name: v.Pod.Spec.NodeName}, &corev1.Node{})
		if err == nil || apierrors.IsForbidden(err) {
			return time.Time{}, nil // the machine may only be disconnected
		}
		if !apierrors.IsNotFound(err) {
			return time.Time{}, fmt.Errorf("get Node %s: %w", v.Pod.Spec.NodeName, err)
		}
	}

	affinity := volume.Spec.NodeAffinity
	if affinity == nil || affinity.Required == nil {
		return time.Time{}, nil // any machine can mount it
	}
	machines, err := r.machinesMatching(ctx, affinity.Required)
	if apierrors.IsForbidden(err) {
		return lostSinceByScheduler(v), nil
	}
	if err != nil {
		return time.Time{}, err
	}

	since := blockedSince(v)
	for _, machine := range machines {
		ready := readyCondition(&machine)
		if ready.Status == corev1.ConditionTrue {
			return time.Time{}, nil // such as one that is cordoned
		}
		since = latest(since, ready.LastTransitionTime.Time, machine.CreationTimestamp.Time)
	}
	return since, nil
}

// lostSinceByScheduler is [Reconciler.LostSince] for an operator that may read neither volumes nor machines. The scheduler
// does not name taints, so a tainted machine may be a working one that has the volume.
func lostSinceByScheduler(v *view.Pod) time.Time {
	refusals := view.SchedulerRefusals(v.Condition(corev1.PodScheduled).Message)
	if !v.Unschedulable() || !lists.Every(refusals, view.IsVolumeConflict) {
		return time.Time{}
	}
	return blockedSince(v)
}

// machinesMatching lists the Nodes that match a selector, and more if it has other requirements than "label in values".
func (r *Reader) machinesMatching(ctx context.Context, selector *corev1.NodeSelector) (all []corev1.Node, err error) {
	for _, term := range selector.NodeSelectorTerms {
		matches := labels.NewSelector()
		for _, e := range term.MatchExpressions {
			requirement, err := labels.NewRequirement(e.Key, selection.In, e.Values)
			if err == nil && e.Operator == corev1.NodeSelectorOpIn {
				matches = matches.Add(*requirement)
			}
		}

		var machines corev1.NodeList
		if err := r.Objects.APIReader.List(ctx, &machines, client.MatchingLabelsSelector{Selector: matches}); err != nil {
			return nil, fmt.Errorf("list Nodes: %w", err)
		}
		all = append(all, machines.Items...)
	}
	return all, nil
}

func readyCondition(machine *corev1.Node) corev1.NodeCondition {
	return lists.Find(machine.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == corev1.NodeReady })
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
