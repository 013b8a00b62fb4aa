package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

func TestTheStatusShowsEachOwnerAndWhoIsAway(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.others[1].away = true
	w.wantRest(r)
	w.wantHealthy()
	const want = "[{acme 25.00% 1 1} {globex 25.00% 4 4} {initech 25.00% 1 0} {umbrella 25.00% 1 1}]"
	if got := fmt.Sprint(w.network().Status.Owners); got != want {
		t.Errorf("the owners are %s", got)
	}
}

func TestAnOwnerRestartsOnePodAtATimeWhileTheChainCanSpareIt(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	if k := w.maxUnavailable(); k != 1 {
		t.Errorf("%d pods may be evicted at once", k)
	}
	w.others[0].away, w.others[1].away = true, true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 4)
	if k := w.maxUnavailable(); k != 0 || len(w.evicted) > 0 {
		t.Errorf("without a quorum %d pods may be evicted, and %v were", k, w.evicted)
	}
	w.others[0].away, w.others[1].away = false, false
	w.rounds(r, 20)
	if len(w.evicted) != 4 || strings.Contains(w.tags(), "v1") {
		t.Errorf("%v were evicted, and the pods have %s", w.evicted, w.tags())
	}
}

// The other owners have a quorum without any pod of this network.
func TestABrokenTemplateOfOneOwnerIsRolledBack(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.noImage["posnet:typo"] = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.rounds(r, 6)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "last template that worked")
	if image := w.set().Spec.Template.Spec.Containers[0].Image; image != "posnet:v1" {
		t.Errorf("new pods get %s", image)
	}
}

func TestAnOwnerHasLeftTheSetWhenItsStakeIsSynced(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	for range 20 {
		if w.must(w.reconcile(r)); w.condition(v1alpha1.ConditionStakeSynced).Status == metav1.ConditionTrue {
			break
		}
		w.forge(1)
	}
	if got := w.stakes(); got != "- - - -" {
		t.Errorf("the stakes are %s", got)
	}
	w.wantHealthy()
	w.wantRest(r)
}

func TestAnOwnerHasNotLeftWhileStakeOfOthersKeepsItsValidatorInTheSet(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	pod := w.disks[desired.ClaimName(testName, 1)].account.Public()
	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxStake, To: pod, Amount: 500 * onePOS})
	w.forge(1)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.rounds(r, 20)
	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers,
		"validator 1 stays in the set with 500 POS of other accounts; deleting this network takes that stake offline: first ask")
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	w.wantHealthy()
	w.wantRest(r)

	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxAdjust, To: pod, Payload: chain.TargetPayload(0)})
	w.rounds(r, 20)
	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
}

func TestTheOnlyOwnerCannotLeave(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{owner: acme}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, "no other owner")
	if got := w.stakes(); got != "1000 1000 1000 1000" {
		t.Errorf("the stakes are %s", got)
	}
}

func TestAFounderLeavesTheChainToAnotherOwner(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.untilStaked(r, "- - - -")
	w.wantHealthy()
}

func TestAnOwnerThatLosesAllVolumesMovesItsStake(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.sendFrom(w.others[1].disk, chain.Tx{Kind: chain.TxTransfer, To: w.treasuryAddress(), Amount: 4000 * onePOS})
	w.forge(1)
	for ordinal := range int32(4) {
		w.loseVolume(ordinal)
	}
	for range 12 {
		w.rounds(r, 1)
		w.wantHealthy()
	}
	if total := w.network().Status.TotalStake; w.stakes() != "1000 1000 1000 1000" || total != "16000" {
		t.Errorf("the stakes are %s of %s", w.stakes(), total)
	}
}

// founded is a network that began a chain, and whose treasury has staked 1000 POS to a validator of another owner.
func founded(t *testing.T) (*fakeCluster, *Reconciler) {
	t.Helper()
	w := newFakeCluster(t, `{owner: acme}`)
	r := w.operator()
	w.untilReady(r)
	o := w.newDisk()
	w.others = []*otherNode{{disk: o, owner: "globex"}}
	w.others[0].hash = w.ledger.hash
	w.fromTreasury(chain.Tx{Kind: chain.TxTransfer, To: o.account.Public(), Amount: onePOS})
	w.forge(3)
	w.fromTreasury(chain.Tx{Kind: chain.TxStake, To: o.account.Public(), Amount: 1000 * onePOS})
	w.forge(12)
	return w, r
}

func TestAFounderUnstakesOnlyFromItsOwnLostValidators(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	w.others[0].away = true
	w.wantRest(r)
	w.others[0].away = false
	w.loseVolume(2)
	w.rounds(r, 10)
	w.wantHealthy()
	if got := fmt.Sprint(w.network().Status.Owners); got != "[{acme 80.00% 4 4} {globex 20.00% 1 1}]" {
		t.Errorf("the owners are %s", got)
	}
}

func TestAFounderGivesUpTheAuthorityAndTheTreasury(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	w.wantRest(r)
	pod := w.disks[desired.ClaimName(testName, 0)].account.Public()
	if w.balance(pod) == 0 {
		t.Error("a pod cannot pay for a vote")
	}
	now, wanted := w.params(), w.params()
	wanted.Authority, wanted.MinFee = chain.Address{}, 2*now.MinFee
	w.fromTreasury(chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&now, &wanted)})
	w.forge(2)
	w.fromTreasury(chain.Tx{Kind: chain.TxTransfer, To: w.others[0].account.Public(), Amount: w.balance(w.treasuryAddress()) - wanted.MinFee})
	w.sendFrom(w.disks[desired.ClaimName(testName, 1)], chain.Tx{Kind: chain.TxTransfer, To: pod, Amount: 4 * wanted.MinFee})
	w.wantRest(r)
	w.wantHealthy()
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	if !w.ledger.last.Params.Authority.IsZero() || w.balance(w.treasuryAddress()) != 0 {
		t.Error("the treasury has kept its power")
	}
}

func TestAFounderThatLosesAllVolumesIsAdvisedToJoin(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	for ordinal := range int32(4) {
		w.loseVolume(ordinal)
	}
	for range 3 {
		w.clock = time.Unix(1_700_000_000, 0) // the new nodes stay at height 0
		w.rounds(r, 1)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonValidatorLost, "spec.join")
}
