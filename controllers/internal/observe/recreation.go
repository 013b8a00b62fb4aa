package observe

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
)

// observeRecreation finds out whether the StatefulSet is being recreated, and if so puts a stand-in into the observation.
// Otherwise a running network would look like a new one without pods. pods have the names and labels of validators.
func (r *Reader) observeRecreation(ctx context.Context, o *view.Observation, pods []corev1.Pod) error {
	n, live := o.Network, o.StatefulSet
	inCharge := live != nil && live.DeletionTimestamp.IsZero()
	isLoose := func(pod corev1.Pod) bool { return !inCharge || !metav1.IsControlledBy(&pod, live) }

	get := r.Objects.GetCached
	if !inCharge || slices.ContainsFunc(pods, isLoose) {
		get = r.Objects.Get // the cache may show the deletion before the record
	}
	record := &corev1.ConfigMap{}
	found, err := get(ctx, desired.CarriedName(n.Name), record)
	if err != nil || !found || !metav1.IsControlledBy(record, n) {
		return err
	}
	o.Recreation = view.Recreation{Record: record, Live: live}

	carried, ok := desired.CarriedIn(record)
	if !ok {
		return nil
	}
	revision := &appsv1.ControllerRevision{}
	if found, err = r.Objects.Get(ctx, carried.Revision, revision); err != nil || !found {
		return err
	}
	template, err := desired.RevisionTemplate(revision)
	if err != nil {
		return err
	}

	state := &o.Recreation
	state.Carried = &carried
	state.UnderWay = !inCharge || live.Status.UpdateRevision == ""
	for _, pod := range pods {
		if isLoose(pod) && wasReleased(&pod, &carried) {
			state.HasOrphans = true
			state.UnderWay = state.UnderWay || pod.DeletionTimestamp.IsZero()
		}
	}
	if state.UnderWay {
		o.StatefulSet = carried.StandIn(n, template)
	}
	return nil
}

// wasReleased reports whether a pod has no controller, or still has the StatefulSet that is recreated. carried is nil
// outside a recreation.
func wasReleased(pod *corev1.Pod, carried *desired.Carried) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	return carried != nil && (owner == nil || owner.UID == carried.UID)
}

// isValidatorPod reports whether a pod belongs to the network. Labels can be copied; the controller reference is set by UID.
func isValidatorPod(set *appsv1.StatefulSet, recreation *view.Recreation, pod *corev1.Pod) bool {
	live := recreation.Live
	isAdopted := live != nil && metav1.IsControlledBy(pod, live)
	return metav1.IsControlledBy(pod, set) || isAdopted || wasReleased(pod, recreation.Carried)
}
