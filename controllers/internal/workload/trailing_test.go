package workload_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

// Each of the four owners has one validator of 4000 POS.
func TestAnotherOwnersValidatorThatIsBehindIsNoSpare(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{join: {invitation: demo}, validators: {replicas: 1, stake: "4000"}}`)
	r := w.Operator()
	w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
	w.Rounds(r, 3)
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 6000 * fakecluster.OnePOS})
	w.UntilStaked(r, "4000")
	w.UntilReady(r)

	w.Trailing = []chain.Address{w.Others[0].AccountKey.Public()}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 4)
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
	w.WantCondition(fakecluster.Tolerant, metav1.ConditionFalse, v1alpha1.ReasonLargestValidatorCritical, "")
	if w.MayEvict("demo-0") || w.Tags() != "v1" {
		t.Fatalf("%d pods may be evicted, and the pod has %s", w.MaxUnavailable(), w.Tags())
	}

	w.Trailing = nil
	w.Rounds(r, 4)
	if w.Tags() != "v2" {
		t.Errorf("after it has caught up, the pod has %s", w.Tags())
	}
}

func TestAnOwnerKeepsTheStakeThatTheQuorumNeedsWhileAnotherIsBehind(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.Trailing = []chain.Address{w.Others[0].AccountKey.Public()}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.Rounds(r, 6)
	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "finality needs more than 2/3")
}

func TestAHaltNamesTheValidatorsThatAreBehindAndAdvisesNoRecovery(t *testing.T) {
	t.Parallel()
	w, gone := fakecluster.HalfOfTheOwnersGone(t)
	w.Trailing = gone[:1]
	w.Run(3, 10*time.Minute)

	behind := "too far behind to vote: " + gone[0].String() + " (owner acme)"
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonNoQuorum, behind)
	for _, c := range w.Network().Status.Conditions {
		if strings.Contains(c.Message, "recovery") {
			t.Errorf("%s advises a recovery: %s", c.Type, c.Message)
		}
	}
}

// Its own node does not know that it is behind, so its pod stays ready.
func TestAPodThatIsBehindIsNoSpareAndIsReplacedFirst(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Trailing = []chain.Address{w.ValidatorOf(1)}
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForVotes, "too far behind to vote")
	if w.MayEvict("demo-3") {
		t.Error("a drain may evict another pod")
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 6)
	if w.Tags() != "v1 v2 v1 v1" {
		t.Fatalf("while it is behind, the pods have %s", w.Tags())
	}

	w.Trailing = nil
	w.Rounds(r, 20)
	if w.Tags() != "v2 v2 v2 v2" {
		t.Errorf("after it has caught up, the pods have %s", w.Tags())
	}
}

func TestNoPodIsScaledAwayOnAccountOfOneThatIsBehind(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {stakePolicy: Report}}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Trailing = []chain.Address{w.ValidatorOf(1)}
	w.ScaleTo(3)
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonScaleDownRefused, "2000 of 4000 POS online")
}

func TestAValidatorThatIsBehindIsNotReplacedAsLost(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Trailing = []chain.Address{w.ValidatorOf(2)}
	w.Strand(2, fakecluster.AffinityConflict)
	w.SetMachineReady(2, corev1.ConditionUnknown)
	claim := w.ClaimAt(2)

	w.RunFor(r, 2, 8*time.Minute)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPodStuck, "is only behind")
	if !w.StillHas(claim) {
		t.Error("its volume claim is deleted")
	}
}
