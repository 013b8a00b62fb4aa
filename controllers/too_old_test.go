package controllers

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/archive/progress"
)

// wantTooOld checks the warning. If it is to name pods, the network must not be Degraded.
func (w *fakeCluster) wantTooOld(want bool, pods string) {
	w.t.Helper()
	if got := w.network().Status.Warning; strings.Contains(got, v1alpha1.ReasonImageTooOld) != want {
		w.t.Errorf("the warnings are %q, want ImageTooOld: %t", got, want)
	}
	if pods != "" {
		w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, pods)
	}
}

func (w *fakeCluster) wantNodesToPrune(want bool) {
	w.t.Helper()
	if keep := w.setting(desired.KeepBlocksKey); (keep != "") != want {
		w.t.Errorf("nodes are told to keep %q blocks, want them to prune: %t", keep, want)
	}
}

func TestNoNodePrunesUntilTheLastThatIsTooOldIsReplaced(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {keepBlocks: 1000}}`)
	w.release10 = "posnet:v1"
	r := w.operator()
	w.untilReady(r)
	w.wantTooOld(true, "validators 0, 1, 2 and 3")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 20 {
		if strings.Contains(w.tags(), "v1") {
			w.wantNodesToPrune(false)
		}
		w.clock = w.clock.Add(15 * time.Second)
		w.rounds(r, 1)
	}
	if got := w.tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	w.wantTooOld(false, "")
	w.wantNodesToPrune(true)
}

func TestANodeThatIsTooOldIsToldAtOnceToStopPruningAndItsSilenceChangesNothing(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	w.wantNodesToPrune(true)
	pod := &corev1.Pod{}
	w.get(testName+"-0", pod)
	refresh := pod.Annotations[desired.BackupAnnotation]

	w.release10 = "posnet:v1"
	w.wait(0)
	w.wantNodesToPrune(false)
	if w.get(testName+"-0", pod); pod.Annotations[desired.BackupAnnotation] == refresh {
		t.Error("nothing makes the kubelet pass on the settings")
	}

	w.down[pod.Status.PodIP] = true
	w.restartOperator()
	w.settle()
	w.wantNodesToPrune(false)

	w.release10 = ""
	clear(w.down)
	w.settle()
	w.wantNodesToPrune(true)
}

func TestAnUnknownImageStopsPruningOnlyWhileTheBackupIsNotCurrent(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t) // its only validator waits for allow-halt
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.settle()
	w.wantNodesToPrune(true)

	w.problem, w.change = "access denied", func(s *progress.Status) { s.CompleteAt = time.Time{} }
	w.wait(time.Hour)
	w.wait(time.Hour)
	w.settle()
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonFailing, "")
	w.wantNodesToPrune(false)
	w.wantTooOld(false, "")

	w.problem, w.change = "", nil
	w.settle()
	w.wantNodesToPrune(true)
}

func TestAnImageThatIsTooOldIsReportedReadAndReplaced(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.tooOld = "posnet:v1"
	r := w.operator()
	w.untilReady(r)
	w.wantTooOld(true, "validators 0, 1, 2 and 3")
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
	w.wantTooOld(false, "")
}

func TestAnImageThatIsTooOldHidesNoHaltAndIsReplacedDuringIt(t *testing.T) {
	t.Parallel()
	w, _ := halfOfTheOwnersGone(t)
	w.tooOld = "posnet:v1"
	w.restartOperator()
	w.run(4, time.Minute)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNoProgress, "")
	w.wantTooOld(true, "")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.run(20, time.Minute)
	if got := w.tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	if c := w.condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionTrue {
		t.Errorf("Degraded is %+v, want the halt", c)
	}
	w.wantTooOld(false, "")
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
	w.wantTooOld(true, "validator 0")
	if got := nodes.requests.Load(); got != 1 {
		t.Errorf("the node was asked %d times, want once", got)
	}
}
