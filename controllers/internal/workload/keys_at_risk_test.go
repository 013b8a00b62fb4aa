package workload_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

func TestNoPodIsEndedWhileThatWouldLoseItsKeys(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		endanger func(w *fakecluster.Cluster)
		advice   string
	}{
		"deleted": {func(w *fakecluster.Cluster) { w.DeleteClaimInUse(3) }, "kubectl patch pv pv-data-demo-3 --type merge"},
		"removed": {func(w *fakecluster.Cluster) { w.Must(w.API.Delete(w.T.Context(), w.ClaimAt(3))) }, "removed by force"},
		"lost": {func(w *fakecluster.Cluster) {
			c := w.ClaimAt(3)
			c.Status.Phase = corev1.ClaimLost
			w.Must(w.API.Status().Update(w.T.Context(), c))
		}, "create the PersistentVolume again"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			w.UntilReady(r)
			w.AddLocalVolume(3, corev1.PersistentVolumeReclaimDelete)
			pod := w.PodUIDAt(3)

			x.endanger(w)
			w.Must(w.Reconcile(r))
			w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "claim data-demo-3")
			w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, x.advice)
			budget := &policyv1.PodDisruptionBudget{}
			w.Get(fakecluster.Name, budget)
			if s := budget.Spec; s.MaxUnavailable.IntValue() != 0 || *s.UnhealthyPodEvictionPolicy == policyv1.AlwaysAllow {
				t.Errorf("the budget allows evictions: %+v", s)
			}

			for i, change := range []func(*v1alpha1.PoSNetwork){
				func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true },
				func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped, n.Spec.Validators.Replicas = false, new(int32(3)) },
				func(n *v1alpha1.PoSNetwork) {
					n.Spec.Validators.Replicas, n.Spec.Image.Tag = new(int32(4)), "v2"
					n.Annotations = map[string]string{policy.HaltAllowedAnnotation: "true"}
				},
			} {
				w.Edit(change)
				for range 5 {
					if name == "removed" && w.Get("data-demo-3", &corev1.PersistentVolumeClaim{}) {
						x.endanger(w) // unlike Kubernetes, the fake creates the claim of a running pod again
					}
					w.RunFor(r, 1, time.Minute)
				}
				if w.PodUIDAt(3) != pod {
					t.Fatalf("change %d has ended the pod", i)
				}
			}
		})
	}
}

func TestTheNetworkStopsOnceItsKeysAreSaved(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	volume := w.AddLocalVolume(1, corev1.PersistentVolumeReclaimDelete)
	w.DeleteClaimInUse(1)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.RunFor(r, 1, time.Second)

	w.Must(w.API.Get(t.Context(), client.ObjectKeyFromObject(volume), volume)) // the operator has retained it
	volume.Spec.ClaimRef.UID = ""
	w.Must(w.API.Update(t.Context(), volume))
	w.RunFor(r, 1, time.Second)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "saved now")

	claim := w.ClaimAt(1)
	claim.Status.Phase = corev1.ClaimLost // as Kubernetes answers the patch
	w.Must(w.API.Status().Update(t.Context(), claim))
	w.Warn(claim.UID, "ClaimMisbound", "Two claims are bound to the same volume")
	pod := &w.Pods()[1]
	pod.Finalizers = []string{"example.org/kubelet"}
	w.Must(w.API.Update(t.Context(), pod))
	w.Must(w.API.Delete(t.Context(), pod))
	w.Clock = w.Clock.Add(view.CreationTimeout)
	w.Must(w.Reconcile(r))
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionFalse {
		t.Errorf("following the advice leads to a problem: %s", c.Message)
	}

	w.Get(pod.Name, pod)
	pod.Finalizers = nil
	w.Must(w.API.Update(t.Context(), pod))
	claim = w.ClaimAt(1)
	claim.Finalizers = nil
	w.Must(w.API.Update(t.Context(), claim))
	w.RunFor(r, 2, time.Second)
	if pods := w.Pods(); len(pods) != 0 {
		t.Errorf("%d pods still run", len(pods))
	}
}

func TestAPausedNetworkDoesNotClaimThatDrainsWait(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.DeleteClaimInUse(1)
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "does not block evictions")
}
