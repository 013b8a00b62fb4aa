package treasury_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestANetworkIsStableOnlyOnceAChangeOfStakeCounts(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	for _, c := range []struct {
		replicas int32
		stake    v1alpha1.POS
		want     string
	}{
		{5, "1000", "1000 1000 1000 1000 1000"},
		{5, "900", "900 900 900 900 900"},
		{4, "1200", "1200 1200 1200 1200 -"},
	} {
		w.Edit(func(n *v1alpha1.PoSNetwork) {
			n.Spec.Validators.Replicas = &c.replicas
			n.Spec.Validators.Stake = c.stake
		})
		reasonsUntilStable(w, r)
		if got := w.Stakes(); got != c.want {
			t.Errorf("Stable with the stakes %s, want %s", got, c.want)
		}
	}
}

func TestAJoinerCountsAsValidatorsOnlyPodsThatVote(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r, g := w.Operator(), w.ChainOfOthers()
	w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	w.Rounds(r, 1)
	for _, p := range w.Pods() {
		w.Down[p.Status.PodIP] = true
	}
	w.Rounds(r, 2)
	for _, s := range w.Network().Status.Validators {
		if s.Stake != "" || s.Share != "" {
			t.Errorf("a pod that has never answered has %+v", s)
		}
	}

	clear(w.Down)
	w.Rounds(r, 3)
	if s := w.Network().Status; s.ReadyValidators != "0/4" || s.Validators[0].Message != "it registers as a validator" {
		t.Errorf("without stake the status is %+v", s)
	}

	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 6000 * fakecluster.OnePOS})
	reasonsUntilStable(w, r)
	if got := w.Network().Status.ReadyValidators; got != "4/4" || w.Stakes() != "1000 1000 1000 1000" {
		t.Errorf("Stable with %s validators and the stakes %s", got, w.Stakes())
	}
}

func TestPodsToWhichNothingIsStakedDoNotPreventStable(t *testing.T) {
	t.Parallel()
	for why, validators := range map[string]v1alpha1.ValidatorsSpec{
		"the spec declares no stake for it": {Overrides: []v1alpha1.StakeOverride{{Ordinal: 4, Stake: "0"}}},
		"the operator gives it none":        {StakePolicy: v1alpha1.StakeReport},
	} {
		w := fakecluster.New(t, `{}`)
		r := w.Operator()
		w.UntilReady(r)
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators = validators })
		w.ScaleTo(5)
		reasonsUntilStable(w, r)
		if s := w.Network().Status; s.ReadyValidators != "4/5" || !strings.Contains(s.Validators[4].Message, why) {
			t.Errorf("where %s, there are %s validators, and the last is %+v", why, s.ReadyValidators, s.Validators[4])
		}
	}
}

func TestStakeOfOtherAccountsDoesNotEndStable(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxStake, To: w.ValidatorOf(1), Amount: 500 * fakecluster.OnePOS})
	if got := reasonsUntilStable(w, r); len(got) > 0 {
		t.Errorf("the reasons were %v", got)
	}
}

func TestTheStatusSaysWhatKeepsAValidatorFromVoting(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 7}}`)
	r := w.Operator()
	w.UntilReady(r)
	a := w.ValidatorOf(2)

	for _, c := range []struct {
		reason, text string
		change       func(*chainclient.Validator)
	}{
		{v1alpha1.ReasonWaitingForVotes, "report it as offline", func(v *chainclient.Validator) { v.Online = false }},
		{v1alpha1.ReasonChangingStake, "set is full", func(v *chainclient.Validator) {
			v.Stake, v.NoteCode, v.Note = 0, api.NoteSetFull, "the set is full"
		}},
		{v1alpha1.ReasonWaitingForUnbonding, "is jailed", func(v *chainclient.Validator) {
			v.Stake, v.Jailed, v.NoteCode, v.Note = 0, true, api.NoteExcluded, "it is jailed"
		}},
		{v1alpha1.ReasonValidatorExcluded, "--admit " + a.String(), func(v *chainclient.Validator) { v.Stake, v.Barred = 0, true }},
		{v1alpha1.ReasonValidatorExcluded, "slashed", func(v *chainclient.Validator) { v.Stake, v.Bonded = 0, 0 }},
	} {
		r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: a, Change: c.change}
		w.Must(w.Reconcile(r))
		s := w.Network().Status
		message := w.Condition(v1alpha1.ConditionProgressing).Message + w.Condition(v1alpha1.ConditionStalled).Message
		if s.Reason != c.reason || !strings.Contains(message, c.text) || s.ReadyValidators != "6/7" || s.Validators[2].Message == "" {
			t.Errorf("want %s with %q; the status is %+v", c.reason, c.text, s)
		}
	}
}

func TestAChangeOfStakeThatCannotBeSentIsNotStable(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "2000" })

	w.Before = func(call string) error {
		if call == "submit" {
			return errors.New("the pool is full")
		}
		return nil
	}
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonChangingStake, "the pool is full")

	r.Nodes = &fakecluster.AlteredNodes{Cluster: w, AccountAnswer: func() error { return errors.New("401") }}
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonNotYetKnown, "treasury")
}

func TestAListOfAddressesIsShortAndSaidOnce(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r, g := w.Operator(), w.ChainOfOthers()
	w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	v := g.Validators
	for ordinal := range int32(4) {
		w.Joins[ordinal] = api.ReasonListening
		w.Says[ordinal] = fmt.Sprintf("not heard since the start: %s, %s, %s; the end", v[0].Address, v[1].Address, v[2].Address)
	}
	w.Rounds(r, 3)

	got := w.Condition(v1alpha1.ConditionAvailable).Message
	if strings.Count(got, "not heard") != 1 || !strings.HasSuffix(got, "; the end)") || len(got) > 200 {
		t.Errorf("Available says: %s", got)
	}
}

func TestNoPodIsEvictedWhileTheChainNeedsAValidatorBackInTheSet(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: w.ValidatorOf(3), Change: func(v *chainclient.Validator) { v.Stake = 0 }}
	w.Must(w.Reconcile(r))
	if got := w.MaxUnavailable(); got != 0 {
		t.Errorf("the budget allows %d evictions", got)
	}

	r.Nodes = w
	w.Must(w.Reconcile(r))
	if got := w.MaxUnavailable(); got != 1 {
		t.Errorf("after its return, the budget allows %d evictions", got)
	}
}

func TestAValidatorOutsideTheSetBlocksNoDrainIfItIsNotNeededOrStaysOut(t *testing.T) {
	t.Parallel()
	for spec, change := range map[string]func(*chainclient.Validator){
		`{validators: {replicas: 5}}`: func(v *chainclient.Validator) { v.Stake = 0 },
		`{validators: {replicas: 4}}`: func(v *chainclient.Validator) { v.Stake, v.Jailed = 0, true },
	} {
		w := fakecluster.New(t, spec)
		r := w.Operator()
		w.UntilReady(r)

		r.Nodes = fakecluster.ChangedSet{Cluster: w, Address: w.ValidatorOf(3), Change: change}
		w.Must(w.Reconcile(r))
		if got := w.MaxUnavailable(); got != 1 {
			t.Errorf("with %s, the budget allows %d evictions", spec, got)
		}
	}
}
