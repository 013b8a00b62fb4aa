package controllers

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const affinityConflict = "0/3 nodes are available: 3 node(s) had volume node affinity conflict."

// strand leaves a validator with a local volume, and a new pod that the scheduler refuses.
func (w *fakeCluster) strand(ordinal int32, message string) *corev1.PersistentVolume {
	w.t.Helper()
	volume := w.addLocalVolume(ordinal, corev1.PersistentVolumeReclaimDelete)
	pod := &corev1.Pod{}
	w.get(desired.PodName(testName, ordinal), pod)
	w.must(w.api.Delete(w.t.Context(), pod))
	w.unplaced[ordinal] = true
	w.kubernetes()

	w.get(pod.Name, pod)
	for i := range pod.Status.Conditions {
		pod.Status.Conditions[i].Message = message
	}
	w.must(w.api.Status().Update(w.t.Context(), pod))
	return volume
}

// setMachineReady creates or replaces the Node of an ordinal, whose readiness has just changed.
func (w *fakeCluster) setMachineReady(ordinal int32, ready corev1.ConditionStatus, taints ...corev1.Taint) {
	w.t.Helper()
	name := fmt.Sprint("machine-", ordinal)
	machine := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}}}
	w.must(client.IgnoreNotFound(w.api.Delete(w.t.Context(), machine)))
	machine.Spec.Taints = taints
	machine.Status.Conditions = []corev1.NodeCondition{
		{Type: corev1.NodeReady, Status: ready, LastTransitionTime: metav1.NewTime(w.clock)},
	}
	w.must(w.api.Create(w.t.Context(), machine))
}

// limitToNamespace refuses the operator all access to Nodes and PersistentVolumes.
func (w *fakeCluster) limitToNamespace() {
	w.before = func(call string) error {
		if !strings.Contains(call, "v1.Node") && !strings.Contains(call, "v1.PersistentVolume ") {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("nodes"), "", errors.New(`User "operator" cannot get resource "nodes"`))
	}
}

func (w *fakeCluster) stillHas(c *corev1.PersistentVolumeClaim) bool {
	current := &corev1.PersistentVolumeClaim{}
	return w.get(c.Name, current) && current.UID == c.UID
}

func TestALostValidatorIsReplacedAfterTheDeclaredTimeAndOneInAnHour(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 7, replaceLostAfter: 15m}, params: {staking: {closed: true}}}`)
	r := w.operator()
	w.untilReady(r)
	volume := w.strand(2, affinityConflict)
	w.strand(5, affinityConflict)
	first, second := w.claimAt(2), w.claimAt(5)

	w.runFor(r, 2, 7*time.Minute)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "it replaces the validator at")
	if !w.stillHas(first) {
		t.Fatal("the validator is replaced early")
	}

	w.runFor(r, 1, time.Minute)
	w.must(w.api.Get(t.Context(), client.ObjectKeyFromObject(volume), volume))
	if w.stillHas(first) || !w.stillHas(second) || !volumes.Retained(volume) {
		t.Fatalf("claims left: %t and %t; the volume is retained: %t", w.stillHas(first), w.stillHas(second), volumes.Retained(volume))
	}
	w.runFor(r, 1, time.Second)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "another validator is being")

	r = w.operator() // the limit outlives the operator
	w.runFor(r, 8, 7*time.Minute)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "one validator in an hour")
	w.runFor(r, 1, 7*time.Minute)
	w.untilReady(r)
	if status := w.network().Status; status.OnlineStake != "7000" || status.TotalStake != "7000" {
		t.Errorf("%s of %s POS are online", status.OnlineStake, status.TotalStake)
	}
}

func TestALostValidatorIsReplacedOnlyIfEveryConditionHolds(t *testing.T) {
	t.Parallel()
	const enabled = `{validators: {replaceLostAfter: 15m}}`
	closed := fmt.Sprintf(`{validators: {replaceLostAfter: 15m}, params: {authority: %s, staking: {closed: true}}}`,
		chain.Address(keys.FromSeed(chain.Sum([]byte("authority"))).Public()))
	nothing := func(*fakeCluster) {}
	for name, x := range map[string]struct {
		spec, message string
		prepare       func(*fakeCluster)
		replaced      bool
		says          string
	}{
		"by default":   {spec: `{}`, prepare: nothing},
		"brought keys": {spec: `{validators: {replaceLostAfter: 15m, keysSecretRef: {name: k}}}`, prepare: nothing, says: "keysSecretRef"},
		"report":       {spec: `{validators: {replaceLostAfter: 15m, stakePolicy: Report}}`, prepare: nothing, says: "Enforce"},
		"no quorum":    {spec: enabled, prepare: func(w *fakeCluster) { w.strand(1, affinityConflict) }, says: "no quorum"},
		"halted":       {spec: enabled, prepare: func(w *fakeCluster) { w.stuck = true }, says: "no block"},
		"still online": {spec: enabled, prepare: func(w *fakeCluster) { w.lagging = true }, says: "still online"},
		"keys at risk": {spec: enabled, prepare: func(w *fakeCluster) { w.deleteClaimInUse(0) }, says: "are at risk"},
		"closed":       {spec: closed, prepare: nothing, says: "closed"},
		"poor treasury": {spec: enabled, says: "for a successor", prepare: func(w *fakeCluster) {
			w.fromTreasury(chain.Tx{Kind: chain.TxTransfer, To: w.known[0], Amount: w.treasuryBalance() - 500_000_000})
			w.kubernetes()
		}},
		"cordoned machine": {spec: enabled, prepare: func(w *fakeCluster) { w.setMachineReady(2, corev1.ConditionTrue) }},
		"machine that is down since recently": {spec: enabled, says: "replaces the validator at", prepare: func(w *fakeCluster) {
			w.clock = w.clock.Add(time.Hour)
			w.setMachineReady(2, corev1.ConditionUnknown)
			w.clock = w.clock.Add(-10 * time.Minute)
		}},
		"machine that is down": {spec: enabled, replaced: true, prepare: func(w *fakeCluster) {
			w.setMachineReady(2, corev1.ConditionUnknown)
		}},
		"namespaced": {spec: enabled, message: affinityConflict, prepare: (*fakeCluster).limitToNamespace, replaced: true},
		"namespaced, cordoned": {spec: enabled, prepare: (*fakeCluster).limitToNamespace,
			message: "0/4 nodes are available: 1 node(s) were unschedulable, 3 node(s) had volume node affinity conflict."},
		"genesis of another controller": {spec: enabled, says: "another controller manages", prepare: func(w *fakeCluster) {
			w.editGenesisAnnotations(func(a map[string]string) { a[kube.SealedSecretsAnnotation] = "true" })
		}},
		"namespaced, other cause": {spec: enabled, prepare: (*fakeCluster).limitToNamespace, message: "0/4 nodes are available"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, x.spec)
			r := w.operator()
			w.untilReady(r)
			w.strand(2, x.message)
			claim := w.claimAt(2)
			x.prepare(w)

			w.runFor(r, 2, 8*time.Minute)
			if replaced := !w.stillHas(claim); replaced != x.replaced {
				t.Errorf("replaced: %t, want %t", replaced, x.replaced)
			}
			if message := w.condition(v1alpha1.ConditionDegraded).Message; !strings.Contains(message, x.says) {
				t.Errorf("Degraded does not say %q: %s", x.says, message)
			}
		})
	}
}

func (w *fakeCluster) editGenesisAnnotations(edit func(map[string]string)) {
	w.t.Helper()
	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	edit(genesis.Annotations)
	w.must(w.api.Update(w.t.Context(), genesis))
}

func (w *fakeCluster) treasuryBalance() uint64 {
	w.t.Helper()
	treasury := w.disks[desired.ClaimName(testName, 0)].genesis.Bonds[0].Staker
	account, err := w.Account(w.t.Context(), w.pods()[0].Status.PodIP, "", treasury)
	w.must(err)
	return account.Balance
}

func TestATerminatingPodIsReplacedOnlyWhenItsNodeIsGone(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.operator()
	w.untilReady(r)
	w.addLocalVolume(2, corev1.PersistentVolumeReclaimDelete)
	w.setMachineReady(2, corev1.ConditionUnknown)
	claim, pod := w.claimAt(2), &w.pods()[2]
	w.down[pod.Status.PodIP] = true
	pod.Finalizers = []string{"example.org/kubelet"}
	w.must(w.api.Update(t.Context(), pod))
	w.must(w.api.Delete(t.Context(), pod))
	w.get(pod.Name, pod)

	w.clock = pod.DeletionTimestamp.Add(time.Hour)
	w.must(w.reconcile(r))
	if !w.stillHas(claim) {
		t.Fatal("the validator is replaced while its machine may only be disconnected")
	}

	w.must(w.api.Delete(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "machine-2"}}))
	w.before = func(call string) error {
		if call == "delete "+claim.Name {
			return errDown
		}
		return nil
	}
	if w.reconcile(r) == nil {
		t.Fatal("the operator has not tried to delete the claim")
	}

	w.before = nil
	w.must(w.reconcile(w.operator()))
	if w.stillHas(claim) {
		t.Error("the next operator does not finish the replacement")
	}
}

func TestASuccessorThatLosesItsMachineIsReplacedToo(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.operator()
	w.untilReady(r)
	w.loseVolume(2)
	w.runFor(r, 2, time.Second)
	w.wantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator, "does not vote yet")

	w.strand(2, affinityConflict)
	claim := w.claimAt(2)
	w.runFor(r, 3, 8*time.Minute)
	if w.stillHas(claim) {
		t.Fatalf("the successor is not replaced: %s", w.condition(v1alpha1.ConditionDegraded).Message)
	}
	w.untilStaked(r, "1000 1000 1000 1000")
}
