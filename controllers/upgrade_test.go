package controllers

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// A network of the first release gets a newer image, then moves to version 2 of the protocol, and no pod is replaced meanwhile.
func TestAChainMovesToANewerProtocol(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {stakePolicy: Enforce}}`)
	for ordinal := range int32(4) {
		w.released[ordinal] = true
	}
	w.storeOldGenesis(1)
	r := w.operator()
	w.untilReady(r)
	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2} })
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonUpgradeRefused, "the image of validators 0, 1, 2 and 3 does not support version 2")
	scheduled := func() string {
		live := &corev1.ConfigMap{}
		w.get(desired.LiveName(testName), live)
		return live.Data[desired.UpgradeKey]
	}
	if scheduled() != "" {
		t.Fatalf("nodes are to switch to %q, which they do not support", scheduled())
	}

	for ordinal := range int32(4) {
		w.released[ordinal] = false
	}
	for range 10 {
		if w.rounds(r, 1); scheduled() != "" {
			break
		}
		w.clock = w.clock.Add(15 * time.Second)
	}
	first := scheduled()
	if !strings.HasPrefix(first, "2@") {
		t.Fatalf("the upgrade is %q", first)
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	w.rounds(w.operator(), 2) // another operator keeps the height
	if scheduled() != first || len(w.evicted) != 0 {
		t.Errorf("the upgrade is %q after %q, and %v were evicted", scheduled(), first, w.evicted)
	}
	w.clock = w.clock.Add(10 * time.Minute)
	w.rounds(r, 3)
	if v := w.ledger.last.Params.Version(); v != 2 {
		t.Fatalf("the chain has version %d", v)
	}
	w.rounds(r, 60)
	if got := w.tags(); got != "v3 v3 v3 v3" {
		t.Errorf("after the upgrade pods run %s: %+v", got, w.condition(v1alpha1.ConditionProgressing))
	}
	w.scaleTo(5)
	w.untilStaked(r, "1000 1000 1000 1000 1000")
}
