package controllers

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestAnImageThatIsTooOldIsReportedReadAndReplaced(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.tooOld = "posnet:v1"
	r := w.operator()
	w.untilReady(r)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonImageTooOld,
		"the image of validators 0, 1, 2 and 3 is too old, or a proxy removes the header X-Losses")
	if status := w.network().Status; status.ReadyValidators != "4/4" || status.OnlineStake != "4000" {
		t.Errorf("%s validators are ready, with %s POS", status.ReadyValidators, status.OnlineStake)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 20 {
		w.clock = w.clock.Add(15 * time.Second)
		w.rounds(r, 1)
		if c := w.condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
			t.Fatalf("with the images %s, the rollout is stalled: %+v", w.tags(), c)
		}
	}
	if got := w.tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	w.wantHealthy()
}

func TestAnImageThatIsTooOldHidesNoHaltAndIsReplacedDuringIt(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	w.tooOld = "posnet:v1"
	w.restartOperator()
	w.run(4, time.Minute)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNoProgress, "is too old")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.run(20, time.Minute)
	if got := w.tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	if c := w.condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionTrue || strings.Contains(c.Message, "too old") {
		t.Errorf("Degraded is %+v, want only the halt", c)
	}
}

// askedForAge counts the requests of TooOld, and may fail them.
type askedForAge struct {
	*fakeCluster
	requests atomic.Int32
	err      error
}

func (a *askedForAge) TooOld(context.Context, string, string) (bool, error) {
	a.requests.Add(1)
	return true, a.err
}

func TestANodeIsAskedWhetherItIsTooOldUntilItAnswers(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1}}`)
	r, nodes := w.operator(), &askedForAge{fakeCluster: w, err: errDown}
	r.Nodes = nodes
	w.untilReady(r)
	w.wantHealthy()

	nodes.err = nil
	nodes.requests.Store(0)
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonImageTooOld, "validator 0")
	if got := nodes.requests.Load(); got != 1 {
		t.Errorf("the node was asked %d times, want once", got)
	}
}
