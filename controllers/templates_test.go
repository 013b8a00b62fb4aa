package controllers

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestTheTemplateIsNotBlamedForALostMachine(t *testing.T) {
	t.Parallel()
	for name, loseMachine := range map[string]func(*fakeCluster, *Reconciler){
		"gone": func(w *fakeCluster, _ *Reconciler) { w.strand(3, affinityConflict) },
		"cordoned, then down": func(w *fakeCluster, r *Reconciler) {
			w.setMachineReady(3, corev1.ConditionTrue)
			w.strand(3, affinityConflict)
			w.runFor(r, 3, 2*time.Minute)
			w.setMachineReady(3, corev1.ConditionUnknown)
		},
		"down under the pod": func(w *fakeCluster, _ *Reconciler) {
			w.setMachineReady(3, corev1.ConditionUnknown)
			w.down[w.pods()[3].Status.PodIP] = true
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if testing.Short() && name != "gone" {
				t.Skip("one case is enough for the short tests")
			}
			w := newFakeCluster(t, `{}`)
			r := w.operator()
			w.untilReady(r)
			w.rounds(r, 1)
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
			w.rounds(r, 2)
			if got := w.tags(); got != "v1 v1 v1 v2" {
				t.Fatalf("the rollout begins with %s", got)
			}

			loseMachine(w, r)
			w.runFor(r, 4, 3*time.Minute)
			w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "#a-machine-that-died")
			if got := w.tags(); got != "v1 v1 v1 v2" {
				t.Fatalf("without validator 3 the pods have %s", got)
			}

			clear(w.down)
			w.loseVolume(3)
			w.runFor(r, 8, time.Minute)
			w.untilReady(r)
			if got := w.tags(); got != "v2 v2 v2 v2" {
				t.Errorf("after the reset the pods have %s", got)
			}
		})
	}
}

func TestARollbackThatIsImpossibleIsReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	good := &appsv1.ControllerRevision{}
	w.get(w.set().Status.UpdateRevision, good)

	w.noImage["posnet:typo"] = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.rounds(r, 1)
	w.must(w.api.Delete(t.Context(), good))
	w.rounds(r, 4)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "drain no machine")
}
