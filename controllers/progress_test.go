package controllers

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
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/httpapi/api"
)

// readyNetwork is a network at rest, and its operator.
func readyNetwork(t *testing.T, spec string) (*fakeCluster, *Reconciler) {
	t.Helper()
	w := newFakeCluster(t, spec)
	r := w.operator()
	w.untilReady(r)
	return w, r
}

const onePod = `{validators: {replicas: 1}}`

// everyMinute reconciles now and after each of so many minutes. Kubernetes does nothing meanwhile.
func (w *fakeCluster) everyMinute(r *Reconciler, minutes int) {
	w.t.Helper()
	w.must(w.reconcile(r))
	for range minutes {
		w.clock = w.clock.Add(time.Minute)
		w.must(w.reconcile(r))
	}
}

func (w *fakeCluster) wantStalled(reason string, texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, reason, text)
		w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, text)
	}
	w.wantCondition(v1alpha1.ConditionReconciling, metav1.ConditionFalse, v1alpha1.ConditionStalled, "")
}

func (w *fakeCluster) wantNoProblem() {
	w.t.Helper()
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestAPodThatStaysTerminatingIsReported(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*corev1.Pod){
		"of this StatefulSet":       func(*corev1.Pod) {},
		"of an earlier StatefulSet": func(p *corev1.Pod) { p.OwnerReferences = nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := readyNetwork(t, onePod)
			pod := &w.pods()[0]
			pod.Finalizers = []string{"example.com/hold"}
			change(pod)
			w.must(w.api.Update(t.Context(), pod))
			w.must(w.api.Delete(t.Context(), pod))
			gracePeriodEnd := w.pods()[0].DeletionTimestamp.Time

			w.clock = gracePeriodEnd.Add(59 * time.Second)
			w.must(w.reconcile(r))
			w.wantNoProblem()

			w.clock = gracePeriodEnd.Add(time.Minute)
			w.must(w.reconcile(w.operator()))
			w.wantStalled(v1alpha1.ReasonPodStuck, "kubectl taint node machine-0", "example.com/hold", "kubectl patch pod demo-0")
		})
	}
}

func TestTheDeadlineOfAWaitSurvivesRestartsOfTheOperator(t *testing.T) {
	t.Parallel()
	w, _ := readyNetwork(t, onePod)
	w.killPod(0) // and the StatefulSet controller is down
	for range 5 {
		w.must(w.reconcile(w.operator()))
		w.wantNoProblem()
		w.clock = w.clock.Add(time.Minute)
	}

	r := w.operator()
	w.must(w.reconcile(r))
	w.wantStalled(v1alpha1.ReasonNoProgress, "0 of 1 pods exist", "kubectl describe statefulset demo")

	w.untilReady(r)
	w.rounds(r, 1)
	w.wantNoProblem()
	if progress := w.network().Status.Progress; progress != nil {
		t.Errorf("status.progress is %+v at rest", progress)
	}
}

func TestCatchingUpIsProgressOnlyWhileTheHeightGrows(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, onePod)
	var height, step uint64 = 1, 100
	r.Nodes = &bent{fakeCluster: w, node: func(_ string, n *chainclient.Node) {
		height += step
		n.State, n.Height = api.StateCatchingUp, height
	}}
	w.everyMinute(r, 7)
	w.wantNoProblem()

	step = 0
	w.everyMinute(r, 5)
	w.wantStalled(v1alpha1.ReasonNoProgress, "CatchingUp", "kubectl exec demo-0 -- posnet doctor")

	step = 100
	w.must(w.reconcile(r))
	w.wantNoProblem()
}

func TestOnlyTheProgressOfADownloadIsAMilestone(t *testing.T) {
	t.Parallel()
	download := &api.Download{Progress: "25 %", Problem: "a peer is slow"}
	v := &view.Pod{Node: &api.Node{Reason: api.ReasonJoiningBySnapshot, Message: "a peer is slow, at 25 %", Download: download}}
	if got := catchUpProgress(v); got != download.Progress {
		t.Errorf("the milestone is %q, want %q", got, download.Progress)
	}
}

func TestAlternatingBetweenStatesIsNoProgress(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, onePod)
	r.Nodes = &bent{fakeCluster: w, node: func(_ string, n *chainclient.Node) {
		n.State, n.Height = []string{api.StateStarting, api.StateCatchingUp}[w.clock.Minute()%2], 3
	}}
	w.everyMinute(r, 7)
	w.wantStalled(v1alpha1.ReasonNoProgress, "validator 0")
}

func TestWaitingForAnInvitationHasNoDeadline(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1}, join: {invitation: invitation}}`)
	r := w.operator()
	w.rounds(r, 3)
	w.everyMinute(r, 7)
	w.wantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonWaitingForInvitation, "")
}

// failingStatus are nodes that report on themselves, but not on the chain.
type failingStatus struct{ *fakeCluster }

func (failingStatus) Status(context.Context, string, string) (chainclient.Status, error) {
	return chainclient.Status{}, errDown
}

func TestTheErrorOfANodeReachesTheStatus(t *testing.T) {
	t.Parallel()
	for name, nodes := range map[string]func(*fakeCluster) Nodes{
		"its state":   func(w *fakeCluster) Nodes { return silentNodes{w} },
		"the chain":   func(w *fakeCluster) Nodes { return failingStatus{w} },
		"the account": func(w *fakeCluster) Nodes { return &bent{fakeCluster: w, account: func() error { return errDown }} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := readyNetwork(t, onePod)
			r.Nodes = nodes(w)
			w.everyMinute(r, 6)
			w.wantStalled(v1alpha1.ReasonNoProgress, errDown.Error(), "kubectl -n default ")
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
			w, r := readyNetwork(t, onePod)
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel = "debug" })
			w.before = func(call string) error {
				if call == c.call {
					return c.err()
				}
				return nil
			}
			_ = w.reconcile(r)
			w.wantNoProblem()

			w.clock = w.clock.Add(time.Minute)
			_ = w.reconcile(r)
			w.wantStalled(v1alpha1.ReasonReconcileFailing, "no luck", "kubectl ")
			w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

			writes := w.writes
			_ = w.reconcile(r)
			if w.writes != writes {
				t.Error("each new text of the error is written, and each write starts a reconcile")
			}

			w.before = nil
			w.must(w.reconcile(r))
			w.wantNoProblem()
		})
	}
}

func TestAFailingMaintenanceStepHasADeadline(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, onePod)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.before = func(call string) error {
		if strings.HasPrefix(call, "patch *v1.Secret") {
			return errors.New("the webhook is down")
		}
		return nil
	}
	for range 6 {
		_ = w.reconcile(r)
		w.clock = w.clock.Add(time.Minute)
	}
	w.wantStalled(v1alpha1.ReasonNoProgress, "the webhook is down")
}

func TestAFileSystemThatDoesNotGrowIsReported(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, onePod)
	c := w.volume(0)
	c.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue,
		LastTransitionTime: metav1.NewTime(w.clock),
	}}
	w.must(w.api.Status().Update(t.Context(), c))
	w.everyMinute(r, 5)
	w.wantStalled(v1alpha1.ReasonVolumeCannotGrow, "kubectl rollout restart statefulset/demo")
}

func TestAnInvalidKeyOfTheFaucetIsReported(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, `{validators: {replicas: 1}, faucet: {enabled: true}}`)
	faucet := &corev1.Secret{}
	w.get(desired.FaucetName(testName), faucet)
	faucet.Data = nil
	w.must(w.api.Update(t.Context(), faucet))
	w.must(w.reconcile(r))
	w.wantStalled(v1alpha1.ReasonFaucetMissing, desired.AccountKey)
}
