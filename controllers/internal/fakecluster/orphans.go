package fakecluster

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/kube"
)

// beginOrphaning does what the API server does before it deletes a StatefulSet without its dependents.
func (w *Cluster) beginOrphaning(o client.Object, opts []client.DeleteOption) {
	policy := new(client.DeleteOptions).ApplyOptions(opts).PropagationPolicy
	if _, isSet := o.(*appsv1.StatefulSet); !isSet || policy == nil || *policy != metav1.DeletePropagationOrphan {
		return
	}
	set := w.Set()
	set.Finalizers = []string{metav1.FinalizerOrphanDependents}
	w.Must(w.API.Update(w.T.Context(), set))
	w.Orphanings++
}

// finishOrphaning does what the garbage collector does for such a StatefulSet, and reports whether s was one.
func (w *Cluster) finishOrphaning(s *appsv1.StatefulSet) bool {
	w.T.Helper()
	if !slices.Contains(s.Finalizers, metav1.FinalizerOrphanDependents) {
		return false
	}
	for _, p := range w.Pods() {
		p.OwnerReferences = kube.WithoutOwner(p.OwnerReferences, "StatefulSet", s.Name)
		w.Must(w.API.Update(w.T.Context(), &p))
	}
	s.Finalizers = nil
	w.Must(w.API.Update(w.T.Context(), s))
	return true
}

// adoptPods gives a recreated StatefulSet the pods without a controller, except those that are terminating.
func (w *Cluster) adoptPods(s *appsv1.StatefulSet) {
	w.T.Helper()
	if w.Orphanings == 0 {
		return
	}
	isOrphan := func(p *corev1.Pod) bool { return metav1.GetControllerOf(p) == nil && p.DeletionTimestamp.IsZero() }
	for _, p := range w.Pods() {
		if isOrphan(&p) {
			p.OwnerReferences = append(p.OwnerReferences, *metav1.NewControllerRef(s, appsv1.SchemeGroupVersion.WithKind("StatefulSet")))
			w.Must(w.API.Update(w.T.Context(), &p))
		}
	}
}
