package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

func newHealthyBackup(t *testing.T) *backedUpCluster {
	t.Helper()
	w := newBackedUpCluster(t, oneValidator)
	w.declare("s3://books/a")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.settle()
	w.wantBackedUp("blocks 1 to 5")
	return w
}

// report lets the writer's next answers reach the status and the nodes.
func (w *backedUpCluster) report(change func(*progress.Status)) {
	w.t.Helper()
	w.change = change
	w.wait(15 * time.Second)
	w.wait(0)
}

func TestAnEmptiedBackupIsNotBackedUpUntilItIsFilledWhateverRestarts(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)

	w.report(func(s *progress.Status) { s.FirstHeight, s.Height = 0, 0 })
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonBehind, "has reached block 5 before")
	w.wantArchived(0)
	if !w.get(verifierName, &batchv1.CronJob{}) {
		t.Error("the verification is removed")
	}

	w.restartOperator()
	w.report(func(s *progress.Status) { s.Height = 4 })
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonBehind, "has reached block 5 before")

	w.restartOperator()
	w.report(func(s *progress.Status) { s.FirstHeight, s.Height = 7, 9 }) // it has begun again with a snapshot
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonGap, "has begun at block 1 before")

	w.report(func(s *progress.Status) { s.Height, s.UncheckedBlocks = 9, 8 })
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonGap, "has not checked")

	w.report(func(s *progress.Status) { s.Height = 9 })
	w.wantBackedUp("blocks 1 to 9")
	if previous := w.network().Status.Backup.Previous; previous != nil {
		t.Errorf("the status still has %+v", previous)
	}
}

func TestTheNodesLearnOfAHoleAtOnceWhileTheBackupGrows(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)

	w.report(func(s *progress.Status) {
		s.FirstHeight, s.Height, s.Gap, s.Filling = 0, 9, &progress.Gap{First: 3, Last: 4}, true
		s.Held = &progress.Mark{Height: 2, Hash: s.Hash}
	})
	w.wantCondition(backedUp, metav1.ConditionFalse, v1alpha1.ReasonGap, "blocks 3 to 4 are missing")
	w.wantArchived(2)
}

func TestWarningsStayVisibleWithoutFailingTheBackupOrTheNetwork(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	other := chain.Sum([]byte("other"))
	wantWarning := func(want string) {
		t.Helper()
		w.wantNoProblem()
		if got := w.network().Status.Warning; got != want {
			t.Errorf("status.warning is %q, want %q", got, want)
		}
	}

	for _, warning := range []string{"a second writer is at block 8", "a second writer is at block 12"} {
		w.report(func(s *progress.Status) { s.Warnings = []string{warning} })
		w.wantBackedUp(warning)
	}
	wantWarning(v1alpha1.ReasonBackupWarning)
	wantOneEvent(t, w.r, "Warning", "BackupWarning a second writer")

	w.report(func(s *progress.Status) { s.OtherChains = []chain.Hash{other} })
	w.wantBackedUp(other.String())
	wantOneEvent(t, w.r, "Warning", "OtherChain", other.String(), "spec.restore")

	w.silent = true
	w.restartOperator()
	w.wait(time.Minute)
	wantWarning(v1alpha1.ReasonOtherChain)

	w.silent = false
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.OtherChains = v1alpha1.OtherChainsAllow })
	w.wait(0)
	wantWarning("")
}
