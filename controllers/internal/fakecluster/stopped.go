package fakecluster

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
)

// StoppedValidator has all pods end, and lets a night pass.
func (w *Cluster) StoppedValidator(r *controllers.Reconciler, change func(*v1alpha1.PoSNetwork)) {
	w.T.Helper()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true; change(n) })
	for range 5 {
		w.Must(w.Reconcile(r))
		w.NeverStalled()
		w.Kubernetes()
		w.Clock = w.Clock.Add(time.Minute)
	}
	if n := len(w.Pods()); n > 0 {
		w.T.Fatalf("%d pods run in a stopped network", n)
	}
	for kind, want := range map[string]metav1.ConditionStatus{
		v1alpha1.ConditionReady: metav1.ConditionFalse, v1alpha1.ConditionAvailable: metav1.ConditionFalse, v1alpha1.ConditionReconciling: metav1.ConditionFalse,
	} {
		if c := w.Condition(kind); c.Status != want || c.Reason != v1alpha1.ReasonStopped {
			w.T.Errorf("%s is %s for %s: %s", kind, c.Status, c.Reason, c.Message)
		}
	}
	writes := w.Writes
	for range 5 {
		w.Clock = w.Clock.Add(time.Hour)
		w.Must(w.Reconcile(r))
	}
	if w.Writes != writes {
		w.T.Errorf("%d writes while the network is stopped", w.Writes-writes)
	}
}
