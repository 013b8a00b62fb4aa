package upgrade_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// A network of the first release gets a newer image, then moves to version 2 of the protocol, and no pod is replaced meanwhile.
func TestAChainMovesToANewerProtocol(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {stakePolicy: Enforce}}`)
	for ordinal := range int32(4) {
		w.Released[ordinal] = true
	}
	w.StoreOldGenesis(1)
	r := w.Operator()
	w.UntilReady(r)
	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2} })
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonUpgradeRefused, "the image of validators 0, 1, 2 and 3 does not support version 2")
	scheduled := func() string {
		live := &corev1.ConfigMap{}
		w.Get(desired.LiveName(fakecluster.Name), live)
		return live.Data[desired.UpgradeKey]
	}
	if scheduled() != "" {
		t.Fatalf("nodes are to switch to %q, which they do not support", scheduled())
	}

	for ordinal := range int32(4) {
		w.Released[ordinal] = false
	}
	for range 10 {
		if w.Rounds(r, 1); scheduled() != "" {
			break
		}
		w.Clock = w.Clock.Add(15 * time.Second)
	}
	first := scheduled()
	if !strings.HasPrefix(first, "2@") {
		t.Fatalf("the upgrade is %q", first)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	w.Rounds(w.Operator(), 2) // another operator keeps the height
	if scheduled() != first || len(w.Evicted) != 0 {
		t.Errorf("the upgrade is %q after %q, and %v were evicted", scheduled(), first, w.Evicted)
	}
	w.Clock = w.Clock.Add(10 * time.Minute)
	w.Rounds(r, 3)
	if v := w.Ledger.Last.Params.Version(); v != 2 {
		t.Fatalf("the chain has version %d", v)
	}
	w.Rounds(r, 60)
	if got := w.Tags(); got != "v3 v3 v3 v3" {
		t.Errorf("after the upgrade pods run %s: %+v", got, w.Condition(v1alpha1.ConditionProgressing))
	}
	w.ScaleTo(5)
	w.UntilStaked(r, "1000 1000 1000 1000 1000")
}

func TestAnAgreedHeightStaysWhenAPodIsAway(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OfTheFirstRelease(t, `{}`)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2, Height: 100000} })
	w.Rounds(r, 2)
	if w.ScheduledUpgrade() != "2@100000" {
		t.Fatalf("scheduled is %q: %+v", w.ScheduledUpgrade(), w.Network().Status.Conditions)
	}
	w.Unplaced[3] = true
	w.Rounds(r, 2)
	if w.ScheduledUpgrade() != "2@100000" {
		t.Errorf("with web-3 away the three others are scheduled for %q: %s", w.ScheduledUpgrade(), w.Condition(v1alpha1.ConditionDegraded).Message)
	}
}

func TestAnAgreedHeightStaysWithANewImage(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OfTheFirstRelease(t, `{}`)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2, Height: 100000} })
	w.Rounds(r, 2)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	w.Rounds(r, 4)
	if w.ScheduledUpgrade() != "2@100000" || len(w.Evicted) > 0 {
		t.Errorf("scheduled is %q, evicted %v", w.ScheduledUpgrade(), w.Evicted)
	}
}

func TestANewImageAndAnUpgradeMayComeTogether(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OfTheFirstRelease(t, `{}`)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Image.Tag, n.Spec.Upgrade = "v3", &v1alpha1.UpgradeSpec{Version: 2}
	})
	w.Rounds(r, 3)
	if c := w.Condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
		t.Errorf("Reconciling %s, Stalled %s: %s", w.Condition(v1alpha1.ConditionReconciling).Status, c.Reason, c.Message)
	}
}
