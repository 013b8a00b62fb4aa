package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// blockedRoll is a network whose roll to an image that no registry has yet is blocked and rolled back.
func blockedRoll(t *testing.T, spec string) (*fakeCluster, *Reconciler) {
	w := newFakeCluster(t, spec)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	w.noImage["posnet:late"] = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "late" })
	w.rounds(r, 5)
	if !strings.HasSuffix(w.tags(), " late") {
		t.Fatalf("pods run %s", w.tags())
	}
	return w, r
}

// Nothing tries a template again by itself that failed. Who knows better takes the memory of it away.
func TestABlockedRollIsTriedAgainOnRequest(t *testing.T) {
	t.Parallel()
	w, r := blockedRoll(t, `{}`)
	set := w.set()
	metav1.SetMetaDataAnnotation(&set.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "now")
	w.must(w.api.Update(t.Context(), set))
	w.countGeneration()
	uids := w.readyPods()
	w.rounds(r, 12)
	for _, uid := range w.readyPods() {
		if slices.Contains(uids, uid) {
			t.Errorf("pod %s was not restarted", uid)
		}
	}
	if got := w.tags(); got != "v1 v1 v1 v1" {
		t.Errorf("pods run %s after a restart while the roll is blocked", got)
	}
	delete(w.noImage, "posnet:late") // the registry has it now
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "")
	set = w.set()
	delete(set.Annotations, desired.TemplatesAnnotation)
	w.must(w.api.Update(t.Context(), set))
	w.rounds(r, 12)
	if got := w.tags(); got != "late late late late" {
		t.Errorf("pods run %s after another try was asked for", got)
	}
}

func TestHaltAllowedAfterBlock(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	w.unplaced[3] = true // its machine is dead
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 20)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
	})
	w.rounds(r, 60)
	if got := w.tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s: %+v", got, w.condition(v1alpha1.ConditionStalled))
	}
}

func TestClusterRestartsDuringABadRoll(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	w.noImage["posnet:bad"] = true
	for _, p := range w.pods() {
		w.down[p.Status.PodIP] = true // all machines restart, for half a minute
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "bad" })
	for range 3 {
		w.must(w.reconcile(r))
		w.kubernetes()
		w.clock = w.clock.Add(10 * time.Second)
	}
	w.down = map[string]bool{}
	for range 100 {
		w.must(w.reconcile(r))
		w.kubernetes()
		w.clock = w.clock.Add(10 * time.Second)
	}
	if got := len(w.readyPods()); got < 3 {
		t.Errorf("%d validators are ready, pods run %s: %+v", got, w.tags(), w.condition(v1alpha1.ConditionDegraded))
	}
}

func TestARefusedObjectIsNotContested(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	r.Client = interceptor.NewClient(w.api, interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			return apierrors.NewInvalid(schema.GroupKind{Kind: "StatefulSet"}, testName, nil)
		},
	})
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Scheduling.NodeSelector = map[string]string{"not a label": "x"} })
	for range 30 {
		w.must(w.reconcile(r))
		w.clock = w.clock.Add(10 * time.Second)
		if c := w.condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonObjectRefused {
			t.Fatalf("Degraded is %s: %s", c.Reason, c.Message)
		}
	}
}

func TestAStaleCacheIsNotContested(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	before := w.set()
	late := w.operator()
	late.Client = interceptor.NewClient(late.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			if old, ok := o.(*appsv1.StatefulSet); ok {
				before.DeepCopyInto(old)
				return nil
			}
			return c.Get(ctx, key, o, opts...)
		},
	})
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 10 { // a second
		w.must(w.reconcile(late))
		w.clock = w.clock.Add(100 * time.Millisecond)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestRecreatedBeforeTheGarbageIsCollected(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {retention: Delete}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	old := w.network()
	w.must(w.api.Delete(t.Context(), old))
	w.clock = w.clock.Add(time.Second)
	w.must(w.api.Create(t.Context(), &v1alpha1.PoSNetwork{
		ObjectMeta: metav1.ObjectMeta{Name: testName, Namespace: testNamespace, UID: w.uid(), Generation: 1, CreationTimestamp: metav1.NewTime(w.clock)},
		Spec:       old.Spec,
	}))
	w.must(w.reconcile(r)) // faster than the garbage collector
	w.collectGarbage(old)
	for i := range int32(4) {
		w.loseVolume(i)
	}
	w.untilReady(r)
}

func TestAMistakeDoesNotKeepAChainDown(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Scheduling.Affinity = rawExtension(`{"nodeAfinity": {}}`) })
	w.rounds(r, 10)
	w.recreate(``) // or restored from a backup
	for range 20 {
		w.must(w.reconcile(r))
		w.kubernetes()
	}
	if len(w.readyPods()) != 4 {
		t.Errorf("%d validators run: %+v", len(w.readyPods()), w.condition(v1alpha1.ConditionDegraded))
	}
}

// The StatefulSet controller tries again after 5 ms, 10 ms and so on up to 1000 s.
func TestAQuotaIsReportedAllTheTime(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.quota = 2
	r := w.operator()
	w.rounds(r, 3)
	for range 99 {
		w.clock = w.clock.Add(10 * time.Second)
		w.must(w.reconcile(r))
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodsNotCreated, "")
}

// docs/backup.md: "make the volumes from the copies, and the claims data-web-0 and so on"; then the PoSNetwork.
func TestClaimsMadeOfSnapshotsAreKept(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	class := "snapshot.storage.k8s.io"
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Name: desired.ClaimName(testName, 0), Namespace: testNamespace, UID: "restored", CreationTimestamp: metav1.NewTime(w.clock.Add(-time.Minute)),
			Labels: desired.Labels(testName), Annotations: map[string]string{desired.AddressAnnotation: "pos1"},
		},
		Spec:   corev1.PersistentVolumeClaimSpec{DataSource: &corev1.TypedLocalObjectReference{APIGroup: &class, Kind: "VolumeSnapshot", Name: "web-0"}},
		Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}, // until its first pod is scheduled
	}
	w.must(w.api.Create(t.Context(), claim))
	w.must(w.reconcile(w.operator()))
	if !w.get(claim.Name, claim) {
		t.Error("the operator deleted the claim, and the StatefulSet makes an empty one with new keys")
	}
}

// stopped is a cluster in which one validator stopped permanently.
type stopped struct {
	*fakeCluster
	ordinal uint64
}

func (s stopped) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := s.fakeCluster.Node(ctx, host)
	if err == nil && n.Ordinal == s.ordinal {
		n.State, n.Reason, n.Message = api.StateStopped, "Equivocation", "it signed twice"
	}
	return n, err
}

func TestAStoppedValidatorDoesNotEndAllChanges(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 7}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	r.Nodes = stopped{w, 2}
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Image.Tag = "v2"
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true") // does not help either
	})
	w.rounds(r, 60)
	if got := w.tags(); got != "v2 v2 v2 v2 v2 v2 v2" {
		t.Errorf("pods run %s: %s", got, w.condition(v1alpha1.ConditionProgressing).Message)
	}
}

func TestAPodThatWasScaledAwayAndCannotEnd(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 7}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	pod := &corev1.Pod{}
	w.get("demo-6", pod)
	pod.Finalizers = []string{"test/machine-is-dead"} // it stays Terminating
	w.must(w.api.Update(t.Context(), pod))
	w.down[pod.Status.PodIP] = true
	w.edit(func(n *v1alpha1.PoSNetwork) {
		six := int32(6)
		n.Spec.Validators.Replicas, n.Spec.Image.Tag = &six, "v2"
	})
	w.rounds(r, 60)
	if got := w.tags(); !strings.HasPrefix(got, "v2 v2 v2 v2 v2 v2") {
		t.Errorf("pods run %s: %s", got, w.condition(v1alpha1.ConditionProgressing).Message)
	}
}

// silentNodes do not answer the operator, while the kubelet finds them ready.
type silentNodes struct{ *fakeCluster }

func (silentNodes) Node(context.Context, string) (chainclient.Node, error) {
	return chainclient.Node{}, errDown
}

func TestOneUnansweredLookIsNoNews(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	r.Nodes = silentNodes{w}
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

// behind is a cluster in which one node catches up, and reports how far it is.
type behind struct {
	*fakeCluster
	ordinal uint64
	height  *int
}

func (b behind) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := b.fakeCluster.Node(ctx, host)
	if err == nil && n.Ordinal == b.ordinal {
		*b.height += 100
		n.State, n.Message = api.StateCatchingUp, fmt.Sprintf("at height %d of 9000000", *b.height) // as a node reports it
	}
	return n, err
}

// Each write of status is an event that starts the next pass at once.
func TestCatchingUpIsNotWrittenBlockByBlock(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 10)
	r.Nodes = behind{w, 3, new(int)}
	writes := w.writes
	for range 20 {
		w.must(w.reconcile(r))
	}
	if w.writes > writes+2 {
		t.Errorf("%d writes in 20 passes", w.writes-writes)
	}
}

// early are nodes whose clock is behind the operator's.
type early struct{ *fakeCluster }

func (e early) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := e.fakeCluster.Status(ctx, host, token)
	s.BlockTime.Time = s.BlockTime.Add(-45 * time.Second)
	return s, err
}

func TestAClockThatIsAheadHaltsNoChain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	r.Nodes = early{w}
	w.rounds(r, 6) // a block follows the other all the while
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

// An image that fails in its first minute takes one validator with it, and not all.
func TestAnImageThatCrashesLaterStopsAtOnePod(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 2)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "leaky" })
	w.rounds(r, 2)
	if got := w.tags(); got != "v1 v1 v1 leaky" {
		t.Fatalf("pods run %s after twenty seconds", got)
	}
	w.needs[3] = "1Gi"
	w.rounds(r, 20)
	if got := w.tags(); got != "v1 v1 v1 leaky" {
		t.Errorf("pods run %s", got)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "OOMKilled")
}
