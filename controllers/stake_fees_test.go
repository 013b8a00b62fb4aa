package controllers

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/node/chain"
)

// spendFees empties the account of the first pod, and reports whether it had anything.
func (w *fakeCluster) spendFees() bool {
	balance, fee := w.balance(w.validatorOf(0)), w.ledger.last.Params.MinFee
	if balance <= fee {
		return false
	}
	elsewhere := w.newDisk().account.Public()
	w.sendFrom(w.disks[desired.ClaimName(testName, 0)], chain.Tx{Kind: chain.TxTransfer, To: elsewhere, Amount: balance - fee})
	return true
}

func TestRefillsOfFeesHaveACapThatSurvivesTheOperatorAndTheStatus(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{owner: acme, validators: {replicas: 1}}`)
	r := w.operator()
	w.untilReady(r)
	if all := eventsWith(r, "Normal "); !strings.Contains(strings.Join(all, "\n"), "FeesRefilled Sent 0.01 POS") ||
		strings.Contains(strings.Join(all, "\n"), "StakeChanged") {
		t.Errorf("the events of a refill are %q", all)
	}

	refills := 0
	for range 5 {
		if w.spendFees() {
			refills++
		}
		w.loseStatus()
		w.rounds(w.operator(), 1)
	}
	if refills != 3 {
		t.Errorf("%d refills were spent, want 3", refills)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonFeeRefillsCapped, "history "+w.validatorOf(0).String())

	w.clock = w.clock.Add(7 * 24 * time.Hour)
	w.ledger.last.System.Time = uint64(w.clock.UnixMilli())
	w.forge(1)
	w.rounds(r, 2)
	w.wantHealthy()
	if !w.spendFees() {
		t.Error("there is no refill after a week")
	}
}

func TestRefillsHaveTheirCapWhileAnotherControllerManagesTheGenesis(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{owner: acme, validators: {replicas: 1}}`)
	w.untilReady(w.operator())
	stored := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), stored)
	stored.Annotations[kube.SealedSecretsAnnotation] = "true"
	w.must(w.api.Update(t.Context(), stored))

	for range 5 {
		w.spendFees()
		w.rounds(w.operator(), 1)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonFeeRefillsCapped, "")
	now := &corev1.ConfigMap{}
	if w.get(stored.Name, now); now.ResourceVersion != stored.ResourceVersion {
		t.Error("the genesis was changed")
	}
}

func TestARefillIsCountedOnceAndBeforeItIsSent(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{owner: acme, validators: {replicas: 1}}`)
	r := w.operator()
	w.untilReady(r)
	w.spendFees()

	for _, failing := range []string{"patch *v1.ConfigMap " + desired.GenesisName(testName), "submit"} {
		w.before = func(call string) error {
			if call == failing {
				return errors.New("not now")
			}
			return nil
		}
		for range 4 {
			_ = w.reconcile(r)
			w.forge(1)
		}
		if w.spendFees() {
			t.Fatalf("fees were sent although %s fails", failing)
		}
	}

	w.before = nil
	w.rounds(r, 1)
	if got := w.recordedHistory()[0].Refills; len(got) != 2 || !w.spendFees() {
		t.Errorf("the refills are %+v, want two that have arrived", got)
	}
}
