package controllers_test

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
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// otherView is a cluster whose nodes report the validators differently.
type otherView struct {
	*fakecluster.Cluster
	change func(host string, all []chainclient.Validator) error
}

func (v otherView) Validators(ctx context.Context, host, token string) (chainclient.Validators, error) {
	all, err := v.Cluster.Validators(ctx, host, token)
	if err != nil {
		return all, err
	}
	return all, v.change(host, all.Validators)
}

// startingNodes is a cluster whose nodes know their addresses, and have not opened the chain yet.
type startingNodes struct{ *fakecluster.Cluster }

func (s startingNodes) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := s.Cluster.Node(ctx, host)
	n.State, n.Height, n.Protocol = api.StateStarting, 0, nil
	return n, err
}

func (startingNodes) Status(context.Context, string, string) (chainclient.Status, error) {
	return chainclient.Status{}, fakecluster.ErrDown
}

func TestANodeThatHasNotHeardTheOthersYetDoesNotEndReady(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	r.Nodes = otherView{w, func(host string, all []chainclient.Validator) error {
		_, ordinal, err := w.Host(host)
		for i := range all {
			all[i].Online = ordinal != 0
		}
		return err
	}}
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestASuccessorIsNotReportedAsLostWhileItsStakeIsUnknown(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.LoseVolume(2)
	w.Rounds(r, 3)
	w.UntilReady(r)
	w.Rounds(r, 5)
	w.WantHealthy()

	w.LoseStatus()
	r = w.Operator()
	r.Nodes = startingNodes{w}
	w.Must(w.Reconcile(r))
	if warnings := fakecluster.EventsWith(r, "Warning "); len(warnings) > 0 {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestStakeThatIsWithdrawnBetweenTwoRequestsIsNotThatOfOtherAccounts(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.LoseVolume(2)

	r.Nodes = otherView{w, func(string, []chainclient.Validator) error {
		w.Forge(1)
		return nil
	}}
	w.BlocksPerRound = 0
	for range 8 {
		w.RunFor(r, 1, time.Second)
		if message := w.Condition(v1alpha1.ConditionProgressing).Message; strings.Contains(message, "other accounts") {
			t.Fatal(message)
		}
	}
}

func TestAResetIsOfferedForALostClaimOnlyWhileTheOthersHaveAQuorum(t *testing.T) {
	t.Parallel()
	for spec, offered := range map[string]bool{`{}`: true, `{validators: {replicas: 3}}`: false} {
		w := fakecluster.New(t, spec)
		r := w.Operator()
		w.UntilReady(r)
		c := w.ClaimAt(1)
		c.Status.Phase = corev1.ClaimLost
		w.Must(w.API.Status().Update(t.Context(), c))
		w.Must(w.Reconcile(r))

		const cure = "kubectl -n default annotate pvc data-demo-1 pv.kubernetes.io/bind-completed-"
		degraded := w.Condition(v1alpha1.ConditionDegraded)
		if degraded.Status != metav1.ConditionTrue || strings.Contains(degraded.Message, "reset") != offered {
			t.Errorf("with %s, Degraded is %+v", spec, degraded)
		}
		if !slices.ContainsFunc(fakecluster.EventsWith(r, "Warning "), func(e string) bool { return strings.Contains(e, cure) }) {
			t.Errorf("no event has %q: %s", cure, degraded.Message)
		}
	}
}

func TestMessagesNameValidatorsByTheirPods(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	address := chain.Address(w.Disks[desired.ClaimName(fakecluster.Name, 1)].AccountKey.Public()).String()
	w.Joins[2], w.Says[2] = api.ReasonListening, "not heard since the start: "+address
	w.Must(w.Reconcile(r))
	if got := w.Network().Status.Validators[2].Message; got != "not heard since the start: demo-1" {
		t.Error(got)
	}
}

// silentNodes do not answer the operator, while the kubelet finds them ready.
type silentNodes struct{ *fakecluster.Cluster }

func (silentNodes) Node(context.Context, string) (chainclient.Node, error) {
	return chainclient.Node{}, fakecluster.ErrDown
}

func TestOneUnansweredLookIsNoNews(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	r.Nodes = silentNodes{w}
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

// early are nodes whose clock is behind the operator's.
type early struct{ *fakecluster.Cluster }

func (e early) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := e.Cluster.Status(ctx, host, token)
	s.BlockTime.Time = s.BlockTime.Add(-45 * time.Second)
	return s, err
}

func TestAClockThatIsAheadHaltsNoChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	r.Nodes = early{w}
	w.Rounds(r, 6) // a block follows the other all the while
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}

func TestAChainThatStandsStillIsNotReady(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Stuck = true
	w.Must(w.Reconcile(r))
	w.Clock = w.Clock.Add(20 * time.Second)
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.Clock = w.Clock.Add(11 * time.Second)
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonChainHalted, "halted at height 7")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonNotAvailable, "ChainHalted")
	w.Stuck = false
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}
