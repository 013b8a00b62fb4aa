package volumes_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/httpapi/api"
)

// appliedAgain is a network that Git has created with the spec.restore of an earlier loss, whose Secret is gone.
func appliedAgain(t *testing.T) *fakecluster.Restorable {
	t.Helper()
	w := fakecluster.LostCluster(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.IdentitySecret = "demo-restore" })
	releaseOldVolume(w.Cluster)
	w.Run(2, time.Second)
	w.InitContainers(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}})
	return w
}

func TestARestoreThatCannotBeginNamesTheOldVolumes(t *testing.T) {
	t.Parallel()
	w := appliedAgain(t)
	w.Run(4, time.Minute)
	w.WantStalled(v1alpha1.ReasonOldVolumes, "PersistentVolumes old", "--volumes", "demo-restore")
}

func TestARestoreOnVolumesWithTheLedgerIsCalledNeedless(t *testing.T) {
	t.Parallel()
	w := appliedAgain(t)
	bindVolume(w.Cluster, "data-demo-0", fakecluster.RetainPolicy)
	setMark(w.Cluster, "data-demo-0", retained.Mark{Role: retained.Validator, Claim: "data-demo-0", Chain: w.ChainGenesis.Hash().String()})
	w.Run(4, time.Minute)
	w.WantStalled(v1alpha1.ReasonOldVolumes, "remove spec.restore")
}

func TestARestoreGoesOnBesideOldVolumesAndNamesThemBeforeALossIsAccepted(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostCluster(t)
	releaseOldVolume(w.Cluster)
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.WantNoProblem()

	w.UntilRestored()
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRestored, "PersistentVolumes old")
	w.ReplaceAll()
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumOnline, "")
}

func TestARecoveryWithoutAGenesisNamesTheOldVolumes(t *testing.T) {
	t.Parallel()
	old := fakecluster.NewRecoverable(t, `{}`)
	record := old.Plan(old.LoseVolumes(2, 3)...)

	w := &fakecluster.Recoverable{Cluster: fakecluster.New(t, `{}`)}
	w.RestartOperator()
	releaseOldVolume(w.Cluster)
	w.Declare(record)
	w.Run(4, time.Minute)
	w.WantStalled(v1alpha1.ReasonOldVolumes, "PersistentVolumes old", "--volumes")
	w.WantGeneses(0)
}

// The volumes of a return may be newer than the genesis and the records of its saved file.
func TestNodesThatStillOpenTheirStoresHaveLostNoKeys(t *testing.T) {
	t.Parallel()
	w := &fakecluster.BegunChain{Cluster: fakecluster.New(t, `{}`), Reports: map[int32]func(*chainclient.Node){}}
	w.UntilReady(w.Operator())
	w.Recreate(``)
	for ordinal := range int32(4) {
		w.LoseVolume(ordinal)
	}
	w.Report(func(n *chainclient.Node) { n.State, n.Height = api.StateStarting, 0 }, 0, 1, 2, 3)
	w.RestartOperator()
	w.Rounds(w.R, 4)
	if got := w.Condition(v1alpha1.ConditionDegraded); got.Reason == v1alpha1.ReasonChainLost {
		t.Errorf("while they start: %s", got.Message)
	}

	clear(w.Reports)
	w.Rounds(w.R, 2)
	w.WantStalled(v1alpha1.ReasonChainLost, "")
}
