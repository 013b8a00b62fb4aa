package controllers

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// bringKeys creates the Secret from which each new volume gets its keys.
func (w *fakeCluster) bringKeys(name string, replicas int32) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: testNamespace}, Data: map[string][]byte{}}
	w.brought = map[int32]disk{}
	for ordinal := range replicas {
		d := w.newDisk()
		w.brought[ordinal] = *d
		for role, key := range map[string]keys.PrivateKey{"account": d.account, "consensus": d.consensus, "vrf": d.vrf, "node": d.peer} {
			secret.Data[fmt.Sprintf("%d.%s.pem", ordinal, role)] = keys.MarshalPrivatePEM(key)
		}
	}
	w.must(w.api.Create(w.t.Context(), secret))
}

// broughtKeys is a cluster with keysSecretRef, in which validator 2 can stop with DoubleIdentity.
type broughtKeys struct {
	*fakeCluster
	r       *Reconciler
	stopped bool
}

func newBroughtKeys(t *testing.T) *broughtKeys {
	t.Helper()
	w := &broughtKeys{fakeCluster: newFakeCluster(t, `{validators: {keysSecretRef: {name: keys}}}`)}
	w.restartOperator()
	w.untilReady(w.r)
	w.runFor(w.r, 1, time.Second)
	return w
}

func (w *broughtKeys) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

func (w *broughtKeys) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.fakeCluster.Node(ctx, host)
	if w.stopped && n.Ordinal == 2 {
		n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity
	}
	return n, err
}

// loseVolume resets the pod, whose successor runs on another machine. If confirmed, the kubelet has ended the old one.
func (w *broughtKeys) loseVolume(confirmed bool) {
	claim, pod := w.claimAt(2), &w.pods()[2]
	kept := w.disks[claim.Name]
	w.must(w.api.Delete(w.t.Context(), claim))
	w.must(w.api.Delete(w.t.Context(), pod))

	pod.Status.Phase = corev1.PodFailed
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.NodeContainer}}
	if confirmed {
		pod.Status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{}
	}
	w.r.PodDeleted(pod)

	w.kubernetes()
	w.disks[claim.Name] = kept
	w.stopped = true
	pod = &w.pods()[2]
	pod.Spec.NodeName = "machine-9"
	w.must(w.api.Update(w.t.Context(), pod))
}

func (w *broughtKeys) permission() string {
	live := &corev1.ConfigMap{}
	w.get(desired.LiveName(testName), live)
	return live.Data[desired.ResumeAboveKey]
}

func TestAValidatorWithBroughtKeysIsResumedAboveTheHeightsThatWereOpen(t *testing.T) {
	t.Parallel()
	w := newBroughtKeys(t)
	w.loseVolume(true)
	height := w.height()
	w.runFor(w.r, 1, 0)
	if got := w.permission(); got != "" {
		t.Errorf("the node gets the permission %q before it is recorded", got)
	}

	w.restartOperator()
	w.runFor(w.r, 2, time.Second)
	if got, want := w.permission(), fmt.Sprint("2 ", height+2); got != want {
		t.Errorf("the permission is %q, want %q", got, want)
	}
	if w.pods()[2].Annotations[desired.ResumeAboveAnnotation] == "" {
		t.Error("the kubelet is not made to refresh the settings")
	}
	if c := w.condition(v1alpha1.ConditionStalled); c.Status != metav1.ConditionFalse {
		t.Errorf("a person is called: %s", c.Message)
	}
	w.wantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonResumingValidator, "validator 2 lost")

	w.must(w.api.Delete(t.Context(), &w.pods()[2]))
	w.kubernetes()
	height = w.height()
	w.runFor(w.r, 2, 0)
	if got, want := w.permission(), fmt.Sprint("2 ", height+2); got != want {
		t.Errorf("after a restart of the node the permission is %q, want %q", got, want)
	}

	w.runFor(w.r, 1, 3*time.Minute)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonNodeStopped, "does not use the permission")

	w.stopped = false
	w.untilReady(w.r)
	w.stopped = true // a real double
	w.runFor(w.r, 3, time.Minute)
	if got := w.permission(); got != "" {
		t.Errorf("a later stop has the permission %q", got)
	}
}

// distantNodes keep pace with the chain, and lack its newest blocks.
type distantNodes struct{ *broughtKeys }

const distantLag = 40

func (d distantNodes) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := d.broughtKeys.Status(ctx, host, token)
	s.SyncTarget = s.Height + distantLag
	return s, err
}

func TestAValidatorIsResumedAboveTheBlocksThatItsNodeLacks(t *testing.T) {
	t.Parallel()
	w := newBroughtKeys(t)
	w.loseVolume(true)
	height := w.height()
	w.r.Nodes = distantNodes{w}
	w.runFor(w.r, 3, 0)
	if got, want := w.permission(), fmt.Sprint("2 ", height+distantLag+2); got != want {
		t.Errorf("the permission is %q, want %q", got, want)
	}
}

func TestAValidatorIsResumedWhileOthersAreBehind(t *testing.T) {
	t.Parallel()
	w := newBroughtKeys(t)
	w.loseVolume(true)
	w.trailing = append(w.trailing, w.validatorOf(0), w.validatorOf(1))
	w.runFor(w.r, 3, 0)
	if w.permission() == "" {
		t.Error("it gets no permission, although its node hears a quorum")
	}
}

func TestAValidatorIsResumedOnlyIfItsPreviousProcessHasEnded(t *testing.T) {
	t.Parallel()
	byForce := func(ready corev1.ConditionStatus, taints ...corev1.Taint) func(*broughtKeys) {
		return func(w *broughtKeys) {
			w.setMachineReady(2, ready, taints...)
			w.loseVolume(false)
		}
	}
	for name, x := range map[string]struct {
		happens func(*broughtKeys)
		resumed bool
		says    string
	}{
		"its machine is ready":          {happens: byForce(corev1.ConditionTrue), resumed: true},
		"its machine is out of service": {happens: byForce(corev1.ConditionUnknown, corev1.Taint{Key: corev1.TaintNodeOutOfService}), resumed: true},
		"its machine is disconnected":   {happens: byForce(corev1.ConditionUnknown), says: "may still run on machine machine-2"},
		"its machine cannot be read": {says: "may still run", happens: func(w *broughtKeys) {
			w.limitToNamespace()
			w.loseVolume(false)
		}},
		"it had stopped on its old volume": {says: "validator 2 stopped", happens: func(w *broughtKeys) {
			w.stopped = true
			w.runFor(w.r, 1, time.Second)
			w.loseVolume(true)
		}},
		"the record is of another PoSNetwork": {says: "validator 2 stopped", happens: func(w *broughtKeys) {
			w.loseVolume(true)
			genesis := &corev1.ConfigMap{}
			w.get(desired.GenesisName(testName), genesis)
			records := genesis.Annotations[desired.SignersAnnotation]
			genesis.Annotations[desired.SignersAnnotation] = strings.Replace(records, string(w.network().UID), "original", 1)
			w.must(w.api.Update(w.t.Context(), genesis))
		}},
		"its node hears no quorum": {happens: func(w *broughtKeys) {
			w.loseVolume(true)
			for _, pod := range w.pods()[:2] {
				w.down[pod.Status.PodIP] = true
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newBroughtKeys(t)
			x.happens(w)
			w.runFor(w.r, 2, time.Minute)
			if got := w.permission(); got != "" {
				t.Fatalf("the permission %q comes while the old pod may be ending", got)
			}

			w.runFor(w.r, 2, time.Minute)
			if got := w.permission(); (got != "") != x.resumed {
				t.Errorf("the permission is %q, want one: %t", got, x.resumed)
			}
			if message := w.condition(v1alpha1.ConditionDegraded).Message; !strings.Contains(message, x.says) {
				t.Errorf("Degraded does not say %q: %s", x.says, message)
			}
		})
	}
}

func TestAPodThatMovesDuringAPauseIsTheOneThatMustHaveEnded(t *testing.T) {
	t.Parallel()
	w := newBroughtKeys(t)
	w.setMachineReady(2, corev1.ConditionTrue)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.must(w.api.Delete(t.Context(), &w.pods()[2]))
	w.kubernetes()
	moved := &w.pods()[2]
	moved.Spec.NodeName = "machine-7"
	w.must(w.api.Update(t.Context(), moved))
	w.runFor(w.r, 2, time.Second)

	w.setMachineReady(7, corev1.ConditionUnknown)
	w.loseVolume(false)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.runFor(w.r, 3, 2*time.Minute)
	if got := w.permission(); got != "" {
		t.Errorf("the permission %q rests on the end of an earlier pod", got)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeStopped, "may still run on machine machine-7")
}
