package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAPodThatStaysTerminatingIsReported(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*corev1.Pod){
		"of this StatefulSet":       func(*corev1.Pod) {},
		"of an earlier StatefulSet": func(p *corev1.Pod) { p.OwnerReferences = nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
			pod := &w.Pods()[0]
			pod.Finalizers = []string{"example.com/hold"}
			change(pod)
			w.Must(w.API.Update(t.Context(), pod))
			w.Must(w.API.Delete(t.Context(), pod))
			gracePeriodEnd := w.Pods()[0].DeletionTimestamp.Time

			w.Clock = gracePeriodEnd.Add(59 * time.Second)
			w.Must(w.Reconcile(r))
			w.WantNoProblem()

			w.Clock = gracePeriodEnd.Add(time.Minute)
			w.Must(w.Reconcile(w.Operator()))
			w.WantStalled(v1alpha1.ReasonPodStuck, "kubectl taint node machine-0", "example.com/hold", "kubectl patch pod demo-0")
		})
	}
}

func TestTheDeadlineOfAWaitSurvivesRestartsOfTheOperator(t *testing.T) {
	t.Parallel()
	w, _ := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
	w.KillPod(0) // and the StatefulSet controller is down
	for range 5 {
		w.Must(w.Reconcile(w.Operator()))
		w.WantNoProblem()
		w.Clock = w.Clock.Add(time.Minute)
	}

	r := w.Operator()
	w.Must(w.Reconcile(r))
	w.WantStalled(v1alpha1.ReasonNoProgress, "0 of 1 pods exist", "kubectl describe statefulset demo")

	w.UntilReady(r)
	w.Rounds(r, 1)
	w.WantNoProblem()
	if progress := w.Network().Status.Progress; progress != nil {
		t.Errorf("status.progress is %+v at rest", progress)
	}
}

func TestCatchingUpIsProgressOnlyWhileTheHeightGrows(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
	var height, step uint64 = 1, 100
	r.Nodes = &fakecluster.AlteredNodes{Cluster: w, NodeAnswer: func(_ string, n *chainclient.Node) {
		height += step
		n.State, n.Height = api.StateCatchingUp, height
	}}
	w.EveryMinute(r, 7)
	w.WantNoProblem()

	step = 0
	w.EveryMinute(r, 5)
	w.WantStalled(v1alpha1.ReasonNoProgress, "CatchingUp", "kubectl exec demo-0 -- posnet doctor")

	step = 100
	w.Must(w.Reconcile(r))
	w.WantNoProblem()
}

func TestOnlyTheProgressOfADownloadIsAMilestone(t *testing.T) {
	t.Parallel()
	download := &api.Download{Progress: "25 %", Problem: "a peer is slow"}
	v := &view.Pod{Node: &api.Node{Reason: api.ReasonJoiningBySnapshot, Message: "a peer is slow, at 25 %", Download: download}}
	if got := controllers.CatchUpProgress(v); got != download.Progress {
		t.Errorf("the milestone is %q, want %q", got, download.Progress)
	}
}

func TestAlternatingBetweenStatesIsNoProgress(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
	r.Nodes = &fakecluster.AlteredNodes{Cluster: w, NodeAnswer: func(_ string, n *chainclient.Node) {
		n.State, n.Height = []string{api.StateStarting, api.StateCatchingUp}[w.Clock.Minute()%2], 3
	}}
	w.EveryMinute(r, 7)
	w.WantStalled(v1alpha1.ReasonNoProgress, "validator 0")
}

func TestWaitingForAnInvitationHasNoDeadline(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}, join: {invitation: invitation}}`)
	r := w.Operator()
	w.Rounds(r, 3)
	w.EveryMinute(r, 7)
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonWaitingForInvitation, "")
}

// failingStatus are nodes that report on themselves, but not on the chain.
type failingStatus struct{ *fakecluster.Cluster }

func (failingStatus) Status(context.Context, string, string) (chainclient.Status, error) {
	return chainclient.Status{}, fakecluster.ErrDown
}

func TestTheErrorOfANodeReachesTheStatus(t *testing.T) {
	t.Parallel()
	for name, nodes := range map[string]func(*fakecluster.Cluster) controllers.Nodes{
		"its state": func(w *fakecluster.Cluster) controllers.Nodes { return silentNodes{w} },
		"the chain": func(w *fakecluster.Cluster) controllers.Nodes { return failingStatus{w} },
		"the account": func(w *fakecluster.Cluster) controllers.Nodes {
			return &fakecluster.AlteredNodes{Cluster: w, AccountAnswer: func() error { return fakecluster.ErrDown }}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
			r.Nodes = nodes(w)
			w.EveryMinute(r, 6)
			w.WantStalled(v1alpha1.ReasonNoProgress, fakecluster.ErrDown.Error(), "kubectl -n default ")
		})
	}
}

func TestReconcilesThatKeepFailingAreReported(t *testing.T) {
	t.Parallel()
	attempt := 0
	failure := func() error { attempt++; return fmt.Errorf("no luck on port %d", attempt) }
	conflict := func() error { return apierrors.NewConflict(schema.GroupResource{}, "a", failure()) }

	for name, c := range map[string]struct {
		call string
		err  func() error
	}{
		"a read":     {"list *v1.PodList", failure},
		"a write":    {"apply", failure},
		"a conflict": {"apply", conflict},
	} {
		t.Run(name, func(t *testing.T) {
			w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel = "debug" })
			w.Before = func(call string) error {
				if call == c.call {
					return c.err()
				}
				return nil
			}
			_ = w.Reconcile(r)
			w.WantNoProblem()

			w.Clock = w.Clock.Add(time.Minute)
			_ = w.Reconcile(r)
			w.WantStalled(v1alpha1.ReasonReconcileFailing, "no luck", "kubectl ")
			w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

			writes := w.Writes
			_ = w.Reconcile(r)
			if w.Writes != writes {
				t.Error("each new text of the error is written, and each write starts a reconcile")
			}

			w.Before = nil
			w.Must(w.Reconcile(r))
			w.WantNoProblem()
		})
	}
}

func TestAFailingMaintenanceStepHasADeadline(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "patch *v1.Secret") {
			return errors.New("the webhook is down")
		}
		return nil
	}
	for range 6 {
		_ = w.Reconcile(r)
		w.Clock = w.Clock.Add(time.Minute)
	}
	w.WantStalled(v1alpha1.ReasonNoProgress, "the webhook is down")
}

func TestAFileSystemThatDoesNotGrowIsReported(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, fakecluster.OnePod)
	c := w.Volume(0)
	c.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue,
		LastTransitionTime: metav1.NewTime(w.Clock),
	}}
	w.Must(w.API.Status().Update(t.Context(), c))
	w.EveryMinute(r, 5)
	w.WantStalled(v1alpha1.ReasonVolumeCannotGrow, "kubectl rollout restart statefulset/demo")
}

func TestAnInvalidKeyOfTheFaucetIsReported(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{validators: {replicas: 1}, faucet: {enabled: true}}`)
	faucet := &corev1.Secret{}
	w.Get(desired.FaucetName(fakecluster.Name), faucet)
	faucet.Data = nil
	w.Must(w.API.Update(t.Context(), faucet))
	w.Must(w.Reconcile(r))
	w.WantStalled(v1alpha1.ReasonFaucetMissing, desired.AccountKey)
}
