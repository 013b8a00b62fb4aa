package controllers

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// slowDown lets each write pass after a second or two, which a webhook with failurePolicy Ignore does after up to 30. It
// returns the number of writes since the last call, apart from those of the status.
func (w *fakeCluster) slowDown() (taken func() int) {
	writes := 0
	w.admit = func(resource string, _ client.Object) error {
		w.clock = w.clock.Add(2 * time.Second)
		if !strings.HasPrefix(resource, "posnetworks") {
			writes++
		}
		return nil
	}
	return func() int {
		defer func() { writes = 0 }()
		return writes
	}
}

func TestASlowWebhookHoldsAReconcileForOneWriteAndAllWritesGetTheirTurn(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()
	taken := w.slowDown()
	w.declareTeam("payments")

	result, err := w.r.Reconcile(t.Context(), request)
	if err != nil || result.RequeueAfter != 100*time.Millisecond || taken() != 1 {
		t.Fatalf("the first reconcile ends with %+v, %v", result, err)
	}
	if n := w.network(); n.Status.ObservedGeneration != n.Generation {
		t.Error("the status waits for the other writes")
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonSlowWrites, "one by one")

	desk := &appsv1.Deployment{}
	for turn := 0; desk.Labels["team"] != "payments" || !w.isWell(); turn++ {
		if turn == 300 {
			t.Fatalf("the change does not end:\n%s", w.messages())
		}
		w.round()
		if writes := taken(); writes > 1 {
			t.Fatalf("a reconcile has waited for %d writes", writes)
		}
		w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		w.get(deskName, desk)
	}
}

func TestANetworkBeginsAlthoughEachWriteIsSlow(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	taken := w.slowDown()
	for turn := 0; w.condition(v1alpha1.ConditionReady).Status != metav1.ConditionTrue; turn++ {
		if turn == 100 {
			t.Fatalf("the network does not become Ready: %+v", w.network().Status.Conditions)
		}
		w.runFor(r, 1, 0)
		if writes := taken(); writes > 1 {
			t.Fatalf("a reconcile has waited for %d writes", writes)
		}
	}
	w.wantGeneses(1)
}

func TestARevocationDoesNotWaitBehindSlowWrites(t *testing.T) {
	t.Parallel()
	w := newClientCluster(t, `{api: {requireToken: true, clients: [{name: shop}]}}`)
	token := w.shopToken()
	w.slowDown()
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.API.Clients = nil
		n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "payments"}} // a write for each object
	})

	w.runFor(w.r, 4, 0) // each of its two writes gets every second turn
	if w.isPublished(token) {
		t.Error("the nodes still accept the token")
	}
}
