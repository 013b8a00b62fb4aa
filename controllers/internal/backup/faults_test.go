package backup_test

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// report lets the writer's next answers reach the status and the nodes.
func report(w *fakecluster.BackedUpCluster, change func(*progress.Status)) {
	w.T.Helper()
	w.Change = change
	w.Wait(15 * time.Second)
	w.Wait(0)
}

func TestAnEmptiedBackupIsNotBackedUpUntilItIsFilledWhateverRestarts(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)

	report(w, func(s *progress.Status) { s.FirstHeight, s.Height = 0, 0 })
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonBehind, "has reached block 5 before")
	w.WantArchived(0)
	if !w.Get(fakecluster.VerifierName, &batchv1.CronJob{}) {
		t.Error("the verification is removed")
	}

	w.RestartOperator()
	report(w, func(s *progress.Status) { s.Height = 4 })
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonBehind, "has reached block 5 before")

	w.RestartOperator()
	report(w, func(s *progress.Status) { s.FirstHeight, s.Height = 7, 9 }) // it has begun again with a snapshot
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonGap, "has begun at block 1 before")

	report(w, func(s *progress.Status) { s.Height, s.UncheckedBlocks = 9, 8 })
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonGap, "has not checked")

	report(w, func(s *progress.Status) { s.Height = 9 })
	w.WantBackedUp("blocks 1 to 9")
	if previous := w.Network().Status.Backup.Previous; previous != nil {
		t.Errorf("the status still has %+v", previous)
	}
}

func TestTheNodesLearnOfAHoleAtOnceWhileTheBackupGrows(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)

	report(w, func(s *progress.Status) {
		s.FirstHeight, s.Height, s.Gap, s.Filling = 0, 9, &progress.Gap{First: 3, Last: 4}, true
		s.Held = &progress.Mark{Height: 2, Hash: s.Hash}
	})
	w.WantCondition(fakecluster.BackedUp, metav1.ConditionFalse, v1alpha1.ReasonGap, "blocks 3 to 4 are missing")
	w.WantArchived(2)
}

func TestWarningsStayVisibleWithoutFailingTheBackupOrTheNetwork(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	other := chain.Sum([]byte("other"))
	wantWarning := func(want string) {
		t.Helper()
		w.WantNoProblem()
		if got := w.Network().Status.Warning; got != want {
			t.Errorf("status.warning is %q, want %q", got, want)
		}
	}

	for _, warning := range []string{"a second writer is at block 8", "a second writer is at block 12"} {
		report(w, func(s *progress.Status) { s.Warnings = []string{warning} })
		w.WantBackedUp(warning)
	}
	wantWarning(v1alpha1.ReasonBackupWarning)
	fakecluster.WantOneEvent(t, w.R, "Warning", "BackupWarning a second writer")

	report(w, func(s *progress.Status) { s.OtherChains = []chain.Hash{other} })
	w.WantBackedUp(other.String())
	fakecluster.WantOneEvent(t, w.R, "Warning", "OtherChain", other.String(), "spec.restore")

	w.Silent = true
	w.RestartOperator()
	w.Wait(time.Minute)
	wantWarning(v1alpha1.ReasonOtherChain)

	w.Silent = false
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.OtherChains = v1alpha1.OtherChainsAllow })
	w.Wait(0)
	wantWarning("")
}
