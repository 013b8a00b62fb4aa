package volumes_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestAPodThatCannotReachItsVolumeIsResetOnlyWithAQuorum(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Strand(2, fakecluster.AffinityConflict)
	w.RunFor(r, 1, view.UnschedulableTimeout)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "kubectl delete pvc data-demo-2")

	w.Strand(3, fakecluster.AffinityConflict)
	w.RunFor(r, 1, view.UnschedulableTimeout)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "the chain may need its keys")
	if message := w.Condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "delete pvc") {
		t.Errorf("the advice loses the chain: %s", message)
	}
}

func TestAClaimThatStaysTerminatingIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	claim := w.ClaimAt(2)
	claim.Finalizers = []string{"example.org/backup"}
	w.Must(w.API.Update(t.Context(), claim))
	w.Must(w.API.Delete(t.Context(), claim))
	w.Clock = w.ClaimAt(2).DeletionTimestamp.Add(view.TerminationTimeout)
	w.Must(w.Reconcile(r))
	if message := w.Condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "patch pvc") {
		t.Errorf("the advice takes the volume from a running pod: %s", message)
	}

	w.Must(w.API.Delete(t.Context(), &w.Pods()[2]))
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "kubectl patch pvc data-demo-2")
}
