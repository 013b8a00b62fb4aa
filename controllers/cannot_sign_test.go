package controllers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Its pod stays ready, and the node that the operator asks may still count it as online.
func TestAPodThatCannotSignIsNeitherLostNorASpare(t *testing.T) {
	t.Parallel()
	w := newRecoverable(t, `{validators: {replicas: 4, replaceLostAfter: 10m}}`)
	before := w.network().Status
	if !w.mayEvict("demo-2") {
		t.Fatal("the network has no spare to begin with")
	}

	w.reports[1] = func(n *chainclient.Node) { n.Reason, n.Message = api.ReasonCannotSign, "it abstains" }
	w.run(10, 5*time.Minute)
	after := w.network().Status
	if v := after.Validators[1]; v.Address != before.Validators[1].Address || v.LostAddress != "" || after.TotalStake != before.TotalStake {
		t.Errorf("the validator is %+v, and the stake went from %s to %s", v, before.TotalStake, after.TotalStake)
	}
	if w.mayEvict("demo-2") {
		t.Error("another validator may be evicted, which would halt the chain")
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "validator 1: CannotSign: it abstains")

	delete(w.reports, 1)
	w.untilReady(w.r)
}
