package controllers

import (
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestRetentionThatIsNotInEffectIsReported(t *testing.T) {
	t.Parallel()
	for refused, want := range map[string]string{
		"data-demo-3":   "would delete PersistentVolumeClaim data-demo-3",
		"demo-genesis":  "would delete ConfigMap demo-genesis",
		"demo-treasury": "not in effect yet",
	} {
		w := newFakeCluster(t, `{storage: {retention: Delete}}`)
		r := w.operator()
		w.untilReady(r)
		w.before = func(call string) error {
			if strings.HasPrefix(call, "patch") && strings.HasSuffix(call, refused) {
				return apierrors.NewForbidden(schema.GroupResource{}, refused, errors.New("a policy forbids it"))
			}
			return nil
		}
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.RetainData })
		w.rounds(r, 2)
		w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, want)
		w.before = nil
		w.rounds(r, 2)
		w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
	}
}

func TestClaimsThatAnOlderOperatorGaveToTheStatefulSetAreNotRetained(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	c := &corev1.PersistentVolumeClaim{}
	w.get("data-demo-0", c)
	c.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: testName, UID: w.set().UID}}
	w.must(w.api.Update(t.Context(), c))
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse, v1alpha1.ReasonStorageDiffers, "data-demo-0")
}

func TestANetworkWithoutAFaucetDoesNotAskForItsSecret(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	w.before = func(call string) error {
		if strings.Contains(call, "demo-faucet") {
			t.Errorf("the operator calls %s", call)
		}
		return nil
	}
	w.must(w.reconcile(r))
}
