package treasury_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/node/chain"
)

// spendFees empties the account of the first pod, and reports whether it had anything.
func spendFees(w *fakecluster.Cluster) bool {
	balance, fee := w.Balance(w.ValidatorOf(0)), w.Ledger.Last.Params.MinFee
	if balance <= fee {
		return false
	}
	elsewhere := w.NewDisk().AccountKey.Public()
	w.SendFrom(w.Disks[desired.ClaimName(fakecluster.Name, 0)], chain.Tx{Kind: chain.TxTransfer, To: elsewhere, Amount: balance - fee})
	return true
}

func TestRefillsOfFeesHaveACapThatSurvivesTheOperatorAndTheStatus(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{owner: acme, validators: {replicas: 1}}`)
	r := w.Operator()
	w.UntilReady(r)
	if all := fakecluster.EventsWith(r, "Normal "); !strings.Contains(strings.Join(all, "\n"), "FeesRefilled Sent 0.01 POS") ||
		strings.Contains(strings.Join(all, "\n"), "StakeChanged") {
		t.Errorf("the events of a refill are %q", all)
	}

	refills := 0
	for range 5 {
		if spendFees(w) {
			refills++
		}
		w.LoseStatus()
		w.Rounds(w.Operator(), 1)
	}
	if refills != 3 {
		t.Errorf("%d refills were spent, want 3", refills)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonFeeRefillsCapped, "history "+w.ValidatorOf(0).String())

	w.Clock = w.Clock.Add(7 * 24 * time.Hour)
	w.Ledger.Last.System.Time = uint64(w.Clock.UnixMilli())
	w.Forge(1)
	w.Rounds(r, 2)
	w.WantHealthy()
	if !spendFees(w) {
		t.Error("there is no refill after a week")
	}
}

func TestRefillsHaveTheirCapWhileAnotherControllerManagesTheGenesis(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{owner: acme, validators: {replicas: 1}}`)
	w.UntilReady(w.Operator())
	stored := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), stored)
	stored.Annotations[kube.SealedSecretsAnnotation] = "true"
	w.Must(w.API.Update(t.Context(), stored))

	for range 5 {
		spendFees(w)
		w.Rounds(w.Operator(), 1)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonFeeRefillsCapped, "")
	now := &corev1.ConfigMap{}
	if w.Get(stored.Name, now); now.ResourceVersion != stored.ResourceVersion {
		t.Error("the genesis was changed")
	}
}

func TestARefillIsCountedOnceAndBeforeItIsSent(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{owner: acme, validators: {replicas: 1}}`)
	r := w.Operator()
	w.UntilReady(r)
	spendFees(w)

	for _, failing := range []string{"patch *v1.ConfigMap " + desired.GenesisName(fakecluster.Name), "submit"} {
		w.Before = func(call string) error {
			if call == failing {
				return errors.New("not now")
			}
			return nil
		}
		for range 4 {
			_ = w.Reconcile(r)
			w.Forge(1)
		}
		if spendFees(w) {
			t.Fatalf("fees were sent although %s fails", failing)
		}
	}

	w.Before = nil
	w.Rounds(r, 1)
	if got := recordedHistory(w)[0].Refills; len(got) != 2 || !spendFees(w) {
		t.Errorf("the refills are %+v, want two that have arrived", got)
	}
}
