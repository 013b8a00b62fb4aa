package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// withAbsentee is a network of four in a rollout. Pod 3 has the new image, and was then down until it left the set.
// Blocks follow only when the test asks for them.
func withAbsentee(t *testing.T) (*fakeCluster, *Reconciler) {
	t.Helper()
	w := newFakeCluster(t, `{params: {staking: {absentLimit: 2}}}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for i := 0; i < 10 && len(w.evicted) == 0; i++ {
		w.rounds(r, 1)
	}

	w.down[w.pods()[3].Status.PodIP] = true
	w.missesTurns, w.blocksPerRound = true, 0
	w.kubelet()
	w.forge(200)
	w.rounds(r, 2)
	if w.tags() != "v1 v1 v1 v2" || w.stakes() != "1000 1000 1000 -" {
		t.Fatalf("the pods have %s, and the stakes %s", w.tags(), w.stakes())
	}
	return w, r
}

// It is not parallel, because all tests share the metrics.
func TestAnAbsentValidatorIsReportedAndKeepsItsStake(t *testing.T) {
	w, _ := withAbsentee(t)

	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	w.wantCondition(v1alpha1.ConditionFaultTolerant, metav1.ConditionFalse, v1alpha1.ReasonLargestValidatorCritical, "")
	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "as absent")
	s := w.network().Status
	if s.ReadyValidators != "3/4" || !strings.Contains(s.Validators[3].Message, "as absent, keeps its 1000 POS") {
		t.Errorf("%s validators are ready, and the last is %+v", s.ReadyValidators, s.Validators[3])
	}
	if got := testutil.ToFloat64(networkValidatorsAbsent.WithLabelValues(testNamespace, testName)); got != 1 {
		t.Errorf("the metric counts %v absent validators", got)
	}
	if len(w.ledger.pool) > 0 {
		t.Error("the operator has sent a transaction")
	}
}

func TestARolloutAndADrainWaitUntilAnAbsentValidatorIsBackInTheSet(t *testing.T) {
	t.Parallel()
	for name, unready := range map[string]bool{"it is unready until then": true, "it is ready": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := withAbsentee(t)
			balance := w.treasuryBalance()

			w.clock = w.clock.Add(6 * time.Minute) // longer than a pod may take to start
			clear(w.down)
			w.unready = map[int32]bool{3: unready}
			w.kubelet()
			for range 6 {
				w.rounds(r, 1)
				w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
			}
			if w.tags() != "v1 v1 v1 v2" || w.mayEvict("demo-2") {
				t.Fatalf("the pods have %s, and the budget is %d", w.tags(), w.maxUnavailable())
			}
			if got := w.condition(v1alpha1.ConditionProgressing).Message; strings.Contains(got, "allow-halt") {
				t.Errorf("Progressing suggests a halt: %s", got)
			}

			w.unready, w.blocksPerRound = nil, 10
			w.kubernetes()
			w.untilRolledOut(r)
			if w.tags() != "v2 v2 v2 v2" || w.stakes() != "1000 1000 1000 1000" || w.treasuryBalance() != balance {
				t.Errorf("the pods have %s and the stakes %s, and the treasury %d of %d",
					w.tags(), w.stakes(), w.treasuryBalance(), balance)
			}
		})
	}
}

func TestAValidatorThatReturnsJustBeforeItLeavesTheSetFreesNoOtherPod(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	r.Nodes = changedSet{w, w.validatorOf(0), func(v *chainclient.Validator) { v.NoteCode = api.NoteLeaves }}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 4)
	if len(w.evicted) > 0 || w.mayEvict("demo-2") {
		t.Errorf("%v were evicted, and the budget is %d", w.evicted, w.maxUnavailable())
	}
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestADrainWaitsForTheAbsentValidatorOfAnotherOwner(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{join: {invitation: demo}, validators: {replicas: 1, stake: "4000"}}`)
	r := w.operator()
	w.invite(w.chainOfOthers(), blockAt(100), seed)
	w.rounds(r, 3)
	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxTransfer, To: w.treasuryAddress(), Amount: 6000 * onePOS})
	w.untilStaked(r, "4000")

	for _, c := range []struct {
		state  string
		budget int
		change func(*chainclient.Validator)
	}{
		{"votes", 1, func(*chainclient.Validator) {}},
		{"is about to leave", 0, func(v *chainclient.Validator) { v.NoteCode = api.NoteLeaves }},
		{"is behind", 0, func(v *chainclient.Validator) { v.Online, v.Trailing = false, true }},
		{"has left", 0, func(v *chainclient.Validator) { v.Stake, v.Online, v.Missed = 0, false, 1000 }},
		{"enters", 0, func(v *chainclient.Validator) { v.Stake = 0 }},
		{"enters behind a relay", 0, func(v *chainclient.Validator) {
			v.Stake, v.Online, v.NoteCode = 0, false, api.NoteJoins
		}},
		{"is barred", 1, func(v *chainclient.Validator) { v.Stake, v.Barred, v.Missed = 0, true, 1000 }},
		{"has never run", 1, func(v *chainclient.Validator) { v.Stake, v.Online = 0, false }},
	} {
		r.Nodes = changedSet{w, w.others[1].account.Public(), c.change}
		w.must(w.reconcile(r))
		if got := w.maxUnavailable(); got != c.budget {
			t.Errorf("while it %s, the budget is %d, want %d", c.state, got, c.budget)
		}
	}
}

func TestAValidatorThatCannotEnterBlocksNoDrain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	for why, change := range map[string]func(*chainclient.Validator){
		"it is barred":            func(v *chainclient.Validator) { v.Stake, v.Barred = 0, true },
		"it has too little stake": func(v *chainclient.Validator) { v.Stake, v.Bonded = 0, 1 },
		"the set is full": func(v *chainclient.Validator) {
			v.Stake, v.NoteCode, v.Note = 0, api.NoteSetFull, "no room"
		},
	} {
		r.Nodes = changedSet{w, w.validatorOf(3), change}
		w.must(w.reconcile(r))
		if !w.mayEvict("demo-2") {
			t.Errorf("a drain waits for a validator although %s", why)
		}
	}
}

func TestARolloutDoesNotWaitForABarredValidator(t *testing.T) {
	t.Parallel()
	for spec, needsHalt := range map[string]bool{`{validators: {replicas: 5}}`: false, `{validators: {replicas: 4}}`: true} {
		w := newFakeCluster(t, spec)
		r := w.operator()
		w.untilReady(r)
		w.fromTreasury(chain.Tx{Kind: chain.TxDecide, To: w.validatorOf(1), Payload: chain.BarredPayload(true)})
		w.forge(10)

		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
		if needsHalt { // as in any set of three
			w.rounds(r, 4)
			w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "allow-halt")
			w.edit(func(n *v1alpha1.PoSNetwork) {
				metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
			})
		}
		w.rounds(r, 15)
		if strings.Contains(w.tags(), "v1") {
			t.Errorf("with %s, the pods have %s", spec, w.tags())
		}
		w.wantStalled(v1alpha1.ReasonValidatorExcluded, "validator 1 is barred")
	}
}

func TestAPodThatIsUnreadyForItsFullDiskIsNotStuck(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	w.full[desired.ClaimName(testName, 1)] = true
	w.unready = map[int32]bool{1: true}
	w.kubelet()
	w.everyMinute(r, 20)
	w.wantStalled(v1alpha1.ReasonDiskFull, "validator 1 has a full disk")
	got := w.condition(v1alpha1.ConditionStalled).Message
	if strings.Contains(got, "does not run") || strings.Contains(got, v1alpha1.ReasonWaitingForPods) {
		t.Errorf("Stalled says: %s", got)
	}
	if w.mayEvict("demo-2") {
		t.Error("another validator may be evicted, which would halt the chain")
	}
}

func TestTheLedgerStaysReadableWhileAllDisksAreFull(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	w.rounds(r, 2) // the chain gets its first blocks
	for claim := range w.disks {
		w.full[claim] = true
	}
	w.unready = map[int32]bool{0: true, 1: true, 2: true, 3: true}
	w.kubelet()
	w.must(w.reconcile(r))

	s := &corev1.Service{}
	w.get(desired.APIServiceName(testName), s)
	if got := s.Spec.Selector[appsv1.StatefulSetPodNameLabel]; got != "demo-0" {
		t.Errorf("the Service leads to %q", got)
	}
}

func TestANodeThatHangsHasNoVoteAndNeedsAPersonOnlyIfThatLasts(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	r.Nodes = &bent{fakeCluster: w, node: func(_ string, n *chainclient.Node) {
		if n.Ordinal == 1 {
			n.Reason = api.ReasonLoopStuck
		}
	}}
	w.must(w.reconcile(r))
	w.wantNoProblem()
	if got := w.network().Status.OnlineShare; got != "75%" || w.mayEvict("demo-2") {
		t.Errorf("%s of the stake is online, and the budget is %d", got, w.maxUnavailable())
	}

	w.unready = map[int32]bool{1: true}
	w.kubelet()
	w.everyMinute(r, 6)
	w.wantStalled(v1alpha1.ReasonPodStuck, "its node hangs")
}

func TestNothingPromisesThatARemovedValidatorEntersAHaltedChain(t *testing.T) {
	t.Parallel()
	w, r := withAbsentee(t)
	r.Nodes = changedSet{w, w.validatorOf(3), func(v *chainclient.Validator) {
		v.NoteCode = api.NoteMayEnter
		v.Note = "it left because it had missed 2 of its own turns in a row: it joins again by itself"
	}}

	clear(w.down)
	w.down[w.pods()[2].Status.PodIP] = true
	w.kubelet()
	w.must(w.reconcile(r))

	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers,
		"cannot enter the validator set while the chain is halted")
	if status := fmt.Sprint(w.network().Status); strings.Contains(status, "by itself") {
		t.Errorf("the status is %s", status)
	}
}
