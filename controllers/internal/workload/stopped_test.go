package workload_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/observe"
)

// started begins with the first pass after the field is removed.
func started(w *fakecluster.Cluster, r *controllers.Reconciler, pods int) {
	w.T.Helper()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
	w.Must(w.Reconcile(r))
	w.NeverStalled()
	w.Kubernetes()
	if n := len(w.Pods()); n != pods {
		w.T.Fatalf("%d pods start at once, want %d", n, pods)
	}
}

func TestManyStopsInARowAreNotEvictions(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	for range observe.ManyReplacements + 2 {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
		w.Rounds(r, 2)
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
		w.UntilReady(r)
		w.NeverStalled()
	}
}

func TestANetworkIsStoppedOvernightAndContinues(t *testing.T) {
	t.Parallel()
	for name, spec := range map[string]string{"its data is kept": `{}`, "its data is deleted with it": `{storage: {retention: Delete}}`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, spec)
			r := w.Operator()
			w.UntilReady(r)
			w.Must(w.Reconcile(r))
			hash, before, claim := w.OnlyGenesis(), w.Network().Status, &corev1.PersistentVolumeClaim{}
			w.Get(desired.ClaimName(fakecluster.Name, 2), claim)
			w.StoppedValidator(r, func(*v1alpha1.PoSNetwork) {})
			after := &corev1.PersistentVolumeClaim{}
			if w.Get(desired.ClaimName(fakecluster.Name, 2), after); after.ResourceVersion != claim.ResourceVersion {
				t.Errorf("the volume claim changed from %+v to %+v", claim.ObjectMeta, after.ObjectMeta)
			}
			if got := w.Network().Status.Replicas; got != 4 {
				t.Errorf("%d replicas in the status of a stopped network, want 4", got)
			}
			r = w.Operator() // another one, which has seen nothing
			started(w, r, 4)
			w.UntilReady(r)
			now := w.Network().Status
			if w.OnlyGenesis() != hash || now.TotalStake != before.TotalStake || now.OnlineStake != before.OnlineStake {
				t.Errorf("the chain continues with %s of %s POS online, and had %s of %s", now.OnlineStake, now.TotalStake, before.OnlineStake, before.TotalStake)
			}
		})
	}
}

func TestANetworkMayBeginStopped(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.StoppedValidator(r, func(*v1alpha1.PoSNetwork) {})
	started(w, r, 4)
	w.UntilReady(r)
}

func TestValidatorsLeaveOnlyARunningNetwork(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.StoppedValidator(r, func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas = new(int32(2)) })
	started(w, r, 4)
	for range 40 {
		w.Must(w.Reconcile(r))
		w.NeverStalled()
		w.Kubernetes()
		w.Clock = w.Clock.Add(time.Second)
	}
	if got := w.Network().Status; len(w.Pods()) != 2 || got.TotalStake != "2000" || got.OnlineShare != "100%" {
		t.Errorf("%d pods, and %s of %s POS online", len(w.Pods()), got.OnlineShare, got.TotalStake)
	}
}

func TestAStopDuringARolloutStartsAllPodsOnTheNewTemplate(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 4 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	w.StoppedValidator(r, func(*v1alpha1.PoSNetwork) {})
	started(w, r, 4)
	for _, p := range w.Pods() {
		if image := p.Spec.Containers[0].Image; image != "posnet:v2" {
			t.Errorf("%s starts with %s", p.Name, image)
		}
	}
	w.UntilReady(r)
}

func TestAnImageThatFailsAfterAStopIsTakenBack(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.NoImage["posnet:typo"] = true
	w.StoppedValidator(r, func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	started(w, r, 4)
	for range 20 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
		w.Clock = w.Clock.Add(5 * time.Second)
	}
	if c := w.Condition(v1alpha1.ConditionReady); c.Status != metav1.ConditionTrue {
		t.Errorf("Ready is %s for %s: %s", c.Status, c.Reason, c.Message)
	}
}

func TestAPausedNetworkStaysStopped(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Stopped = true, true })
	w.Must(w.Reconcile(r))
	w.Kubernetes()
	if c := w.Condition(v1alpha1.ConditionReady); len(w.Pods()) != 4 || c.Status != metav1.ConditionTrue {
		t.Errorf("%d pods run in a paused network, and Ready is %s for %s", len(w.Pods()), c.Status, c.Reason)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.StoppedValidator(r, func(*v1alpha1.PoSNetwork) {})
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Stopped = true, false })
	w.Must(w.Reconcile(r))
	w.Kubernetes()
	if c := w.Condition(v1alpha1.ConditionAvailable); len(w.Pods()) != 0 || c.Reason != v1alpha1.ReasonStopped {
		t.Errorf("%d pods run, and Available is %s for %s", len(w.Pods()), c.Status, c.Reason)
	}
}
