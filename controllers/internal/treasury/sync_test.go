package treasury_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

func TestAnEmptyTreasuryCanTakeStakeBack(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 5}, treasury: {balance: "1"}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		four := int32(4)
		n.Spec.Validators.Replicas, n.Spec.Validators.Stake = &four, "1200"
	})
	w.Rounds(r, 20)
	if got := *w.Set().Spec.Replicas; got != 4 {
		t.Errorf("%d pods, want 4: %+v %+v", got, w.Condition(v1alpha1.ConditionProgressing), w.Condition(v1alpha1.ConditionDegraded))
	}
}

func TestAStakeBelowTheLeastOneChangesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0.9" })
	w.Rounds(r, 15)
	if got := w.Ledger.Last.Next.Len(); got != 4 {
		t.Errorf("%d validators are left, stakes %s: %+v", got, w.Stakes(), w.Network().Status.Conditions)
	}
}

func TestAnAnswerOfAnotherPodChangesNoStake(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	b := &fakecluster.AlteredNodes{Cluster: w, NodeAnswer: func(_ string, n *chainclient.Node) {
		if n.Ordinal == 2 {
			n.Ordinal, n.Address = 3, w.Disks[desired.ClaimName(fakecluster.Name, 3)].AccountKey.Public()
		}
	}}
	r.Nodes = b
	w.Must(w.Reconcile(r))
	b.NodeAnswer = nil
	w.Forge(10)
	if got := w.Stakes(); got != "1000 1000 1000 1000" {
		t.Errorf("one wrong answer: the stakes are %s", got)
	}
}

func TestAFullPoolStopsNothingElse(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	w.Before = func(call string) error {
		if call == "submit" {
			return chain.Refuse(chain.RefusedPoolFull, "too many transactions are waiting")
		}
		return nil
	}
	w.ScaleTo(5)
	for range 4 {
		_ = w.Reconcile(r)
		w.Kubernetes()
		w.Clock = w.Clock.Add(10 * time.Second)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	var err error
	for range 20 {
		err = w.Reconcile(r)
		w.Kubernetes()
		w.Clock = w.Clock.Add(10 * time.Second)
	}
	if n := w.Network(); n.Status.ObservedGeneration != n.Generation || len(w.Evicted) == 0 {
		t.Errorf("observedGeneration %d of %d, pods run %s: %v", n.Status.ObservedGeneration, n.Generation, w.Tags(), err)
	}
}

func TestPodsAddedLaterBecomeValidators(t *testing.T) {
	t.Parallel()
	t.Run("alone", func(t *testing.T) { t.Parallel(); growAndShrink(t, false) })
	t.Run("among thousands of others", func(t *testing.T) { t.Parallel(); growAndShrink(t, true) })
}

func growAndShrink(t *testing.T, crowd bool) {
	w := fakecluster.New(t, `{}`)
	w.Crowd = crowd
	r := w.Operator()
	w.UntilReady(r)
	w.ScaleTo(7)
	w.UntilStaked(r, "1000 1000 1000 1000 1000 1000 1000")
	w.UntilReady(r)
	writes := w.Writes
	w.Rounds(r, 3)
	if w.Writes != writes {
		t.Errorf("%d writes at rest", w.Writes-writes)
	}

	// Back again they leave the set before their pods go.
	w.ScaleTo(4)
	for range 20 {
		w.Rounds(r, 1)
		if pods := int(*w.Set().Spec.Replicas); pods < 7 && w.Ledger.Last.Next.Len() > pods {
			t.Fatalf("%d pods are asked for while %d validators are in the set", pods, w.Ledger.Last.Next.Len())
		}
	}
	if got := *w.Set().Spec.Replicas; got != 4 || w.Ledger.Last.Next.Len() != 4 {
		t.Errorf("%d pods and %d validators are left, want 4: %+v", got, w.Ledger.Last.Next.Len(), w.Network().Status.Conditions)
	}
	w.UntilReady(r)
}

func TestStakeChangedByHandIsPutRightOrReported(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{v1alpha1.StakeEnforce, v1alpha1.StakeReport} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, fmt.Sprintf(`{validators: {stakePolicy: %s, overrides: [{ordinal: 1, stake: "2000"}]}}`, policy))
			r := w.Operator()
			w.UntilReady(r)
			w.Rounds(r, 1)
			w.FromTreasury(chain.Tx{Kind: chain.TxAdjust, To: w.Disks[desired.ClaimName(fakecluster.Name, 1)].AccountKey.Public(),
				Payload: chain.TargetPayload(500 * chain.UnitsPerPOS)})
			w.Forge(10)
			if got := w.Stakes(); got != "1000 500 1000 1000" {
				t.Fatalf("by hand the stakes became %s", got)
			}
			if policy == v1alpha1.StakeEnforce {
				w.UntilStaked(r, "1000 2000 1000 1000")
				return
			}
			w.Rounds(r, 5)
			if got := w.Stakes(); got != "1000 500 1000 1000" {
				t.Errorf("what should only be reported was changed: %s", got)
			}
			w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "validator 1 has 500 POS of the treasury, and 2000 are declared")
		})
	}
}

// An operator that ends after any of its calls, and another that continues, bring the stake to what is declared, and not above. Each run
// kills operators after every 12th write, beginning with another one, and the last run after every transaction. A short run begins with
// every fourth only.
func TestAnOperatorKilledAfterEveryCallStakesOnce(t *testing.T) {
	t.Parallel()
	killed := errors.New("killed")
	const every = 12
	step := 1
	if testing.Short() {
		step = 4
	}
	for at := 0; at <= every; at += step {
		w := fakecluster.New(t, `{}`)
		w.UntilReady(w.Operator())
		w.ScaleTo(5)
		w.Rounds(w.Operator(), 2) // the pod is there
		calls := 0
		w.After = func(call string) error {
			if strings.HasPrefix(call, "get") || strings.HasPrefix(call, "list") {
				return nil
			}
			if calls++; calls%every == at || at == every && call == "submit" {
				return killed
			}
			return nil
		}
		for range 15 {
			_ = w.Reconcile(w.Operator())
			_ = w.Reconcile(w.Operator()) // a second one that does not see the first
			w.Kubernetes()
			for stake := range strings.FieldsSeq(w.Stakes()) {
				if stake != "-" && stake != "1000" {
					t.Fatalf("killed at call %d: the stakes are %s", at, w.Stakes())
				}
			}
		}
		w.After = nil
		w.UntilStaked(w.Operator(), "1000 1000 1000 1000 1000")
	}
}

func TestAValidatorThatLostItsVolumeGetsASuccessor(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	lost := w.Disks[desired.ClaimName(fakecluster.Name, 2)].AccountKey.Public()
	w.Disks[desired.ClaimName(fakecluster.Name, 2)] = w.NewDisk()
	w.Adopt(desired.ClaimName(fakecluster.Name, 2))
	w.UntilStaked(r, "1000 1000 1000 1000")
	if _, member := w.Ledger.Last.Next.Index(lost); member || w.Ledger.Last.Next.Len() != 4 {
		t.Errorf("the lost validator is a member: %v, of %d", member, w.Ledger.Last.Next.Len())
	}
	w.UntilReady(r)
}

func TestPodsAddedLaterFollowWithoutStakeWhereItIsOnlyReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {stakePolicy: Report}}`)
	r := w.Operator()
	w.UntilReady(r)
	hash := w.OnlyGenesis()
	w.Edit(func(n *v1alpha1.PoSNetwork) { six := int32(6); n.Spec.Validators.Replicas = &six })
	w.Must(w.Reconcile(r))
	w.UntilReady(r)
	status := w.Network().Status
	if len(status.Validators) != 6 || status.Validators[5].Stake != "0" || status.ReadyValidators != "4/6" || w.OnlyGenesis() != hash {
		t.Errorf("status is %+v", status)
	}
	if c := w.Condition(v1alpha1.ConditionStakeSynced); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "2 more validators register; spec.validators.stakePolicy is Report") {
		t.Errorf("StakeSynced is %+v", c)
	}
	// And they may go again.
	w.Edit(func(n *v1alpha1.PoSNetwork) { four := int32(4); n.Spec.Validators.Replicas = &four })
	w.Must(w.Reconcile(r))
	w.UntilReady(r)
	if got := *w.Set().Spec.Replicas; got != 4 {
		t.Errorf("%d replicas, want 4", got)
	}
}
