package controllers

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// Each of the four owners has one validator of 4000 POS.
func TestAnotherOwnersValidatorThatIsBehindIsNoSpare(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{join: {invitation: demo}, validators: {replicas: 1, stake: "4000"}}`)
	r := w.operator()
	w.invite(w.chainOfOthers(), blockAt(100), seed)
	w.rounds(r, 3)
	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxTransfer, To: w.treasuryAddress(), Amount: 6000 * onePOS})
	w.untilStaked(r, "4000")
	w.untilReady(r)

	w.trailing = []chain.Address{w.others[0].account.Public()}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 4)
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
	w.wantCondition(tolerant, metav1.ConditionFalse, v1alpha1.ReasonLargestValidatorCritical, "")
	if w.mayEvict("demo-0") || w.tags() != "v1" {
		t.Fatalf("%d pods may be evicted, and the pod has %s", w.maxUnavailable(), w.tags())
	}

	w.trailing = nil
	w.rounds(r, 4)
	if w.tags() != "v2" {
		t.Errorf("after it has caught up, the pod has %s", w.tags())
	}
}

func TestAnOwnerKeepsTheStakeThatTheQuorumNeedsWhileAnotherIsBehind(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.trailing = []chain.Address{w.others[0].account.Public()}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.rounds(r, 6)
	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "finality needs more than 2/3")
}

func TestAHaltNamesTheValidatorsThatAreBehindAndAdvisesNoRecovery(t *testing.T) {
	t.Parallel()
	w, gone := halfOfTheOwnersGone(t)
	w.trailing = gone[:1]
	w.run(3, 10*time.Minute)

	behind := "too far behind to vote: " + gone[0].String() + " (owner acme)"
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonNoQuorum, behind)
	for _, c := range w.network().Status.Conditions {
		if strings.Contains(c.Message, "recovery") {
			t.Errorf("%s advises a recovery: %s", c.Type, c.Message)
		}
	}
}

// Its own node does not know that it is behind, so its pod stays ready.
func TestAPodThatIsBehindIsNoSpareAndIsReplacedFirst(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	w.trailing = []chain.Address{w.validatorOf(1)}
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForVotes, "too far behind to vote")
	if w.mayEvict("demo-3") {
		t.Error("a drain may evict another pod")
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 6)
	if w.tags() != "v1 v2 v1 v1" {
		t.Fatalf("while it is behind, the pods have %s", w.tags())
	}

	w.trailing = nil
	w.rounds(r, 20)
	if w.tags() != "v2 v2 v2 v2" {
		t.Errorf("after it has caught up, the pods have %s", w.tags())
	}
}

func TestNoPodIsScaledAwayOnAccountOfOneThatIsBehind(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {stakePolicy: Report}}`)
	r := w.operator()
	w.untilReady(r)

	w.trailing = []chain.Address{w.validatorOf(1)}
	w.scaleTo(3)
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonScaleDownRefused, "2000 of 4000 POS online")
}

func TestAValidatorThatIsBehindIsNotReplacedAsLost(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.operator()
	w.untilReady(r)
	w.trailing = []chain.Address{w.validatorOf(2)}
	w.strand(2, affinityConflict)
	w.setMachineReady(2, corev1.ConditionUnknown)
	claim := w.claimAt(2)

	w.runFor(r, 2, 8*time.Minute)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "is only behind")
	if !w.stillHas(claim) {
		t.Error("its volume claim is deleted")
	}
}
