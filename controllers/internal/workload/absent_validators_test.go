package workload_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestARolloutAndADrainWaitUntilAnAbsentValidatorIsBackInTheSet(t *testing.T) {
	t.Parallel()
	for name, unready := range map[string]bool{"it is unready until then": true, "it is ready": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := fakecluster.WithAbsentee(t)
			balance := w.TreasuryBalance()

			w.Clock = w.Clock.Add(6 * time.Minute) // longer than a pod may take to start
			clear(w.Down)
			w.Unready = map[int32]bool{3: unready}
			w.Kubelet()
			for range 6 {
				w.Rounds(r, 1)
				w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
			}
			if w.Tags() != "v1 v1 v1 v2" || w.MayEvict("demo-2") {
				t.Fatalf("the pods have %s, and the budget is %d", w.Tags(), w.MaxUnavailable())
			}
			if got := w.Condition(v1alpha1.ConditionProgressing).Message; strings.Contains(got, "allow-halt") {
				t.Errorf("Progressing suggests a halt: %s", got)
			}

			w.Unready, w.BlocksPerRound = nil, 10
			w.Kubernetes()
			w.UntilRolledOut(r)
			if w.Tags() != "v2 v2 v2 v2" || w.Stakes() != "1000 1000 1000 1000" || w.TreasuryBalance() != balance {
				t.Errorf("the pods have %s and the stakes %s, and the treasury %d of %d",
					w.Tags(), w.Stakes(), w.TreasuryBalance(), balance)
			}
		})
	}
}

func TestAValidatorThatReturnsJustBeforeItLeavesTheSetFreesNoOtherPod(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: w.ValidatorOf(0), Change: func(v *chainclient.Validator) { v.NoteCode = api.NoteLeaves }}
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.Rounds(r, 4)
	if len(w.Evicted) > 0 || w.MayEvict("demo-2") {
		t.Errorf("%v were evicted, and the budget is %d", w.Evicted, w.MaxUnavailable())
	}
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestADrainWaitsForTheAbsentValidatorOfAnotherOwner(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{join: {invitation: demo}, validators: {replicas: 1, stake: "4000"}}`)
	r := w.Operator()
	w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
	w.Rounds(r, 3)
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 6000 * fakecluster.OnePOS})
	w.UntilStaked(r, "4000")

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
		r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: w.Others[1].AccountKey.Public(), Change: c.change}
		w.Must(w.Reconcile(r))
		if got := w.MaxUnavailable(); got != c.budget {
			t.Errorf("while it %s, the budget is %d, want %d", c.state, got, c.budget)
		}
	}
}

func TestAValidatorThatCannotEnterBlocksNoDrain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	for why, change := range map[string]func(*chainclient.Validator){
		"it is barred":            func(v *chainclient.Validator) { v.Stake, v.Barred = 0, true },
		"it has too little stake": func(v *chainclient.Validator) { v.Stake, v.Bonded = 0, 1 },
		"the set is full": func(v *chainclient.Validator) {
			v.Stake, v.NoteCode, v.Note = 0, api.NoteSetFull, "no room"
		},
	} {
		r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: w.ValidatorOf(3), Change: change}
		w.Must(w.Reconcile(r))
		if !w.MayEvict("demo-2") {
			t.Errorf("a drain waits for a validator although %s", why)
		}
	}
}

func TestARolloutDoesNotWaitForABarredValidator(t *testing.T) {
	t.Parallel()
	for spec, needsHalt := range map[string]bool{`{validators: {replicas: 5}}`: false, `{validators: {replicas: 4}}`: true} {
		w := fakecluster.New(t, spec)
		r := w.Operator()
		w.UntilReady(r)
		w.FromTreasury(chain.Tx{Kind: chain.TxDecide, To: w.ValidatorOf(1), Payload: chain.BarredPayload(true)})
		w.Forge(10)

		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
		if needsHalt { // as in any set of three
			w.Rounds(r, 4)
			w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "allow-halt")
			w.Edit(func(n *v1alpha1.PoSNetwork) {
				metav1.SetMetaDataAnnotation(&n.ObjectMeta, policy.HaltAllowedAnnotation, "true")
			})
		}
		w.Rounds(r, 15)
		if strings.Contains(w.Tags(), "v1") {
			t.Errorf("with %s, the pods have %s", spec, w.Tags())
		}
		w.WantStalled(v1alpha1.ReasonValidatorExcluded, "validator 1 is barred")
	}
}

func TestAPodThatIsUnreadyForItsFullDiskIsNotStuck(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Full[desired.ClaimName(fakecluster.Name, 1)] = true
	w.Unready = map[int32]bool{1: true}
	w.Kubelet()
	w.EveryMinute(r, 20)
	w.WantStalled(v1alpha1.ReasonDiskFull, "validator 1 has a full disk")
	got := w.Condition(v1alpha1.ConditionStalled).Message
	if strings.Contains(got, "does not run") || strings.Contains(got, v1alpha1.ReasonWaitingForPods) {
		t.Errorf("Stalled says: %s", got)
	}
	if w.MayEvict("demo-2") {
		t.Error("another validator may be evicted, which would halt the chain")
	}
}

func TestTheLedgerStaysReadableWhileAllDisksAreFull(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	w.Rounds(r, 2) // the chain gets its first blocks
	for claim := range w.Disks {
		w.Full[claim] = true
	}
	w.Unready = map[int32]bool{0: true, 1: true, 2: true, 3: true}
	w.Kubelet()
	w.Must(w.Reconcile(r))

	s := &corev1.Service{}
	w.Get(desired.APIServiceName(fakecluster.Name), s)
	if got := s.Spec.Selector[appsv1.StatefulSetPodNameLabel]; got != "demo-0" {
		t.Errorf("the Service leads to %q", got)
	}
}

func TestANodeThatHangsHasNoVoteAndNeedsAPersonOnlyIfThatLasts(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	r.Nodes = &fakecluster.AlteredNodes{Cluster: w, NodeAnswer: func(_ string, n *chainclient.Node) {
		if n.Ordinal == 1 {
			n.Reason = api.ReasonLoopStuck
		}
	}}
	w.Must(w.Reconcile(r))
	w.WantNoProblem()
	if got := w.Network().Status.OnlineShare; got != "75%" || w.MayEvict("demo-2") {
		t.Errorf("%s of the stake is online, and the budget is %d", got, w.MaxUnavailable())
	}

	w.Unready = map[int32]bool{1: true}
	w.Kubelet()
	w.EveryMinute(r, 6)
	w.WantStalled(v1alpha1.ReasonPodStuck, "its node hangs")
}

func TestNothingPromisesThatARemovedValidatorEntersAHaltedChain(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.WithAbsentee(t)
	r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: w.ValidatorOf(3), Change: func(v *chainclient.Validator) {
		v.NoteCode = api.NoteMayEnter
		v.Note = "it left because it had missed 2 of its own turns in a row: it joins again by itself"
	}}

	clear(w.Down)
	w.Down[w.Pods()[2].Status.PodIP] = true
	w.Kubelet()
	w.Must(w.Reconcile(r))

	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers,
		"cannot enter the validator set while the chain is halted")
	if status := fmt.Sprint(w.Network().Status); strings.Contains(status, "by itself") {
		t.Errorf("the status is %s", status)
	}
}
