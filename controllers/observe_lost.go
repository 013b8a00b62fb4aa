package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
)

// Only the scheduler's message shows why it refuses a pod. Kubernetes 1.33 changed the wording of the conflict.
var (
	volumeAffinityConflicts = []string{"had volume node affinity conflict", "didn't match PersistentVolume's node affinity"}
	// taintsOfOtherMachines mark a machine that is down, or one that runs no validators. Any other refusal may come from
	// a working machine that has the volume.
	taintsOfOtherMachines = []string{
		corev1.TaintNodeUnreachable,
		corev1.TaintNodeNotReady,
		corev1.TaintNodeOutOfService,
		"node-role.kubernetes.io/control-plane",
	}
)

// blockedSince is since when the pod has been unschedulable or past its grace period; zero if it is neither.
func (v *podView) blockedSince() time.Time {
	switch {
	case !v.pod.DeletionTimestamp.IsZero():
		return v.pod.DeletionTimestamp.Time
	case v.unschedulable():
		return v.podCondition(corev1.PodScheduled).LastTransitionTime.Time
	}
	return time.Time{}
}

// mayBeLost reports whether spec.validators.replaceLostAfter is set, and a pod has been blocked long enough to look for
// its machine.
func (o *observation) mayBeLost(v *podView, now time.Time) bool {
	after, since := o.net.Spec.Validators.ReplaceLostAfter, v.blockedSince()
	if after == nil || since.IsZero() || v.ordinal >= desired.Replicas(o.net) || !bound(o.claim(v.ordinal)) {
		return false
	}
	return now.Sub(since) >= min(after.Duration, unschedulableTimeout)
}

// observeLostMachines finds the pods whose volume no machine can mount any more.
func (r *Reconciler) observeLostMachines(ctx context.Context, o *observation) (err error) {
	now := r.Now()
	for _, v := range o.pods {
		if !o.mayBeLost(v, now) {
			continue
		}
		v.lostSince, err = r.lostSince(ctx, v, o.volumes[v.ordinal])
		if err != nil {
			return err
		}
	}
	return nil
}

// observeDownMachines finds the stuck pods that no template would make run.
func (r *Reconciler) observeDownMachines(ctx context.Context, o *observation) (err error) {
	for _, v := range o.pods {
		v.machineDown, err = r.stuckForMachine(ctx, o, v)
		if err != nil {
			return err
		}
	}
	return nil
}

// stuckForMachine is the value of podView.machineDown. It is false where the operator cannot tell.
func (r *Reconciler) stuckForMachine(ctx context.Context, o *observation, v *podView) (bool, error) {
	why, unschedulable := v.stuck(r.Now())
	switch {
	case why == "":
		return false, nil
	case unschedulable && bound(o.claim(v.ordinal)):
		since, err := r.lostSince(ctx, v, o.volumes[v.ordinal])
		return !since.IsZero(), err
	case v.failure() != nil || v.previous != "" || v.pod.Spec.NodeName == "":
		return false, nil // it has another cause
	}

	machine := &corev1.Node{}
	err := r.Reader.Get(ctx, client.ObjectKey{Name: v.pod.Spec.NodeName}, machine)
	if client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) { // Kubernetes soon removes the pods of a deleted Node
		return false, fmt.Errorf("get Node %s: %w", v.pod.Spec.NodeName, err)
	}
	ready := readyCondition(machine).Status
	return ready == corev1.ConditionFalse || ready == corev1.ConditionUnknown, nil
}

// lostSince is since when a blocked pod has had no machine for its volume; zero if it has one, or that is unknown.
// volume is nil if it could not be read.
func (r *Reconciler) lostSince(ctx context.Context, v *podView, volume *corev1.PersistentVolume) (time.Time, error) {
	if volume == nil {
		return v.lostSinceByScheduler(), nil
	}

	terminating := !v.pod.DeletionTimestamp.IsZero()
	if terminating && v.pod.Spec.NodeName != "" {
		err := r.Reader.Get(ctx, client.ObjectKey{Name: v.pod.Spec.NodeName}, &corev1.Node{})
		if err == nil || apierrors.IsForbidden(err) {
			return time.Time{}, nil // the machine may only be disconnected
		}
		if !apierrors.IsNotFound(err) {
			return time.Time{}, fmt.Errorf("get Node %s: %w", v.pod.Spec.NodeName, err)
		}
	}

	affinity := volume.Spec.NodeAffinity
	if affinity == nil || affinity.Required == nil {
		return time.Time{}, nil // any machine can mount it
	}
	machines, err := r.machinesMatching(ctx, affinity.Required)
	if apierrors.IsForbidden(err) {
		return v.lostSinceByScheduler(), nil
	}
	if err != nil {
		return time.Time{}, err
	}

	since := v.blockedSince()
	for _, machine := range machines {
		ready := readyCondition(&machine)
		if ready.Status == corev1.ConditionTrue {
			return time.Time{}, nil // such as one that is cordoned
		}
		since = latest(since, ready.LastTransitionTime.Time, machine.CreationTimestamp.Time)
	}
	return since, nil
}

// lostSinceByScheduler is [Reconciler.lostSince] for an operator that may read neither volumes nor machines.
func (v *podView) lostSinceByScheduler() time.Time {
	refusals := schedulerRefusals(v.podCondition(corev1.PodScheduled).Message)
	fitsLoss := func(refusal string) bool { return isVolumeConflict(refusal) || isTaintOfOtherMachine(refusal) }
	if !v.unschedulable() || !slices.ContainsFunc(refusals, isVolumeConflict) || !every(refusals, fitsLoss) {
		return time.Time{}
	}
	return v.blockedSince()
}

// schedulerRefusals splits a message such as "0/3 nodes are available: 1 node(s) A, 2 node(s) B. preemption: C."
// into "1 node(s) A" and "2 node(s) B".
func schedulerRefusals(message string) []string {
	_, list, _ := strings.Cut(message, " nodes are available: ")
	list, _, _ = strings.Cut(list, ". ")
	return strings.Split(strings.TrimSuffix(list, "."), ", ")
}

func isVolumeConflict(refusal string) bool {
	return slices.ContainsFunc(volumeAffinityConflicts, func(phrase string) bool { return strings.HasSuffix(refusal, phrase) })
}

// isTaintOfOtherMachine is false if the scheduler does not name the taint.
func isTaintOfOtherMachine(refusal string) bool {
	_, taint, _ := strings.Cut(refusal, "had untolerated taint {")
	key, _, _ := strings.Cut(taint, ":")
	return slices.Contains(taintsOfOtherMachines, key)
}

// machinesMatching lists the Nodes that match a selector, and more if it has other requirements than "label in values".
func (r *Reconciler) machinesMatching(ctx context.Context, selector *corev1.NodeSelector) (all []corev1.Node, err error) {
	for _, term := range selector.NodeSelectorTerms {
		matches := labels.NewSelector()
		for _, e := range term.MatchExpressions {
			requirement, err := labels.NewRequirement(e.Key, selection.In, e.Values)
			if err == nil && e.Operator == corev1.NodeSelectorOpIn {
				matches = matches.Add(*requirement)
			}
		}

		var machines corev1.NodeList
		if err := r.Reader.List(ctx, &machines, client.MatchingLabelsSelector{Selector: matches}); err != nil {
			return nil, fmt.Errorf("list Nodes: %w", err)
		}
		all = append(all, machines.Items...)
	}
	return all, nil
}

func readyCondition(machine *corev1.Node) corev1.NodeCondition {
	return find(machine.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == corev1.NodeReady })
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
