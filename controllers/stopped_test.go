package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/observe"
)

// stopped has all pods end, and lets a night pass.
func (w *fakeCluster) stopped(r *Reconciler, change func(*v1alpha1.PoSNetwork)) {
	w.t.Helper()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true; change(n) })
	for range 5 {
		w.must(w.reconcile(r))
		w.neverStalled()
		w.kubernetes()
		w.clock = w.clock.Add(time.Minute)
	}
	if n := len(w.pods()); n > 0 {
		w.t.Fatalf("%d pods run in a stopped network", n)
	}
	for kind, want := range map[string]metav1.ConditionStatus{
		v1alpha1.ConditionReady: metav1.ConditionFalse, v1alpha1.ConditionAvailable: metav1.ConditionFalse, v1alpha1.ConditionReconciling: metav1.ConditionFalse,
	} {
		if c := w.condition(kind); c.Status != want || c.Reason != v1alpha1.ReasonStopped {
			w.t.Errorf("%s is %s for %s: %s", kind, c.Status, c.Reason, c.Message)
		}
	}
	writes := w.writes
	for range 5 {
		w.clock = w.clock.Add(time.Hour)
		w.must(w.reconcile(r))
	}
	if w.writes != writes {
		w.t.Errorf("%d writes while the network is stopped", w.writes-writes)
	}
}

func (w *fakeCluster) neverStalled() {
	w.t.Helper()
	if c := w.condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
		w.t.Fatalf("stalled for %s: %s", c.Reason, c.Message)
	}
}

// started begins with the first pass after the field is removed.
func (w *fakeCluster) started(r *Reconciler, pods int) {
	w.t.Helper()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
	w.must(w.reconcile(r))
	w.neverStalled()
	w.kubernetes()
	if n := len(w.pods()); n != pods {
		w.t.Fatalf("%d pods start at once, want %d", n, pods)
	}
}

func TestManyStopsInARowAreNotEvictions(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	for range observe.ManyReplacements + 2 {
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
		w.rounds(r, 2)
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
		w.untilReady(r)
		w.neverStalled()
	}
}

func TestANetworkIsStoppedOvernightAndContinues(t *testing.T) {
	t.Parallel()
	for name, spec := range map[string]string{"its data is kept": `{}`, "its data is deleted with it": `{storage: {retention: Delete}}`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, spec)
			r := w.operator()
			w.untilReady(r)
			w.must(w.reconcile(r))
			hash, before, claim := w.onlyGenesis(), w.network().Status, &corev1.PersistentVolumeClaim{}
			w.get(desired.ClaimName(testName, 2), claim)
			w.stopped(r, func(*v1alpha1.PoSNetwork) {})
			after := &corev1.PersistentVolumeClaim{}
			if w.get(desired.ClaimName(testName, 2), after); after.ResourceVersion != claim.ResourceVersion {
				t.Errorf("the volume claim changed from %+v to %+v", claim.ObjectMeta, after.ObjectMeta)
			}
			if got := w.network().Status.Replicas; got != 4 {
				t.Errorf("%d replicas in the status of a stopped network, want 4", got)
			}
			r = w.operator() // another one, which has seen nothing
			w.started(r, 4)
			w.untilReady(r)
			now := w.network().Status
			if w.onlyGenesis() != hash || now.TotalStake != before.TotalStake || now.OnlineStake != before.OnlineStake {
				t.Errorf("the chain continues with %s of %s POS online, and had %s of %s", now.OnlineStake, now.TotalStake, before.OnlineStake, before.TotalStake)
			}
		})
	}
}

func TestANetworkMayBeginStopped(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.stopped(r, func(*v1alpha1.PoSNetwork) {})
	w.started(r, 4)
	w.untilReady(r)
}

func TestValidatorsLeaveOnlyARunningNetwork(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.stopped(r, func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas = new(int32(2)) })
	w.started(r, 4)
	for range 40 {
		w.must(w.reconcile(r))
		w.neverStalled()
		w.kubernetes()
		w.clock = w.clock.Add(time.Second)
	}
	if got := w.network().Status; len(w.pods()) != 2 || got.TotalStake != "2000" || got.OnlineShare != "100%" {
		t.Errorf("%d pods, and %s of %s POS online", len(w.pods()), got.OnlineShare, got.TotalStake)
	}
}

func TestAStopDuringARolloutStartsAllPodsOnTheNewTemplate(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 4 {
		w.must(w.reconcile(r))
		w.kubernetes()
	}
	w.stopped(r, func(*v1alpha1.PoSNetwork) {})
	w.started(r, 4)
	for _, p := range w.pods() {
		if image := p.Spec.Containers[0].Image; image != "posnet:v2" {
			t.Errorf("%s starts with %s", p.Name, image)
		}
	}
	w.untilReady(r)
}

func TestAnImageThatFailsAfterAStopIsTakenBack(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.noImage["posnet:typo"] = true
	w.stopped(r, func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.started(r, 4)
	for range 20 {
		w.must(w.reconcile(r))
		w.kubernetes()
		w.clock = w.clock.Add(5 * time.Second)
	}
	if c := w.condition(v1alpha1.ConditionReady); c.Status != metav1.ConditionTrue {
		t.Errorf("Ready is %s for %s: %s", c.Status, c.Reason, c.Message)
	}
}

func TestAPausedNetworkStaysStopped(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Stopped = true, true })
	w.must(w.reconcile(r))
	w.kubernetes()
	if c := w.condition(v1alpha1.ConditionReady); len(w.pods()) != 4 || c.Status != metav1.ConditionTrue {
		t.Errorf("%d pods run in a paused network, and Ready is %s for %s", len(w.pods()), c.Status, c.Reason)
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.stopped(r, func(*v1alpha1.PoSNetwork) {})
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Stopped = true, false })
	w.must(w.reconcile(r))
	w.kubernetes()
	if c := w.condition(v1alpha1.ConditionAvailable); len(w.pods()) != 0 || c.Reason != v1alpha1.ReasonStopped {
		t.Errorf("%d pods run, and Available is %s for %s", len(w.pods()), c.Status, c.Reason)
	}
}
