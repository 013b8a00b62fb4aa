package observe_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/archive/progress"
)

// wantTooOld checks the warning. If it is to name pods, the network must not be Degraded.
func wantTooOld(w *fakecluster.Cluster, want bool, pods string) {
	w.T.Helper()
	if got := w.Network().Status.Warning; strings.Contains(got, v1alpha1.ReasonImageTooOld) != want {
		w.T.Errorf("the warnings are %q, want ImageTooOld: %t", got, want)
	}
	if pods != "" {
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, pods)
	}
}

func wantNodesToPrune(w *fakecluster.Cluster, want bool) {
	w.T.Helper()
	if keep := w.Setting(desired.KeepBlocksKey); (keep != "") != want {
		w.T.Errorf("nodes are told to keep %q blocks, want them to prune: %t", keep, want)
	}
}

func TestNoNodePrunesUntilTheLastThatIsTooOldIsReplaced(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {keepBlocks: 1000}}`)
	w.Release10 = "posnet:v1"
	r := w.Operator()
	w.UntilReady(r)
	wantTooOld(w, true, "validators 0, 1, 2 and 3")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 20 {
		if strings.Contains(w.Tags(), "v1") {
			wantNodesToPrune(w, false)
		}
		w.Clock = w.Clock.Add(15 * time.Second)
		w.Rounds(r, 1)
	}
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	wantTooOld(w, false, "")
	wantNodesToPrune(w, true)
}

func TestANodeThatIsTooOldIsToldAtOnceToStopPruningAndItsSilenceChangesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	wantNodesToPrune(w.Cluster, true)
	pod := &corev1.Pod{}
	w.Get(fakecluster.Name+"-0", pod)
	refresh := pod.Annotations[desired.BackupAnnotation]

	w.Release10 = "posnet:v1"
	w.Wait(0)
	wantNodesToPrune(w.Cluster, false)
	if w.Get(fakecluster.Name+"-0", pod); pod.Annotations[desired.BackupAnnotation] == refresh {
		t.Error("nothing makes the kubelet pass on the settings")
	}

	w.Down[pod.Status.PodIP] = true
	w.RestartOperator()
	w.Settle()
	wantNodesToPrune(w.Cluster, false)

	w.Release10 = ""
	clear(w.Down)
	w.Settle()
	wantNodesToPrune(w.Cluster, true)
}

func TestAnUnknownImageStopsPruningOnlyWhileTheBackupIsNotCurrent(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t) // its only validator waits for allow-halt
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Settle()
	wantNodesToPrune(w.Cluster, true)

	w.Problem, w.Change = "access denied", func(s *progress.Status) { s.CompleteAt = time.Time{} }
	w.Wait(time.Hour)
	w.Wait(time.Hour)
	w.Settle()
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonFailing, "")
	wantNodesToPrune(w.Cluster, false)
	wantTooOld(w.Cluster, false, "")

	w.Problem, w.Change = "", nil
	w.Settle()
	wantNodesToPrune(w.Cluster, true)
}

func TestAnImageThatIsTooOldIsReportedReadAndReplaced(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.TooOldImage = "posnet:v1"
	r := w.Operator()
	w.UntilReady(r)
	wantTooOld(w, true, "validators 0, 1, 2 and 3")
	if status := w.Network().Status; status.ReadyValidators != "4/4" || status.OnlineStake != "4000" {
		t.Errorf("%s validators are ready, with %s POS", status.ReadyValidators, status.OnlineStake)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 20 {
		w.Clock = w.Clock.Add(15 * time.Second)
		w.Rounds(r, 1)
		if c := w.Condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
			t.Fatalf("with the images %s, the rollout is stalled: %+v", w.Tags(), c)
		}
	}
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	w.WantHealthy()
	wantTooOld(w, false, "")
}

func TestAnImageThatIsTooOldHidesNoHaltAndIsReplacedDuringIt(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.HalfOfTheOwnersGone(t)
	w.TooOldImage = "posnet:v1"
	w.RestartOperator()
	w.Run(4, time.Minute)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNoProgress, "")
	wantTooOld(w.Cluster, true, "")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Run(20, time.Minute)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", got)
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionTrue {
		t.Errorf("Degraded is %+v, want the halt", c)
	}
	wantTooOld(w.Cluster, false, "")
}

// askedForAge counts the requests of TooOld, and may fail them.
type askedForAge struct {
	*fakecluster.Cluster
	requests atomic.Int32
	err      error
}

func (a *askedForAge) TooOld(context.Context, string, string) (bool, error) {
	a.requests.Add(1)
	return true, a.err
}

func TestANodeIsAskedWhetherItIsTooOldUntilItAnswers(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}}`)
	r, nodes := w.Operator(), &askedForAge{Cluster: w, err: fakecluster.ErrDown}
	r.Nodes = nodes
	w.UntilReady(r)
	w.WantHealthy()

	nodes.err = nil
	nodes.requests.Store(0)
	w.Rounds(r, 3)
	wantTooOld(w, true, "validator 0")
	if got := nodes.requests.Load(); got != 1 {
		t.Errorf("the node was asked %d times, want once", got)
	}
}
