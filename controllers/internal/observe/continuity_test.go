package observe_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/continuity"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/httpapi/api"
)

// failReconciles lets every list fail, until the status reports that.
func failReconciles(w *fakecluster.BegunChain) {
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "list") {
			return errors.New("timeout")
		}
		return nil
	}
	for range 2 {
		w.Clock = w.Clock.Add(time.Minute) // after which failures are a problem
		_ = w.Reconcile(w.R)
	}
}

func withoutBlocks(n *chainclient.Node) { n.Height, n.Reason = 0, api.ReasonAwaitingChain }

func TestAChainThatNoPodHasIsLost(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	reached := w.Network().Status.Height
	w.Report(withoutBlocks, 0, 1, 2, 3)
	w.RunFor(w.R, 1, time.Second)
	w.WantNoProblem()

	w.RunFor(w.R, 2, continuity.LossTimeout)
	w.RestartOperator()
	w.RunFor(w.R, 1, time.Hour)
	w.WantStalled(v1alpha1.ReasonChainLost, "no pod or peer", "keep every volume")
	if status := w.Network().Status; status.Height != 0 || status.HighestBlock.Height != reached {
		t.Errorf("the height is %d and the highest block %+v, want 0 and %d", status.Height, status.HighestBlock, reached)
	}
	if message := w.Condition(v1alpha1.ConditionStalled).Message; strings.Contains(message, "delete") {
		t.Errorf("the status advises a deletion: %s", message)
	}

	clear(w.Reports)
	w.RunFor(w.R, 1, time.Second)
	w.WantNoProblem()
}

func TestPodsThatIgnorePrivatePeersHaveNotLostTheChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	w.Report(func(n *chainclient.Node) {
		withoutBlocks(n)
		n.Warnings = []api.Warning{{Reason: api.WarningPeersArePrivate}}
	}, 0, 1, 2, 3)
	w.RunFor(w.R, 3, continuity.LossTimeout)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "spec.private is true or false")
}

func TestOneNewPodThatAwaitsTheChainIsNoProblem(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	w.Report(withoutBlocks, 3)
	w.RunFor(w.R, 3, continuity.LossTimeout)
	w.WantNoProblem()
}

func TestTheSurvivorOfThreeLostVolumesIsNamed(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	w.Down[w.Pods()[0].Status.PodIP] = true
	for _, ordinal := range []int32{1, 2, 3} {
		w.LoseVolume(ordinal)
	}
	w.Report(withoutBlocks, 1, 2, 3)
	w.RunFor(w.R, 3, continuity.LossTimeout)
	w.WantStalled(v1alpha1.ReasonChainLost, "bring back validator 0")

	clear(w.Down)
	w.Report(func(n *chainclient.Node) { n.State, n.Height = api.StateStarting, 0 }, 1, 2, 3) // they change their peer IDs
	w.RunFor(w.R, 1, time.Second)
	w.WantStalled(v1alpha1.ReasonChainLost, "keep every volume")

	w.Report(func(n *chainclient.Node) { n.State, n.Reason = api.StateStopped, api.ReasonDoubleIdentity }, 1, 2, 3)
	w.RunFor(w.R, 3, 3*time.Minute)
	w.WantStalled(v1alpha1.ReasonChainLost, "volumes of validators 1, 2 and 3", "survives at validator 0")
	if got := w.Setting(desired.ResumeAboveKey); got != "" {
		t.Errorf("validators may resume: %q", got)
	}
}

func TestASecondChainIsReportedUntilAPersonAcceptsIt(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	w.Forked = map[int32]bool{0: true, 1: true, 2: true, 3: true}
	w.Report(func(n *chainclient.Node) { n.Height = 3 }, 0, 1, 2, 3)
	w.RunFor(w.R, 2, continuity.LossTimeout)
	w.WantStalled(v1alpha1.ReasonChainLost, "the height has fallen")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDegraded, "ChainLost")
	if got := w.Network().Status.Height; got != 3 {
		t.Errorf("the height is %d, want 3", got)
	}

	clear(w.Reports) // it outgrows the first chain, and then prunes the evidence
	w.RunFor(w.R, 1, time.Second)
	w.First = w.Height()
	w.RestartOperator()
	w.RunFor(w.R, 2, controllers.HeightInterval)
	w.WantStalled(v1alpha1.ReasonChainLost, "second chain")

	n := w.Network()
	n.Status.HighestBlock = nil
	w.Must(w.API.Status().Update(t.Context(), n))
	w.RunFor(w.R, 1, time.Second)
	w.WantNoProblem()
}

func TestASurvivorDoesNotVouchForASecondChainThatHasPrunedItsBlocks(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	recorded := *w.Network().Status.HighestBlock
	w.Down[w.Pods()[0].Status.PodIP] = true
	w.Forked = map[int32]bool{1: true, 2: true, 3: true}
	w.RunFor(w.R, 2, time.Minute)

	clear(w.Down)
	w.Report(func(n *chainclient.Node) { n.Height = uint64(recorded.Height) }, 0)
	w.Report(func(n *chainclient.Node) { n.FirstHeight = uint64(recorded.Height) + 1 }, 1, 2, 3)
	w.RunFor(w.R, 2, controllers.HeightInterval)
	w.WantStalled(v1alpha1.ReasonChainLost, "second chain")
	if got := w.Network().Status.HighestBlock.Hash; got != recorded.Hash {
		t.Errorf("the highest block is %s, want %s", got, recorded.Hash)
	}

	failReconciles(w)
	w.WantStalled(v1alpha1.ReasonChainLost, "every reconcile fails")
}

func TestPodsThatDisagreeOutrankEveryOtherProblem(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	w.Forked[0] = true
	w.Report(func(n *chainclient.Node) { n.State, n.Height = api.StateCatchingUp, 5 }, 0)
	w.DeleteClaimInUse(1)
	w.RunFor(w.R, 1, time.Second)
	w.WantStalled(v1alpha1.ReasonNodesDisagree, "validator 0 against validators 1, 2 and 3")

	w.Down[w.Pods()[0].Status.PodIP] = true
	w.RestartOperator()
	w.RunFor(w.R, 1, time.Second)
	w.WantStalled(v1alpha1.ReasonNodesDisagree, "not all of them can be compared")

	failReconciles(w)
	w.WantStalled(v1alpha1.ReasonNodesDisagree, "every reconcile fails")
}

func TestNoPodIsResetWhilePodsDisagree(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replaceLostAfter: 15m}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Forked[2] = true
	w.RunFor(r, 2, time.Second)

	w.Strand(2, fakecluster.AffinityConflict)
	claim := w.ClaimAt(2)
	w.RunFor(r, 3, 8*time.Minute)
	if !w.StillHas(claim) {
		t.Error("the only volume with the other chain is deleted")
	}
}

func TestNoValidatorIsResumedWhilePodsDisagree(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBroughtKeys(t)
	w.Forked[0] = true
	w.LoseVolume(true)
	w.RunFor(w.R, 3, time.Second)
	if got := w.Permission(); got != "" {
		t.Errorf("the validator has the permission %q", got)
	}
}

func wantBegun(w *fakecluster.Cluster, want string) {
	w.T.Helper()
	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	annotation, setting := genesis.Annotations[desired.BegunAnnotation], w.Setting(desired.ChainBegunKey)
	if annotation != want || setting != want {
		w.T.Errorf("the annotation is %q and the setting %q, want %q", annotation, setting, want)
	}
}

func TestAnyOneRecordShowsThatTheChainHasBegun(t *testing.T) {
	t.Parallel()
	erasers := map[string]func(*fakecluster.BegunChain){
		"status": func(w *fakecluster.BegunChain) { w.LoseStatus() },
		"pods":   func(w *fakecluster.BegunChain) { w.Report(withoutBlocks, 0, 1, 2, 3) },
		"genesis": func(w *fakecluster.BegunChain) {
			w.EditGenesisAnnotations(func(a map[string]string) { delete(a, desired.BegunAnnotation) })
		},
		"live": func(w *fakecluster.BegunChain) {
			w.DeleteObject(desired.LiveName(fakecluster.Name), &corev1.ConfigMap{})
		},
	}
	for kept := range erasers {
		t.Run(kept, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewBegunChain(t)
			for name, erase := range erasers {
				if name != kept {
					erase(w)
				}
			}
			w.RestartOperator()
			w.Must(w.Reconcile(w.R))
			wantBegun(w.Cluster, "true")
		})
	}
}

func TestTheFirstBlockIsRecordedDuringAPause(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	wantBegun(w, "")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.RunFor(r, 2, time.Second)
	wantBegun(w, "true")
}

func TestARecreatedNetworkHasTheSettingBeforeItsStatefulSet(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBegunChain(t)
	old := w.Network()
	w.CollectGarbage(old)
	w.LoseStatus()
	w.After = func(string) error {
		if w.Get(fakecluster.Name, &appsv1.StatefulSet{}) {
			wantBegun(w.Cluster, "true")
		}
		return nil
	}
	w.Must(w.Reconcile(w.Operator()))
	w.Set()
}

func TestANewGenesisIgnoresTheSettingOfAnEarlierChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	left := desired.LiveConfig(desired.Input{Network: w.Network(), Begun: strings.Repeat("ab", 32)})
	left.OwnerReferences = nil
	w.Must(w.API.Create(t.Context(), left))
	w.Must(w.Reconcile(w.Operator()))
	wantBegun(w, "")
}

func TestKeysAtRiskDoNotHideALostChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.DeleteClaimInUse(3)
	for ordinal := range int32(3) {
		w.LoseVolume(ordinal)
	}
	w.Rounds(r, 4)

	w.WantStalled(v1alpha1.ReasonChainLost, "keep every volume")
	message := w.Condition(v1alpha1.ConditionDegraded).Message
	if warning := strings.Index(message, "claim data-demo-3"); warning < 0 || warning > strings.Index(message, "lost the") {
		t.Errorf("the warning about the claim does not come first: %s", message)
	}
}

func TestALostChainIsRememberedWhileKeysAreAtRisk(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	chain := &fakecluster.BegunChain{Cluster: w, Reports: map[int32]func(*chainclient.Node){}}
	chain.RestartOperator()
	w.RunFor(chain.R, 2, controllers.HeightInterval)
	w.DeleteClaimInUse(3)
	chain.Report(withoutBlocks, 0, 1, 2, 3)
	w.RunFor(chain.R, 3, continuity.LossTimeout)

	chain.RestartOperator()
	w.RunFor(chain.R, 1, time.Second)
	w.WantStalled(v1alpha1.ReasonChainLost, "no pod or peer", "claim data-demo-3")
}

func TestOneLostValidatorDoesNotHideThatNoPodHasTheChain(t *testing.T) {
	t.Parallel()
	w := &fakecluster.BegunChain{
		Cluster: fakecluster.New(t, `{validators: {stakePolicy: Report}}`),
		Reports: map[int32]func(*chainclient.Node){},
	}
	w.RestartOperator()
	w.UntilReady(w.R)
	w.RunFor(w.R, 2, controllers.HeightInterval)
	w.LoseVolume(3)
	w.Report(withoutBlocks, 0, 1, 2, 3)
	w.RunFor(w.R, 5, continuity.LossTimeout)
	w.WantStalled(v1alpha1.ReasonChainLost, "no pod or peer")
}
