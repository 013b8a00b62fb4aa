package controllers

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestAPodThatCannotReachItsVolumeIsResetOnlyWithAQuorum(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	w.strand(2, affinityConflict)
	w.runFor(r, 1, view.UnschedulableTimeout)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "kubectl delete pvc data-demo-2")

	w.strand(3, affinityConflict)
	w.runFor(r, 1, view.UnschedulableTimeout)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "the chain may need its keys")
	if message := w.condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "delete pvc") {
		t.Errorf("the advice loses the chain: %s", message)
	}
}

func TestAClaimThatStaysTerminatingIsReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	claim := w.claimAt(2)
	claim.Finalizers = []string{"example.org/backup"}
	w.must(w.api.Update(t.Context(), claim))
	w.must(w.api.Delete(t.Context(), claim))
	w.clock = w.claimAt(2).DeletionTimestamp.Add(view.TerminationTimeout)
	w.must(w.reconcile(r))
	if message := w.condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "patch pvc") {
		t.Errorf("the advice takes the volume from a running pod: %s", message)
	}

	w.must(w.api.Delete(t.Context(), &w.pods()[2]))
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "kubectl patch pvc data-demo-2")
}
