package controllers

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/continuity"
	"github.com/posnet/posnet/node/httpapi/api"
)

// begunChain is a cluster with brought keys whose status has a block, and whose nodes can lose the chain.
type begunChain struct {
	*fakeCluster
	r       *Reconciler
	reports map[int32]func(*chainclient.Node) // changes to what the nodes report, by ordinal
}

func newBegunChain(t *testing.T) *begunChain {
	t.Helper()
	w := &begunChain{
		fakeCluster: newFakeCluster(t, `{validators: {keysSecretRef: {name: keys}}, storage: {keepBlocks: 100}}`),
		reports:     map[int32]func(*chainclient.Node){},
	}
	w.restartOperator()
	w.untilReady(w.r)
	w.runFor(w.r, 2, HeightInterval)
	return w
}

func (w *begunChain) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

func (w *begunChain) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.fakeCluster.Node(ctx, host)
	if change := w.reports[int32(n.Ordinal)]; change != nil {
		change(&n)
	}
	return n, err
}

func (w *begunChain) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := w.fakeCluster.Status(ctx, host, token)
	n, _ := w.Node(ctx, host)
	s.Height = n.Height
	s.BlockHash, _ = w.BlockHash(ctx, host, token, n.Height)
	return s, err
}

func (w *begunChain) report(change func(*chainclient.Node), ordinals ...int32) {
	for _, ordinal := range ordinals {
		w.reports[ordinal] = change
	}
}

// failReconciles lets every list fail, until the status reports that.
func (w *begunChain) failReconciles() {
	w.before = func(call string) error {
		if strings.HasPrefix(call, "list") {
			return errors.New("timeout")
		}
		return nil
	}
	for range 2 {
		w.clock = w.clock.Add(time.Minute) // after which failures are a problem
		_ = w.reconcile(w.r)
	}
}

func withoutBlocks(n *chainclient.Node) { n.Height, n.Reason = 0, api.ReasonAwaitingChain }

func TestAChainThatNoPodHasIsLost(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	reached := w.network().Status.Height
	w.report(withoutBlocks, 0, 1, 2, 3)
	w.runFor(w.r, 1, time.Second)
	w.wantNoProblem()

	w.runFor(w.r, 2, continuity.LossTimeout)
	w.restartOperator()
	w.runFor(w.r, 1, time.Hour)
	w.wantStalled(v1alpha1.ReasonChainLost, "no pod or peer", "keep every volume")
	if status := w.network().Status; status.Height != 0 || status.HighestBlock.Height != reached {
		t.Errorf("the height is %d and the highest block %+v, want 0 and %d", status.Height, status.HighestBlock, reached)
	}
	if message := w.condition(v1alpha1.ConditionStalled).Message; strings.Contains(message, "delete") {
		t.Errorf("the status advises a deletion: %s", message)
	}

	clear(w.reports)
	w.runFor(w.r, 1, time.Second)
	w.wantNoProblem()
}

func TestPodsThatIgnorePrivatePeersHaveNotLostTheChain(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	w.report(func(n *chainclient.Node) {
		withoutBlocks(n)
		n.Warnings = []api.Warning{{Reason: api.WarningPeersArePrivate}}
	}, 0, 1, 2, 3)
	w.runFor(w.r, 3, continuity.LossTimeout)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "spec.private is true or false")
}

func TestOneNewPodThatAwaitsTheChainIsNoProblem(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	w.report(withoutBlocks, 3)
	w.runFor(w.r, 3, continuity.LossTimeout)
	w.wantNoProblem()
}

func TestTheSurvivorOfThreeLostVolumesIsNamed(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	w.down[w.pods()[0].Status.PodIP] = true
	for _, ordinal := range []int32{1, 2, 3} {
		w.loseVolume(ordinal)
	}
	w.report(withoutBlocks, 1, 2, 3)
	w.runFor(w.r, 3, continuity.LossTimeout)
	w.wantStalled(v1alpha1.ReasonChainLost, "bring back validator 0")

	clear(w.down)
	w.report(func(n *chainclient.Node) { n.State, n.Height = api.StateStarting, 0 }, 1, 2, 3) // they change their peer IDs
	w.runFor(w.r, 1, time.Second)
	w.wantStalled(v1alpha1.ReasonChainLost, "keep every volume")

	w.report(func(n *chainclient.Node) { n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity }, 1, 2, 3)
	w.runFor(w.r, 3, 3*time.Minute)
	w.wantStalled(v1alpha1.ReasonChainLost, "volumes of validators 1, 2 and 3", "survives at validator 0")
	if got := w.setting(desired.ResumeAboveKey); got != "" {
		t.Errorf("validators may resume: %q", got)
	}
}

func TestASecondChainIsReportedUntilAPersonAcceptsIt(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	w.forked = map[int32]bool{0: true, 1: true, 2: true, 3: true}
	w.report(func(n *chainclient.Node) { n.Height = 3 }, 0, 1, 2, 3)
	w.runFor(w.r, 2, continuity.LossTimeout)
	w.wantStalled(v1alpha1.ReasonChainLost, "the height has fallen")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDegraded, "ChainLost")
	if got := w.network().Status.Height; got != 3 {
		t.Errorf("the height is %d, want 3", got)
	}

	clear(w.reports) // it outgrows the first chain, and then prunes the evidence
	w.runFor(w.r, 1, time.Second)
	w.first = w.height()
	w.restartOperator()
	w.runFor(w.r, 2, HeightInterval)
	w.wantStalled(v1alpha1.ReasonChainLost, "second chain")

	n := w.network()
	n.Status.HighestBlock = nil
	w.must(w.api.Status().Update(t.Context(), n))
	w.runFor(w.r, 1, time.Second)
	w.wantNoProblem()
}

func TestASurvivorDoesNotVouchForASecondChainThatHasPrunedItsBlocks(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	recorded := *w.network().Status.HighestBlock
	w.down[w.pods()[0].Status.PodIP] = true
	w.forked = map[int32]bool{1: true, 2: true, 3: true}
	w.runFor(w.r, 2, time.Minute)

	clear(w.down)
	w.report(func(n *chainclient.Node) { n.Height = uint64(recorded.Height) }, 0)
	w.report(func(n *chainclient.Node) { n.FirstHeight = uint64(recorded.Height) + 1 }, 1, 2, 3)
	w.runFor(w.r, 2, HeightInterval)
	w.wantStalled(v1alpha1.ReasonChainLost, "second chain")
	if got := w.network().Status.HighestBlock.Hash; got != recorded.Hash {
		t.Errorf("the highest block is %s, want %s", got, recorded.Hash)
	}

	w.failReconciles()
	w.wantStalled(v1alpha1.ReasonChainLost, "every reconcile fails")
}

func TestPodsThatDisagreeOutrankEveryOtherProblem(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	w.forked[0] = true
	w.report(func(n *chainclient.Node) { n.State, n.Height = api.StateCatchingUp, 5 }, 0)
	w.deleteClaimInUse(1)
	w.runFor(w.r, 1, time.Second)
	w.wantStalled(v1alpha1.ReasonNodesDisagree, "validator 0 against validators 1, 2 and 3")

	w.down[w.pods()[0].Status.PodIP] = true
	w.restartOperator()
	w.runFor(w.r, 1, time.Second)
	w.wantStalled(v1alpha1.ReasonNodesDisagree, "not all of them can be compared")

	w.failReconciles()
	w.wantStalled(v1alpha1.ReasonNodesDisagree, "every reconcile fails")
}

func TestNoPodIsResetWhilePodsDisagree(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.operator()
	w.untilReady(r)
	w.forked[2] = true
	w.runFor(r, 2, time.Second)

	w.strand(2, affinityConflict)
	claim := w.claimAt(2)
	w.runFor(r, 3, 8*time.Minute)
	if !w.stillHas(claim) {
		t.Error("the only volume with the other chain is deleted")
	}
}

func TestNoValidatorIsResumedWhilePodsDisagree(t *testing.T) {
	t.Parallel()
	w := newBroughtKeys(t)
	w.forked[0] = true
	w.loseVolume(true)
	w.runFor(w.r, 3, time.Second)
	if got := w.permission(); got != "" {
		t.Errorf("the validator has the permission %q", got)
	}
}

func (w *fakeCluster) wantBegun(want string) {
	w.t.Helper()
	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	annotation, setting := genesis.Annotations[desired.BegunAnnotation], w.setting(desired.ChainBegunKey)
	if annotation != want || setting != want {
		w.t.Errorf("the annotation is %q and the setting %q, want %q", annotation, setting, want)
	}
}

func TestAnyOneRecordShowsThatTheChainHasBegun(t *testing.T) {
	t.Parallel()
	erasers := map[string]func(*begunChain){
		"status": func(w *begunChain) { w.loseStatus() },
		"pods":   func(w *begunChain) { w.report(withoutBlocks, 0, 1, 2, 3) },
		"genesis": func(w *begunChain) {
			w.editGenesisAnnotations(func(a map[string]string) { delete(a, desired.BegunAnnotation) })
		},
		"live": func(w *begunChain) { w.deleteObject(desired.LiveName(testName), &corev1.ConfigMap{}) },
	}
	for kept := range erasers {
		t.Run(kept, func(t *testing.T) {
			t.Parallel()
			w := newBegunChain(t)
			for name, erase := range erasers {
				if name != kept {
					erase(w)
				}
			}
			w.restartOperator()
			w.must(w.reconcile(w.r))
			w.wantBegun("true")
		})
	}
}

func TestTheFirstBlockIsRecordedDuringAPause(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.wantBegun("")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.runFor(r, 2, time.Second)
	w.wantBegun("true")
}

func TestARecreatedNetworkHasTheSettingBeforeItsStatefulSet(t *testing.T) {
	t.Parallel()
	w := newBegunChain(t)
	old := w.network()
	w.collectGarbage(old)
	w.loseStatus()
	w.after = func(string) error {
		if w.get(testName, &appsv1.StatefulSet{}) {
			w.wantBegun("true")
		}
		return nil
	}
	w.must(w.reconcile(w.operator()))
	w.set()
}

func TestANewGenesisIgnoresTheSettingOfAnEarlierChain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	left := desired.LiveConfig(desired.Input{Network: w.network(), Begun: strings.Repeat("ab", 32)})
	left.OwnerReferences = nil
	w.must(w.api.Create(t.Context(), left))
	w.must(w.reconcile(w.operator()))
	w.wantBegun("")
}

func TestKeysAtRiskDoNotHideALostChain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.deleteClaimInUse(3)
	for ordinal := range int32(3) {
		w.loseVolume(ordinal)
	}
	w.rounds(r, 4)

	w.wantStalled(v1alpha1.ReasonChainLost, "keep every volume")
	message := w.condition(v1alpha1.ConditionDegraded).Message
	if warning := strings.Index(message, "claim data-demo-3"); warning < 0 || warning > strings.Index(message, "lost the") {
		t.Errorf("the warning about the claim does not come first: %s", message)
	}
}

func TestALostChainIsRememberedWhileKeysAreAtRisk(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.untilReady(w.operator())
	chain := &begunChain{fakeCluster: w, reports: map[int32]func(*chainclient.Node){}}
	chain.restartOperator()
	w.runFor(chain.r, 2, HeightInterval)
	w.deleteClaimInUse(3)
	chain.report(withoutBlocks, 0, 1, 2, 3)
	w.runFor(chain.r, 3, continuity.LossTimeout)

	chain.restartOperator()
	w.runFor(chain.r, 1, time.Second)
	w.wantStalled(v1alpha1.ReasonChainLost, "no pod or peer", "claim data-demo-3")
}

func TestOneLostValidatorDoesNotHideThatNoPodHasTheChain(t *testing.T) {
	t.Parallel()
	w := &begunChain{
		fakeCluster: newFakeCluster(t, `{validators: {stakePolicy: Report}}`),
		reports:     map[int32]func(*chainclient.Node){},
	}
	w.restartOperator()
	w.untilReady(w.r)
	w.runFor(w.r, 2, HeightInterval)
	w.loseVolume(3)
	w.report(withoutBlocks, 0, 1, 2, 3)
	w.runFor(w.r, 5, continuity.LossTimeout)
	w.wantStalled(v1alpha1.ReasonChainLost, "no pod or peer")
}
