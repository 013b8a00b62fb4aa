package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

func (w *fakeCluster) claimAt(ordinal int32) *corev1.PersistentVolumeClaim {
	w.t.Helper()
	c := &corev1.PersistentVolumeClaim{}
	if !w.get(desired.ClaimName(testName, ordinal), c) {
		w.t.Fatalf("validator %d has no volume claim", ordinal)
	}
	return c
}

// podUIDAt is empty if the pod does not exist.
func (w *fakeCluster) podUIDAt(ordinal int32) types.UID {
	pod := &corev1.Pod{}
	w.get(desired.PodName(testName, ordinal), pod)
	return pod.UID
}

// addLocalVolume gives the claim of a validator a PersistentVolume on its machine.
func (w *fakeCluster) addLocalVolume(ordinal int32, reclaim corev1.PersistentVolumeReclaimPolicy) *corev1.PersistentVolume {
	w.t.Helper()
	c, pod := w.claimAt(ordinal), &corev1.Pod{}
	w.get(desired.PodName(testName, ordinal), pod)
	onMachine := corev1.NodeSelectorRequirement{
		Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{pod.Spec.NodeName},
	}
	volume := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: "pv-" + c.Name},
		Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeReclaimPolicy: reclaim,
			ClaimRef:                      &corev1.ObjectReference{Namespace: c.Namespace, Name: c.Name, UID: c.UID},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{onMachine}}},
			}},
		},
	}
	w.must(w.api.Create(w.t.Context(), volume))
	volume.Status.Phase = corev1.VolumeBound
	w.must(w.api.Status().Update(w.t.Context(), volume))
	c.Spec.VolumeName = volume.Name
	w.must(w.api.Update(w.t.Context(), c))
	return volume
}

// deleteClaimInUse deletes a claim that Kubernetes keeps for its running pod.
func (w *fakeCluster) deleteClaimInUse(ordinal int32) {
	w.t.Helper()
	c := w.claimAt(ordinal)
	c.Finalizers = []string{"kubernetes.io/pvc-protection"}
	w.must(w.api.Update(w.t.Context(), c))
	w.must(w.api.Delete(w.t.Context(), c))
}

// runFor lets the operator and Kubernetes act several times, with a step of the clock before each.
func (w *fakeCluster) runFor(r *Reconciler, times int, step time.Duration) {
	w.t.Helper()
	for range times {
		w.clock = w.clock.Add(step)
		w.must(w.reconcile(r))
		w.kubernetes()
	}
}

func TestNoPodIsEndedWhileThatWouldLoseItsKeys(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		endanger func(w *fakeCluster)
		advice   string
	}{
		"deleted": {func(w *fakeCluster) { w.deleteClaimInUse(3) }, "kubectl patch pv pv-data-demo-3 --type merge"},
		"removed": {func(w *fakeCluster) { w.must(w.api.Delete(w.t.Context(), w.claimAt(3))) }, "removed by force"},
		"lost": {func(w *fakeCluster) {
			c := w.claimAt(3)
			c.Status.Phase = corev1.ClaimLost
			w.must(w.api.Status().Update(w.t.Context(), c))
		}, "create the PersistentVolume again"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, `{}`)
			r := w.operator()
			w.untilReady(r)
			w.addLocalVolume(3, corev1.PersistentVolumeReclaimDelete)
			pod := w.podUIDAt(3)

			x.endanger(w)
			w.must(w.reconcile(r))
			w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "claim data-demo-3")
			w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, x.advice)
			budget := &policyv1.PodDisruptionBudget{}
			w.get(testName, budget)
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
				w.edit(change)
				for range 5 {
					if name == "removed" && w.get("data-demo-3", &corev1.PersistentVolumeClaim{}) {
						x.endanger(w) // unlike Kubernetes, the fake creates the claim of a running pod again
					}
					w.runFor(r, 1, time.Minute)
				}
				if w.podUIDAt(3) != pod {
					t.Fatalf("change %d has ended the pod", i)
				}
			}
		})
	}
}

func TestTheNetworkStopsOnceItsKeysAreSaved(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	volume := w.addLocalVolume(1, corev1.PersistentVolumeReclaimDelete)
	w.deleteClaimInUse(1)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.runFor(r, 1, time.Second)

	w.must(w.api.Get(t.Context(), client.ObjectKeyFromObject(volume), volume)) // the operator has retained it
	volume.Spec.ClaimRef.UID = ""
	w.must(w.api.Update(t.Context(), volume))
	w.runFor(r, 1, time.Second)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "saved now")

	claim := w.claimAt(1)
	claim.Status.Phase = corev1.ClaimLost // as Kubernetes answers the patch
	w.must(w.api.Status().Update(t.Context(), claim))
	w.warn(claim.UID, "ClaimMisbound", "Two claims are bound to the same volume")
	pod := &w.pods()[1]
	pod.Finalizers = []string{"example.org/kubelet"}
	w.must(w.api.Update(t.Context(), pod))
	w.must(w.api.Delete(t.Context(), pod))
	w.clock = w.clock.Add(view.CreationTimeout)
	w.must(w.reconcile(r))
	if c := w.condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionFalse {
		t.Errorf("following the advice leads to a problem: %s", c.Message)
	}

	w.get(pod.Name, pod)
	pod.Finalizers = nil
	w.must(w.api.Update(t.Context(), pod))
	claim = w.claimAt(1)
	claim.Finalizers = nil
	w.must(w.api.Update(t.Context(), claim))
	w.runFor(r, 2, time.Second)
	if pods := w.pods(); len(pods) != 0 {
		t.Errorf("%d pods still run", len(pods))
	}
}

func TestAPausedNetworkDoesNotClaimThatDrainsWait(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.deleteClaimInUse(1)
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonKeysAtRisk, "does not block evictions")
}
