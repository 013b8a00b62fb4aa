package peering_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

func TestTheStatusShowsEachOwnerAndWhoIsAway(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.Others[1].Away = true
	w.WantRest(r)
	w.WantHealthy()
	const want = "[{acme 25.00% 1 1} {globex 25.00% 4 4} {initech 25.00% 1 0} {umbrella 25.00% 1 1}]"
	if got := fmt.Sprint(w.Network().Status.Owners); got != want {
		t.Errorf("the owners are %s", got)
	}
}

func TestAnOwnerRestartsOnePodAtATimeWhileTheChainCanSpareIt(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	if k := w.MaxUnavailable(); k != 1 {
		t.Errorf("%d pods may be evicted at once", k)
	}
	w.Others[0].Away, w.Others[1].Away = true, true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 4)
	if k := w.MaxUnavailable(); k != 0 || len(w.Evicted) > 0 {
		t.Errorf("without a quorum %d pods may be evicted, and %v were", k, w.Evicted)
	}
	w.Others[0].Away, w.Others[1].Away = false, false
	w.Rounds(r, 20)
	if len(w.Evicted) != 4 || strings.Contains(w.Tags(), "v1") {
		t.Errorf("%v were evicted, and the pods have %s", w.Evicted, w.Tags())
	}
}

// The other owners have a quorum without any pod of this network.
func TestABrokenTemplateOfOneOwnerIsRolledBack(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.NoImage["posnet:typo"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "typo" })
	w.Rounds(r, 6)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "last template that worked")
	if image := w.Set().Spec.Template.Spec.Containers[0].Image; image != "posnet:v1" {
		t.Errorf("new pods get %s", image)
	}
}

func TestAnOwnerHasLeftTheSetWhenItsStakeIsSynced(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	for range 20 {
		if w.Must(w.Reconcile(r)); w.Condition(v1alpha1.ConditionStakeSynced).Status == metav1.ConditionTrue {
			break
		}
		w.Forge(1)
	}
	if got := w.Stakes(); got != "- - - -" {
		t.Errorf("the stakes are %s", got)
	}
	w.WantHealthy()
	w.WantRest(r)
}

func TestAnOwnerHasNotLeftWhileStakeOfOthersKeepsItsValidatorInTheSet(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	pod := w.Disks[desired.ClaimName(fakecluster.Name, 1)].AccountKey.Public()
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxStake, To: pod, Amount: 500 * fakecluster.OnePOS})
	w.Forge(1)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.Rounds(r, 20)
	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers,
		"validator 1 stays in the set with 500 POS of other accounts; deleting this network takes that stake offline: first ask")
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	w.WantHealthy()
	w.WantRest(r)

	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxAdjust, To: pod, Payload: chain.TargetPayload(0)})
	w.Rounds(r, 20)
	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionTrue, v1alpha1.ReasonSynced, "")
}

func TestTheOnlyOwnerCannotLeave(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{owner: acme}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, "no other owner")
	if got := w.Stakes(); got != "1000 1000 1000 1000" {
		t.Errorf("the stakes are %s", got)
	}
}

func TestAFounderLeavesTheChainToAnotherOwner(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.UntilStaked(r, "- - - -")
	w.WantHealthy()
}

func TestAnOwnerThatLosesAllVolumesMovesItsStake(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.SendFrom(w.Others[1].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 4000 * fakecluster.OnePOS})
	w.Forge(1)
	for ordinal := range int32(4) {
		w.LoseVolume(ordinal)
	}
	for range 12 {
		w.Rounds(r, 1)
		w.WantHealthy()
	}
	if total := w.Network().Status.TotalStake; w.Stakes() != "1000 1000 1000 1000" || total != "16000" {
		t.Errorf("the stakes are %s of %s", w.Stakes(), total)
	}
}

// founded is a network that began a chain, and whose treasury has staked 1000 POS to a validator of another owner.
func founded(t *testing.T) (*fakecluster.Cluster, *controllers.Reconciler) {
	t.Helper()
	w := fakecluster.New(t, `{owner: acme}`)
	r := w.Operator()
	w.UntilReady(r)
	o := w.NewDisk()
	w.Others = []*fakecluster.OtherNode{{Disk: o, Owner: "globex"}}
	w.Others[0].Hash = w.Ledger.Hash
	w.FromTreasury(chain.Tx{Kind: chain.TxTransfer, To: o.AccountKey.Public(), Amount: fakecluster.OnePOS})
	w.Forge(3)
	w.FromTreasury(chain.Tx{Kind: chain.TxStake, To: o.AccountKey.Public(), Amount: 1000 * fakecluster.OnePOS})
	w.Forge(12)
	return w, r
}

func TestAFounderUnstakesOnlyFromItsOwnLostValidators(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	w.Others[0].Away = true
	w.WantRest(r)
	w.Others[0].Away = false
	w.LoseVolume(2)
	w.Rounds(r, 10)
	w.WantHealthy()
	if got := fmt.Sprint(w.Network().Status.Owners); got != "[{acme 80.00% 4 4} {globex 20.00% 1 1}]" {
		t.Errorf("the owners are %s", got)
	}
}

func TestAFounderGivesUpTheAuthorityAndTheTreasury(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	w.WantRest(r)
	pod := w.Disks[desired.ClaimName(fakecluster.Name, 0)].AccountKey.Public()
	if w.Balance(pod) == 0 {
		t.Error("a pod cannot pay for a vote")
	}
	now, wanted := w.ChainParams(), w.ChainParams()
	wanted.Authority, wanted.MinFee = chain.Address{}, 2*now.MinFee
	w.FromTreasury(chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&now, &wanted)})
	w.Forge(2)
	w.FromTreasury(chain.Tx{Kind: chain.TxTransfer, To: w.Others[0].AccountKey.Public(), Amount: w.Balance(w.TreasuryAddress()) - wanted.MinFee})
	w.SendFrom(w.Disks[desired.ClaimName(fakecluster.Name, 1)], chain.Tx{Kind: chain.TxTransfer, To: pod, Amount: 4 * wanted.MinFee})
	w.WantRest(r)
	w.WantHealthy()
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonStable, "")
	if !w.Ledger.Last.Params.Authority.IsZero() || w.Balance(w.TreasuryAddress()) != 0 {
		t.Error("the treasury has kept its power")
	}
}

func TestAFounderThatLosesAllVolumesIsAdvisedToJoin(t *testing.T) {
	t.Parallel()
	w, r := founded(t)
	for ordinal := range int32(4) {
		w.LoseVolume(ordinal)
	}
	for range 3 {
		w.Clock = time.Unix(1_700_000_000, 0) // the new nodes stay at height 0
		w.Rounds(r, 1)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonValidatorLost, "spec.join")
}
