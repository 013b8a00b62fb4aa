package backup_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/archive/progress"
)

// moveBackup names a new location, whose archive has the blocks 20 to 25. The nodes have those from first on.
func moveBackup(w *fakecluster.BackedUpCluster, url string, first uint64) {
	w.T.Helper()
	w.First, w.BegunAt, w.Stored = first, 20, 25
	w.Declare(url)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.Settle()
	w.Wait(15 * time.Second)
}

func liveConfig(w *fakecluster.BackedUpCluster) *corev1.ConfigMap {
	live := &corev1.ConfigMap{}
	w.Get(desired.LiveName(fakecluster.Name), live)
	return live
}

// wantPruning checks the nodes' mark, the recorded end of the old archive, and the warning. "" means none.
func wantPruning(w *fakecluster.BackedUpCluster, archived uint64, movedAt int64, warning string) {
	w.T.Helper()
	w.WantArchived(archived)
	if got := desired.ArchivedOf(liveConfig(w)).MovedAt; got != movedAt {
		w.T.Errorf("the old archive is recorded to end at %d, want %d", got, movedAt)
	}

	status := w.Network().Status
	got := strings.Join(backup.WriterWarnings(status.Backup), "; ")
	isShown := strings.Contains(status.Warning, v1alpha1.ReasonBackupWarning)
	if !strings.Contains(got, warning) || isShown != (warning != "") {
		w.T.Errorf("the warning is %q with %q, want one with %q", status.Warning, got, warning)
	}
}

func TestAMovedBackupLetsNodesPruneOnceItJoinsTheOldOne(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	w.Change = func(s *progress.Status) { s.Held = &progress.Mark{} } // it is storing the earlier blocks
	moveBackup(w, "s3://books/b", 6)
	wantPruning(w, 0, 5, "")

	report(w, nil)
	wantPruning(w, 25, 0, "")

	w.First = 15
	w.RestartOperator()
	w.Settle()
	wantPruning(w, 25, 0, "")
}

func TestAMovedBackupThatDoesNotJoinHoldsPruningUntilKeepBlocksIsSet(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	moveBackup(w, "s3://books/b", 7)
	wantPruning(w, 0, 5, "spec.storage.keepBlocks")
	w.WantBackedUp("blocks 20 to 25")
	files := &corev1.ConfigMap{}
	if w.Get(fakecluster.VerifierName+"-files", files); files.Data["min-height"] != "25" {
		t.Errorf("the verification gets %v, want the minimum height 25", files.Data)
	}

	w.RestartOperator()
	w.Before = func(call string) error {
		if !strings.HasPrefix(call, "get") && !strings.HasPrefix(call, "list") {
			t.Errorf("a write at rest: %s", call)
		}
		return nil
	}
	for range 4 {
		w.Wait(15 * time.Second)
	}
	w.Before = nil

	moveBackup(w, "s3://books/c", 7) // it joins the second archive, but that cannot show the blocks either
	wantPruning(w, 0, 5, "spec.storage.keepBlocks")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks = new(int64(100)) })
	w.Settle()
	wantPruning(w, 25, 5, "")

	w.First = 20
	w.Settle()
	wantPruning(w, 25, 0, "")
}

func TestTheEndOfARemovedBackupIsRemembered(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.Settle()
	w.RestartOperator()
	moveBackup(w, "s3://books/b", 7)
	wantPruning(w, 0, 5, "spec.storage.keepBlocks")

	w.BegunAt = 1 // the owner has copied the missing blocks into it
	report(w, nil)
	wantPruning(w, 25, 0, "")
}

// The operator sees the same after a move under release 0.11.0.
func TestALateBackupWithoutARecordedMoveLetsNodesPrune(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, fakecluster.OneValidator)
	moveBackup(w, "s3://books/b", 7)
	w.RestartOperator()
	w.Settle()
	wantPruning(w, 25, 0, "")
}

func TestTheMarkOfAWriterBeforeRelease0110LetsNoNodePrune(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	report(w, func(s *progress.Status) { s.Desks = nil })
	wantPruning(w, 0, 0, "spec.image")

	report(w, func(s *progress.Status) { s.Listed = false }) // the new writer cannot read the archive
	w.RestartOperator()
	w.Settle()
	w.WantArchived(0)
	if keep := w.Setting(desired.KeepBlocksKey); keep != "" {
		t.Errorf("a node of the old image may prune all but %s blocks", keep)
	}

	report(w, nil)
	wantPruning(w, 5, 0, "")
	if keep := w.Setting(desired.KeepBlocksKey); keep != "100" {
		t.Errorf("after the new writer's report, nodes keep %q blocks", keep)
	}
}

func TestAMarkThatTheOperatorOfRelease0110HasWithheldIsDropped(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewHealthyBackup(t)
	live := liveConfig(w)
	delete(live.Data, desired.KeepBlocksKey)
	w.Must(w.API.Update(t.Context(), live))

	w.Silent = true
	w.RestartOperator()
	w.Settle()
	w.WantArchived(0)
}
