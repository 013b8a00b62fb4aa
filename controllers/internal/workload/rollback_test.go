package workload_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// blockedRoll is a network whose roll to an image that no registry has yet is blocked and rolled back.
func blockedRoll(t *testing.T, spec string) (*fakecluster.Cluster, *controllers.Reconciler) {
	w := fakecluster.New(t, spec)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	w.NoImage["posnet:late"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "late" })
	w.Rounds(r, 5)
	if !strings.HasSuffix(w.Tags(), " late") {
		t.Fatalf("pods run %s", w.Tags())
	}
	return w, r
}

// Nothing tries a template again by itself that failed. Who knows better takes the memory of it away.
func TestABlockedRollIsTriedAgainOnRequest(t *testing.T) {
	t.Parallel()
	w, r := blockedRoll(t, `{}`)
	set := w.Set()
	metav1.SetMetaDataAnnotation(&set.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "now")
	w.Must(w.API.Update(t.Context(), set))
	w.CountGeneration()
	uids := w.ReadyPods()
	w.Rounds(r, 12)
	for _, uid := range w.ReadyPods() {
		if slices.Contains(uids, uid) {
			t.Errorf("pod %s was not restarted", uid)
		}
	}
	if got := w.Tags(); got != "v1 v1 v1 v1" {
		t.Errorf("pods run %s after a restart while the roll is blocked", got)
	}
	delete(w.NoImage, "posnet:late") // the registry has it now
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "")
	set = w.Set()
	delete(set.Annotations, desired.TemplatesAnnotation)
	w.Must(w.API.Update(t.Context(), set))
	w.Rounds(r, 12)
	if got := w.Tags(); got != "late late late late" {
		t.Errorf("pods run %s after another try was asked for", got)
	}
}

func TestHaltAllowedAfterBlock(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	w.Unplaced[3] = true // its machine is dead
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 20)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.Rounds(r, 60)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s: %+v", got, w.Condition(v1alpha1.ConditionStalled))
	}
}

func TestClusterRestartsDuringABadRoll(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	w.NoImage["posnet:bad"] = true
	for _, p := range w.Pods() {
		w.Down[p.Status.PodIP] = true // all machines restart, for half a minute
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	for range 3 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
		w.Clock = w.Clock.Add(10 * time.Second)
	}
	w.Down = map[string]bool{}
	for range 100 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
		w.Clock = w.Clock.Add(10 * time.Second)
	}
	if got := len(w.ReadyPods()); got < 3 {
		t.Errorf("%d validators are ready, pods run %s: %+v", got, w.Tags(), w.Condition(v1alpha1.ConditionDegraded))
	}
}

// stopped is a cluster in which one validator stopped permanently.
type stopped struct {
	*fakecluster.Cluster
	ordinal uint64
}

func (s stopped) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := s.Cluster.Node(ctx, host)
	if err == nil && n.Ordinal == s.ordinal {
		n.State, n.Reason, n.Message = api.StateStopped, "Equivocation", "it signed twice"
	}
	return n, err
}

// An image that fails in its first minute takes one validator with it, and not all.
func TestAnImageThatCrashesLaterStopsAtOnePod(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "leaky" })
	w.Rounds(r, 2)
	if got := w.Tags(); got != "v1 v1 v1 leaky" {
		t.Fatalf("pods run %s after twenty seconds", got)
	}
	w.Needs[3] = "1Gi"
	w.Rounds(r, 20)
	if got := w.Tags(); got != "v1 v1 v1 leaky" {
		t.Errorf("pods run %s", got)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "OOMKilled")
}

func TestTheTemplateIsNotBlamedForALostMachine(t *testing.T) {
	t.Parallel()
	for name, loseMachine := range map[string]func(*fakecluster.Cluster, *controllers.Reconciler){
		"gone": func(w *fakecluster.Cluster, _ *controllers.Reconciler) { w.Strand(3, fakecluster.AffinityConflict) },
		"cordoned, then down": func(w *fakecluster.Cluster, r *controllers.Reconciler) {
			w.SetMachineReady(3, corev1.ConditionTrue)
			w.Strand(3, fakecluster.AffinityConflict)
			w.RunFor(r, 3, 2*time.Minute)
			w.SetMachineReady(3, corev1.ConditionUnknown)
		},
		"down under the pod": func(w *fakecluster.Cluster, _ *controllers.Reconciler) {
			w.SetMachineReady(3, corev1.ConditionUnknown)
			w.Down[w.Pods()[3].Status.PodIP] = true
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if testing.Short() && name != "gone" {
				t.Skip("one case is enough for the short tests")
			}
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			w.UntilReady(r)
			w.Rounds(r, 1)
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
			w.Rounds(r, 2)
			if got := w.Tags(); got != "v1 v1 v1 v2" {
				t.Fatalf("the rollout begins with %s", got)
			}

			loseMachine(w, r)
			w.RunFor(r, 4, 3*time.Minute)
			w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "#a-machine-that-died")
			if got := w.Tags(); got != "v1 v1 v1 v2" {
				t.Fatalf("without validator 3 the pods have %s", got)
			}

			clear(w.Down)
			w.LoseVolume(3)
			w.RunFor(r, 8, time.Minute)
			w.UntilReady(r)
			if got := w.Tags(); got != "v2 v2 v2 v2" {
				t.Errorf("after the reset the pods have %s", got)
			}
		})
	}
}

func TestARollbackThatIsImpossibleIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	good := &appsv1.ControllerRevision{}
	w.Get(w.Set().Status.UpdateRevision, good)

	w.NoImage["posnet:typo"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.Rounds(r, 1)
	w.Must(w.API.Delete(t.Context(), good))
	w.Rounds(r, 4)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "drain no machine")
}

func TestABadImageStopsAtTheFirstPodAndIsTakenBack(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.NoImage["posnet:bad"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	w.Rounds(r, 6)
	if got := w.Tags(); got != "v1 v1 v1 bad" {
		t.Errorf("pods run %s, want one bad", got)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "validator 3 fails on the new template: ImagePullBackOff")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.Rounds(r, 2) // its last progress is recorded within a minute
	writes := w.Writes
	w.Rounds(r, 3)
	if w.Writes != writes {
		t.Errorf("%d writes while the roll is blocked", w.Writes-writes)
	}
	// A drained pod comes back on what worked.
	drained := &corev1.Pod{}
	w.Get(desired.PodName(fakecluster.Name, 1), drained)
	w.Must(w.API.Delete(t.Context(), drained))
	w.Rounds(r, 3)
	if got := w.Tags(); got != "v1 v1 v1 bad" {
		t.Errorf("pods run %s after a drain", got)
	}
	// The next edit is tried at once, the failed pod first. Flux and kubectl wait would take Stalled for a failure of that edit.
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 2 {
		w.Must(w.Reconcile(r))
		w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
		w.Kubernetes()
	}
	if got := w.Tags(); got != "v1 v1 v1 v2" {
		t.Errorf("pods run %s right after the correction", got)
	}
	w.Rounds(r, 8)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s in the end", got)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestATemplateWhosePodsAreRefusedIsTakenBack(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.Refused = "posnet:bad"
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	w.Rounds(r, 6)
	if got := w.Tags(); got != "v1 v1 v1 v1" {
		t.Errorf("pods run %s after one was refused", got)
	}
	w.OutlastGrace(r)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "no PriorityClass with name nope")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	lost := &corev1.Pod{}
	w.Get(desired.PodName(fakecluster.Name, 1), lost)
	w.Must(w.API.Delete(t.Context(), lost))
	w.Rounds(r, 3)
	if got := w.Tags(); got != "v1 v1 v1 v1" {
		t.Errorf("pods run %s after another was lost", got)
	}
	// The refusal is still among the events when the next template comes.
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 10)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s after the correction", got)
	}
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// The template on which the chain began is the good one before its pods have proven anything.
func TestABadImageRightAfterTheBeginningIsTakenBackToo(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.Busy = true
	r := w.Operator()
	w.UntilReady(r)
	w.NoImage["posnet:bad"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	w.Must(w.Reconcile(r))
	w.Busy = false
	w.Rounds(r, 6)
	if got := w.Set().Spec.Template.Spec.Containers[0].Image; got != "posnet:v1" {
		t.Errorf("the StatefulSet has %s", got)
	}
}

// Right after the operator has written the StatefulSet, it does not know yet whether its template works.
func TestABadImageRightAfterAWriteIsTakenBackToo(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	set := w.Set()
	delete(set.Annotations, desired.TemplatesAnnotation)
	set.Generation++
	w.Must(w.API.Update(t.Context(), set))
	w.NoImage["posnet:bad"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	w.Rounds(r, 6)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "")
	if got := w.Set().Spec.Template.Spec.Containers[0].Image; got != "posnet:v1" {
		t.Errorf("the StatefulSet has %s", got)
	}
}

func TestAFailedPodThatRecoversLetsTheRollContinue(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	w.NoImage["posnet:late"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "late" })
	w.Rounds(r, 5)
	if got := w.Tags(); got != "v1 v1 v1 late" {
		t.Fatalf("pods run %s", got)
	}
	delete(w.NoImage, "posnet:late") // the registry has it now
	w.Rounds(r, 12)
	if got := w.Tags(); got != "late late late late" {
		t.Errorf("pods run %s after the image was pushed", got)
	}
}

func TestARevertedImageIsTheOneBefore(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)
	uids := w.ReadyPods()
	w.NoImage["posnet:typo"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.Rounds(r, 4)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "" })
	w.Rounds(r, 4)
	if got := w.Tags(); got != "v1 v1 v1 v1" {
		t.Errorf("pods run %s after the revert", got)
	}
	kept := 0
	for _, uid := range w.ReadyPods() {
		if slices.Contains(uids, uid) {
			kept++
		}
	}
	if kept != 3 {
		t.Errorf("%d pods were left alone, want the three that never had the typo", kept)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}
