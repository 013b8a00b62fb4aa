package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/httpapi/api"
)

// appliedAgain is a network that Git has created with the spec.restore of an earlier loss, whose Secret is gone.
func appliedAgain(t *testing.T) *restorable {
	t.Helper()
	w := lostCluster(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.IdentitySecret = "demo-restore" })
	w.releaseOldVolume()
	w.run(2, time.Second)
	w.initContainers(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}})
	return w
}

func TestARestoreThatCannotBeginNamesTheOldVolumes(t *testing.T) {
	t.Parallel()
	w := appliedAgain(t)
	w.run(4, time.Minute)
	w.wantStalled(v1alpha1.ReasonOldVolumes, "PersistentVolumes old", "--volumes", "demo-restore")
}

func TestARestoreOnVolumesWithTheLedgerIsCalledNeedless(t *testing.T) {
	t.Parallel()
	w := appliedAgain(t)
	w.bindVolume("data-demo-0", retainPolicy)
	w.setMark("data-demo-0", retained.Mark{Role: retained.Validator, Claim: "data-demo-0", Chain: w.genesis.Hash().String()})
	w.run(4, time.Minute)
	w.wantStalled(v1alpha1.ReasonOldVolumes, "remove spec.restore")
}

func TestARestoreGoesOnBesideOldVolumesAndNamesThemBeforeALossIsAccepted(t *testing.T) {
	t.Parallel()
	w := lostCluster(t)
	w.releaseOldVolume()
	w.restoreTreasury()
	w.run(3, time.Second)
	w.wantNoProblem()

	w.untilRestored()
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRestored, "PersistentVolumes old")
	w.replaceAll()
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
}

func TestARecoveryWithoutAGenesisNamesTheOldVolumes(t *testing.T) {
	t.Parallel()
	old := newRecoverable(t, `{}`)
	record := old.plan(old.loseVolumes(2, 3)...)

	w := &recoverable{fakeCluster: newFakeCluster(t, `{}`)}
	w.restartOperator()
	w.releaseOldVolume()
	w.declare(record)
	w.run(4, time.Minute)
	w.wantStalled(v1alpha1.ReasonOldVolumes, "PersistentVolumes old", "--volumes")
	w.wantGeneses(0)
}

// The volumes of a return may be newer than the genesis and the records of its saved file.
func TestNodesThatStillOpenTheirStoresHaveLostNoKeys(t *testing.T) {
	t.Parallel()
	w := &begunChain{fakeCluster: newFakeCluster(t, `{}`), reports: map[int32]func(*chainclient.Node){}}
	w.untilReady(w.operator())
	w.recreate(``)
	for ordinal := range int32(4) {
		w.loseVolume(ordinal)
	}
	w.report(func(n *chainclient.Node) { n.State, n.Height = api.StateStarting, 0 }, 0, 1, 2, 3)
	w.restartOperator()
	w.rounds(w.r, 4)
	if got := w.condition(v1alpha1.ConditionDegraded); got.Reason == v1alpha1.ReasonChainLost {
		t.Errorf("while they start: %s", got.Message)
	}

	clear(w.reports)
	w.rounds(w.r, 2)
	w.wantStalled(v1alpha1.ReasonChainLost, "")
}
