package diagnose_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAValidatorThatLostItsVolumeIsNoneAnyMore(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {stakePolicy: Report}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.LoseVolume(2)
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonValidatorLost, "validator 2 lost the volume")
	if got := w.Network().Status.ReadyValidators; got != "3/4" {
		t.Errorf("%s validators are ready", got)
	}
	// One more may not go now, and the budget knows.
	if w.MayEvict("demo-1") {
		t.Error("another validator may be evicted, which would halt the chain")
	}
}

// With the keys of a third of the stake gone nothing becomes final, so the advice to give stake would be of no use.
func TestTooMuchLostStakeIsTheEndOfTheChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.LoseVolume(1)
	w.LoseVolume(2)
	w.Rounds(r, 4)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonChainLost, "validators 1 and 2 lost the volumes with their keys")
}

func TestAChainIsAlsoLostWithValidatorsThatWereAddedLater(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.ScaleTo(6)
	w.UntilStaked(r, "1000 1000 1000 1000 1000 1000")
	address := w.Network().Status.Validators[4].Address
	w.LoseVolume(4)
	w.LoseVolume(5)
	w.Must(w.Reconcile(r)) // while the pods are missing
	r = w.Operator()
	w.Rounds(r, 4)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonChainLost, "validators 4 and 5 lost the volumes with their keys")
	w.Joins[2], w.Says[2] = api.ReasonListening, "not heard since the start: "+address
	w.Must(w.Reconcile(r))
	if got := w.Network().Status.Validators[2].Message; got != "not heard since the start: demo-4 (lost keys)" {
		t.Error(got)
	}
}

func TestAChainIsAlsoLostAfterItWasScaledDown(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.ScaleTo(3)
	w.Rounds(r, 20)
	w.LoseVolume(1)
	w.Rounds(r, 4)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonChainLost, "validator 1 lost")
}

func TestAChainIsNotLostWhilePodsOnlyFailToAnswer(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.ScaleTo(4)
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.LoseVolume(3)
	for _, p := range w.Pods() {
		w.Down[p.Status.PodIP] = true
	}
	w.Rounds(r, 5)
	if got := w.Network().Status; got.Reason == v1alpha1.ReasonChainLost || got.Validators[3].LostAddress == "" {
		t.Errorf("%s: %+v", got.Reason, got.Validators)
	}
}

func TestLostKeysGetNoMoreStake(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 5}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Quota = 4
	w.LoseVolume(4)
	w.Rounds(r, 3)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "2000" })
	w.Rounds(r, 20)
	if got := w.Network().Status.TotalStake; got != "8000" {
		t.Errorf("the total stake is %s, want 4 * 2000", got)
	}
}
