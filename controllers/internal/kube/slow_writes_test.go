package kube_test

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// slowDown lets each write pass after a second or two, which a webhook with failurePolicy Ignore does after up to 30. It
// returns the number of writes since the last call, apart from those of the status.
func slowDown(w *fakecluster.Cluster) (taken func() int) {
	writes := 0
	w.Admit = func(resource string, _ client.Object) error {
		w.Clock = w.Clock.Add(2 * time.Second)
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
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()
	taken := slowDown(w.Cluster)
	w.DeclareTeam("payments")

	result, err := w.R.Reconcile(t.Context(), fakecluster.Request)
	if err != nil || result.RequeueAfter != 100*time.Millisecond || taken() != 1 {
		t.Fatalf("the first reconcile ends with %+v, %v", result, err)
	}
	if n := w.Network(); n.Status.ObservedGeneration != n.Generation {
		t.Error("the status waits for the other writes")
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonSlowWrites, "one by one")

	desk := &appsv1.Deployment{}
	for turn := 0; desk.Labels["team"] != "payments" || !w.IsWell(); turn++ {
		if turn == 300 {
			t.Fatalf("the change does not end:\n%s", w.Messages())
		}
		w.Round()
		if writes := taken(); writes > 1 {
			t.Fatalf("a reconcile has waited for %d writes", writes)
		}
		w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		w.Get(fakecluster.DeskName, desk)
	}
}

func TestANetworkBeginsAlthoughEachWriteIsSlow(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	taken := slowDown(w)
	for turn := 0; w.Condition(v1alpha1.ConditionReady).Status != metav1.ConditionTrue; turn++ {
		if turn == 100 {
			t.Fatalf("the network does not become Ready: %+v", w.Network().Status.Conditions)
		}
		w.RunFor(r, 1, 0)
		if writes := taken(); writes > 1 {
			t.Fatalf("a reconcile has waited for %d writes", writes)
		}
	}
	w.WantGeneses(1)
}

func TestARevocationDoesNotWaitBehindSlowWrites(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewClientCluster(t, `{api: {requireToken: true, clients: [{name: shop}]}}`)
	token := w.ShopToken()
	slowDown(w.Cluster)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.API.Clients = nil
		n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "payments"}} // a write for each object
	})

	w.RunFor(w.R, 4, 0) // each of its two writes gets every second turn
	if w.IsPublished(token) {
		t.Error("the nodes still accept the token")
	}
}
