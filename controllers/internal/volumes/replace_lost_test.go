package volumes_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/volumes"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func TestALostValidatorIsReplacedAfterTheDeclaredTimeAndOneInAnHour(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7, replaceLostAfter: 15m}, params: {staking: {closed: true}}}`)
	r := w.Operator()
	w.UntilReady(r)
	volume := w.Strand(2, fakecluster.AffinityConflict)
	w.Strand(5, fakecluster.AffinityConflict)
	first, second := w.ClaimAt(2), w.ClaimAt(5)

	w.RunFor(r, 2, 7*time.Minute)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "it replaces the validator at")
	if !w.StillHas(first) {
		t.Fatal("the validator is replaced early")
	}

	w.RunFor(r, 1, time.Minute)
	w.Must(w.API.Get(t.Context(), client.ObjectKeyFromObject(volume), volume))
	if w.StillHas(first) || !w.StillHas(second) || !volumes.Retained(volume) {
		t.Fatalf("claims left: %t and %t; the volume is retained: %t", w.StillHas(first), w.StillHas(second), volumes.Retained(volume))
	}
	w.RunFor(r, 1, time.Second)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "another validator is being")

	r = w.Operator() // the limit outlives the operator
	w.RunFor(r, 8, 7*time.Minute)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "one validator in an hour")
	w.RunFor(r, 1, 7*time.Minute)
	w.UntilReady(r)
	if status := w.Network().Status; status.OnlineStake != "7000" || status.TotalStake != "7000" {
		t.Errorf("%s of %s POS are online", status.OnlineStake, status.TotalStake)
	}
}

func TestALostValidatorIsReplacedOnlyIfEveryConditionHolds(t *testing.T) {
	t.Parallel()
	const enabled = `{validators: {replaceLostAfter: 15m}}`
	closed := fmt.Sprintf(`{validators: {replaceLostAfter: 15m}, params: {authority: %s, staking: {closed: true}}}`,
		chain.Address(keys.FromSeed(chain.Sum([]byte("authority"))).Public()))
	nothing := func(*fakecluster.Cluster) {}
	for name, x := range map[string]struct {
		spec, message string
		prepare       func(*fakecluster.Cluster)
		replaced      bool
		says          string
	}{
		"by default":   {spec: `{}`, prepare: nothing},
		"brought keys": {spec: `{validators: {replaceLostAfter: 15m, keysSecretRef: {name: k}}}`, prepare: nothing, says: "keysSecretRef"},
		"report":       {spec: `{validators: {replaceLostAfter: 15m, stakePolicy: Report}}`, prepare: nothing, says: "Enforce"},
		"no quorum":    {spec: enabled, prepare: func(w *fakecluster.Cluster) { w.Strand(1, fakecluster.AffinityConflict) }, says: "no quorum"},
		"halted":       {spec: enabled, prepare: func(w *fakecluster.Cluster) { w.Stuck = true }, says: "no block"},
		"still online": {spec: enabled, prepare: func(w *fakecluster.Cluster) { w.Lagging = true }, says: "still online"},
		"keys at risk": {spec: enabled, prepare: func(w *fakecluster.Cluster) { w.DeleteClaimInUse(0) }, says: "are at risk"},
		"closed":       {spec: closed, prepare: nothing, says: "closed"},
		"poor treasury": {spec: enabled, says: "for a successor", prepare: func(w *fakecluster.Cluster) {
			w.FromTreasury(chain.Tx{Kind: chain.TxTransfer, To: w.Known[0], Amount: w.TreasuryBalance() - 500_000_000})
			w.Kubernetes()
		}},
		"cordoned machine": {spec: enabled, prepare: func(w *fakecluster.Cluster) { w.SetMachineReady(2, corev1.ConditionTrue) }},
		"machine that is down since recently": {spec: enabled, says: "replaces the validator at", prepare: func(w *fakecluster.Cluster) {
			w.Clock = w.Clock.Add(time.Hour)
			w.SetMachineReady(2, corev1.ConditionUnknown)
			w.Clock = w.Clock.Add(-10 * time.Minute)
		}},
		"machine that is down": {spec: enabled, replaced: true, prepare: func(w *fakecluster.Cluster) {
			w.SetMachineReady(2, corev1.ConditionUnknown)
		}},
		"namespaced": {spec: enabled, message: fakecluster.AffinityConflict, prepare: (*fakecluster.Cluster).LimitToNamespace,
			replaced: true},
		"namespaced, cordoned": {spec: enabled, prepare: (*fakecluster.Cluster).LimitToNamespace,
			message: "0/4 nodes are available: 1 node(s) were unschedulable, 3 node(s) had volume node affinity conflict."},
		"genesis of another controller": {spec: enabled, says: "another controller manages", prepare: func(w *fakecluster.Cluster) {
			w.EditGenesisAnnotations(func(a map[string]string) { a[kube.SealedSecretsAnnotation] = "true" })
		}},
		"namespaced, other cause": {spec: enabled, prepare: (*fakecluster.Cluster).LimitToNamespace, message: "0/4 nodes are available"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, x.spec)
			r := w.Operator()
			w.UntilReady(r)
			w.Strand(2, x.message)
			claim := w.ClaimAt(2)
			x.prepare(w)

			w.RunFor(r, 2, 8*time.Minute)
			if replaced := !w.StillHas(claim); replaced != x.replaced {
				t.Errorf("replaced: %t, want %t", replaced, x.replaced)
			}
			if message := w.Condition(v1alpha1.ConditionDegraded).Message; !strings.Contains(message, x.says) {
				t.Errorf("Degraded does not say %q: %s", x.says, message)
			}
		})
	}
}

func TestATerminatingPodIsReplacedOnlyWhenItsNodeIsGone(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.AddLocalVolume(2, corev1.PersistentVolumeReclaimDelete)
	w.SetMachineReady(2, corev1.ConditionUnknown)
	claim, pod := w.ClaimAt(2), &w.Pods()[2]
	w.Down[pod.Status.PodIP] = true
	pod.Finalizers = []string{"example.org/kubelet"}
	w.Must(w.API.Update(t.Context(), pod))
	w.Must(w.API.Delete(t.Context(), pod))
	w.Get(pod.Name, pod)

	w.Clock = pod.DeletionTimestamp.Add(time.Hour)
	w.Must(w.Reconcile(r))
	if !w.StillHas(claim) {
		t.Fatal("the validator is replaced while its machine may only be disconnected")
	}

	w.Must(w.API.Delete(t.Context(), &corev1.Node{Name: "machine-2"}))
	w.Before = func(call string) error {
		if call == "delete "+claim.Name {
			return fakecluster.ErrDown
		}
		return nil
	}
	if w.Reconcile(r) == nil {
		t.Fatal("the operator has not tried to delete the claim")
	}

	w.Before = nil
	w.Must(w.Reconcile(w.Operator()))
	if w.StillHas(claim) {
		t.Error("the next operator does not finish the replacement")
	}
}

func TestASuccessorThatLosesItsMachineIsReplacedToo(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.LoseVolume(2)
	w.RunFor(r, 2, time.Second)
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonReplacingValidator, "does not vote yet")

	w.Strand(2, fakecluster.AffinityConflict)
	claim := w.ClaimAt(2)
	w.RunFor(r, 3, 8*time.Minute)
	if w.StillHas(claim) {
		t.Fatalf("the successor is not replaced: %s", w.Condition(v1alpha1.ConditionDegraded).Message)
	}
	w.UntilStaked(r, "1000 1000 1000 1000")
}
