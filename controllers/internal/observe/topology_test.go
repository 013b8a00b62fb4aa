package observe_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestARelayStaysUntilOtherOwnersReachTheSecond(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.Relaying(t, 2)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonOwnerCritical, "the owner of this network")

	for _, other := range w.Others {
		other.Misses = []int32{1}
	}
	w.Rounds(r, 1)
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonOnlyRelay, "no other owner is connected to validator 1")
	if w.MayEvict("demo-0") {
		t.Error("the last relay may be evicted")
	}

	w.Others[0].Misses = nil
	w.Rounds(r, 1)
	if !w.MayEvict("demo-0") {
		t.Error("one of two relays may not be evicted")
	}
}

func TestTwoValidatorsOnOneMachineAreNotFaultTolerant(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.WantCondition(v1alpha1.ConditionFaultTolerant, metav1.ConditionTrue, v1alpha1.ReasonSurvivesOneLoss, "")
	for _, p := range w.Pods() {
		if p.Name == "demo-2" {
			p.Spec.NodeName = "machine-1"
			w.Must(w.API.Update(t.Context(), &p))
		}
	}
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionFaultTolerant, metav1.ConditionFalse, v1alpha1.ReasonSharedMachine, "machine-1")
}
