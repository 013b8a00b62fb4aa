package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

// podHistory is which pod an ordinal has had, and when others from the same template took its place.
type podHistory struct {
	current, previous types.UID
	revision          string
	replaced          []time.Time
}

// When a pod counts as replaced again and again.
const (
	// After so many replacements within ReplacementWindow the cause is not a drain, but for example an eviction for
	// each new pod.
	ManyReplacements  = 4
	ReplacementWindow = 10 * time.Minute
)

// recordPod notes the pod of an ordinal. It returns the UID of the pod before it if the ordinal has had
// ManyReplacements within ReplacementWindow, and otherwise "".
func (m *Memory) recordPod(ordinal int32, uid types.UID, revision string, now time.Time) (previous types.UID) {
	h := m.pods[ordinal]
	if h.revision != revision { // a rollout
		h = podHistory{revision: revision}
	} else if h.current != uid {
		h.previous = h.current
		h.replaced = append(h.replaced, now)
	}
	h.current = uid
	h.replaced = slices.DeleteFunc(h.replaced, func(t time.Time) bool { return now.Sub(t) >= ReplacementWindow })
	if m.pods == nil {
		m.pods = map[int32]podHistory{}
	}
	m.pods[ordinal] = h
	if len(h.replaced) < ManyReplacements {
		return ""
	}
	return h.previous
}

// observeStatefulSet reads the network's StatefulSet and its pods.
func (r *Reader) observeStatefulSet(ctx context.Context, o *view.Observation) error {
	n := o.Network
	set := &appsv1.StatefulSet{}
	found, err := r.Objects.GetCached(ctx, n.Name, set)
	if err != nil {
		return err
	}
	if found && kube.Owns(n, set) {
		o.StatefulSet = set
	}

	var list corev1.PodList
	selector := client.MatchingLabels(desired.SelectorLabels(n.Name))
	if err := r.Objects.Cache.List(ctx, &list, client.InNamespace(n.Namespace), selector); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}
	pods := slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		_, hasOrdinal := desired.Ordinal(n.Name, pod.Name)
		return !hasOrdinal
	})
	if err := r.observeRecreation(ctx, o, pods); err != nil || o.StatefulSet == nil {
		return err
	}
	o.Templates = desired.TemplatesOf(o.StatefulSet)

	m, now := r.Memory, r.Now()
	if *o.StatefulSet.Spec.Replicas == 0 { // the pods of the next start do not count as replacements
		clear(m.pods)
	}

	for _, pod := range pods {
		if !pod.DeletionTimestamp.IsZero() {
			o.TerminatingPods = append(o.TerminatingPods, &pod)
		}
		if !isValidatorPod(o.StatefulSet, &o.Recreation, &pod) {
			continue
		}
		ordinal, _ := desired.Ordinal(n.Name, pod.Name)
		revision := pod.Labels[appsv1.ControllerRevisionHashLabelKey]
		previous := m.recordPod(ordinal, pod.UID, revision, now)
		o.Pods = append(o.Pods, &view.Pod{Ordinal: ordinal, Pod: &pod, Revision: revision, Previous: previous})
	}
	slices.SortFunc(o.TerminatingPods, func(a, b *corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(o.Pods, func(a, b *view.Pod) int { return int(a.Ordinal - b.Ordinal) })
	return nil
}

// observePullFailures looks for the reason why images cannot be pulled.
func (r *Reader) observePullFailures(ctx context.Context, o *view.Observation) error {
	for _, v := range lists.Filter(o.Pods, (*view.Pod).CannotPullImage) {
		why, _, err := r.Objects.LastWarning(ctx, v.Pod.UID, kube.FailedPull)
		if err != nil {
			return err
		}
		v.PullFailure = why
	}
	return nil
}

// observePodRefusal looks up why pods are not created, once they have been missing for CreationTimeout.
func (r *Reader) observePodRefusal(ctx context.Context, o *view.Observation) error {
	m, now := r.Memory, r.Now()
	switch {
	case o.StatefulSet == nil || len(o.Pods) >= int(*o.StatefulSet.Spec.Replicas):
		m.missingSince = time.Time{}
	case m.missingSince.IsZero():
		m.missingSince = now
	case now.Sub(m.missingSince) >= view.CreationTimeout:
		why, at, err := r.Objects.LastWarning(ctx, o.StatefulSet.UID, kube.FailedCreate)
		if err != nil {
			return err
		}
		earliest := m.missingSince.Add(-view.CreationTimeout) // a refusal may precede the reconcile that first misses the pod
		o.PodRefusal = view.PodRefusal{Why: why, Current: at.After(earliest)}
		o.PodRefusal.NameTaken, err = r.takenPodName(ctx, o.Cluster())
		if err != nil {
			return err
		}
	}
	o.MissingSince = m.missingSince
	return nil
}

// takenPodName is the name of the first missing pod if an unrelated pod has it, and otherwise "". Such a pod is not
// listed, and the StatefulSet controller leaves no event about it.
func (r *Reader) takenPodName(ctx context.Context, cl *view.Cluster) (string, error) {
	var ordinal int32
	for cl.Pod(ordinal) != nil {
		ordinal++
	}

	pod := &corev1.Pod{}
	found, err := r.Objects.Get(ctx, desired.PodName(cl.Network.Name, ordinal), pod)
	if !found || metav1.IsControlledBy(pod, cl.StatefulSet) || !pod.DeletionTimestamp.IsZero() {
		return "", err
	}
	return pod.Name, nil
}

// observeServiceAccount looks for the account of spec.podTemplate.serviceAccountName.
func (r *Reader) observeServiceAccount(ctx context.Context, o *view.Observation) error {
	name := string(o.Network.Spec.PodTemplate.ServiceAccountName)
	if name == "" {
		return nil
	}
	found, err := r.Objects.Get(ctx, name, &corev1.ServiceAccount{})
	o.ServiceAccountMissing = err == nil && !found
	return err
}
