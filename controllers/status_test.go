package controllers

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/httpapi/api"
)

// otherView is a cluster whose nodes report the validators differently.
type otherView struct {
	*fakeCluster
	change func(host string, all []chainclient.Validator) error
}

func (v otherView) Validators(ctx context.Context, host, token string) (chainclient.Validators, error) {
	all, err := v.fakeCluster.Validators(ctx, host, token)
	if err != nil {
		return all, err
	}
	return all, v.change(host, all.Validators)
}

// startingNodes is a cluster whose nodes know their addresses, and have not opened the chain yet.
type startingNodes struct{ *fakeCluster }

func (s startingNodes) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := s.fakeCluster.Node(ctx, host)
	n.State, n.Height, n.Protocol = api.StateStarting, 0, nil
	return n, err
}

func (startingNodes) Status(context.Context, string, string) (chainclient.Status, error) {
	return chainclient.Status{}, errDown
}

func TestANodeThatHasNotHeardTheOthersYetDoesNotEndReady(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	r.Nodes = otherView{w, func(host string, all []chainclient.Validator) error {
		_, ordinal, err := w.host(host)
		for i := range all {
			all[i].Online = ordinal != 0
		}
		return err
	}}
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestASuccessorIsNotReportedAsLostWhileItsStakeIsUnknown(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.loseVolume(2)
	w.rounds(r, 3)
	w.untilReady(r)
	w.rounds(r, 5)
	w.wantHealthy()

	w.loseStatus()
	r = w.operator()
	r.Nodes = startingNodes{w}
	w.must(w.reconcile(r))
	if warnings := eventsWith(r, "Warning "); len(warnings) > 0 {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestStakeThatIsWithdrawnBetweenTwoRequestsIsNotThatOfOtherAccounts(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.loseVolume(2)

	r.Nodes = otherView{w, func(string, []chainclient.Validator) error {
		w.forge(1)
		return nil
	}}
	w.blocksPerRound = 0
	for range 8 {
		w.runFor(r, 1, time.Second)
		if message := w.condition(v1alpha1.ConditionProgressing).Message; strings.Contains(message, "other accounts") {
			t.Fatal(message)
		}
	}
}

func TestAResetIsOfferedForALostClaimOnlyWhileTheOthersHaveAQuorum(t *testing.T) {
	t.Parallel()
	for spec, offered := range map[string]bool{`{}`: true, `{validators: {replicas: 3}}`: false} {
		w := newFakeCluster(t, spec)
		r := w.operator()
		w.untilReady(r)
		c := w.claimAt(1)
		c.Status.Phase = corev1.ClaimLost
		w.must(w.api.Status().Update(t.Context(), c))
		w.must(w.reconcile(r))

		const cure = "kubectl -n default annotate pvc data-demo-1 pv.kubernetes.io/bind-completed-"
		degraded := w.condition(v1alpha1.ConditionDegraded)
		if degraded.Status != metav1.ConditionTrue || strings.Contains(degraded.Message, "reset") != offered {
			t.Errorf("with %s, Degraded is %+v", spec, degraded)
		}
		if !slices.ContainsFunc(eventsWith(r, "Warning "), func(e string) bool { return strings.Contains(e, cure) }) {
			t.Errorf("no event has %q: %s", cure, degraded.Message)
		}
	}
}
