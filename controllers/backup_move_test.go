package controllers

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/node/archive/progress"
)

// moveBackup names a new location, whose archive has the blocks 20 to 25. The nodes have those from first on.
func (w *backedUpCluster) moveBackup(url string, first uint64) {
	w.t.Helper()
	w.first, w.begunAt, w.stored = first, 20, 25
	w.declare(url)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup.Verify = &v1alpha1.VerifySpec{} })
	w.settle()
	w.wait(15 * time.Second)
}

func (w *backedUpCluster) liveConfig() *corev1.ConfigMap {
	live := &corev1.ConfigMap{}
	w.get(desired.LiveName(testName), live)
	return live
}

// wantPruning checks the nodes' mark, the recorded end of the old archive, and the warning. "" means none.
func (w *backedUpCluster) wantPruning(archived uint64, movedAt int64, warning string) {
	w.t.Helper()
	w.wantArchived(archived)
	if got := desired.ArchivedOf(w.liveConfig()).MovedAt; got != movedAt {
		w.t.Errorf("the old archive is recorded to end at %d, want %d", got, movedAt)
	}

	status := w.network().Status
	got := strings.Join(backup.WriterWarnings(status.Backup), "; ")
	isShown := strings.Contains(status.Warning, v1alpha1.ReasonBackupWarning)
	if !strings.Contains(got, warning) || isShown != (warning != "") {
		w.t.Errorf("the warning is %q with %q, want one with %q", status.Warning, got, warning)
	}
}

func TestAMovedBackupLetsNodesPruneOnceItJoinsTheOldOne(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	w.change = func(s *progress.Status) { s.Held = &progress.Mark{} } // it is storing the earlier blocks
	w.moveBackup("s3://books/b", 6)
	w.wantPruning(0, 5, "")

	w.report(nil)
	w.wantPruning(25, 0, "")

	w.first = 15
	w.restartOperator()
	w.settle()
	w.wantPruning(25, 0, "")
}

func TestAMovedBackupThatDoesNotJoinHoldsPruningUntilKeepBlocksIsSet(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	w.moveBackup("s3://books/b", 7)
	w.wantPruning(0, 5, "spec.storage.keepBlocks")
	w.wantBackedUp("blocks 20 to 25")
	files := &corev1.ConfigMap{}
	if w.get(verifierName+"-files", files); files.Data["min-height"] != "25" {
		t.Errorf("the verification gets %v, want the minimum height 25", files.Data)
	}

	w.restartOperator()
	w.before = func(call string) error {
		if !strings.HasPrefix(call, "get") && !strings.HasPrefix(call, "list") {
			t.Errorf("a write at rest: %s", call)
		}
		return nil
	}
	for range 4 {
		w.wait(15 * time.Second)
	}
	w.before = nil

	w.moveBackup("s3://books/c", 7) // it joins the second archive, but that cannot show the blocks either
	w.wantPruning(0, 5, "spec.storage.keepBlocks")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks = new(int64(100)) })
	w.settle()
	w.wantPruning(25, 5, "")

	w.first = 20
	w.settle()
	w.wantPruning(25, 0, "")
}

func TestTheEndOfARemovedBackupIsRemembered(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	w.settle()
	w.restartOperator()
	w.moveBackup("s3://books/b", 7)
	w.wantPruning(0, 5, "spec.storage.keepBlocks")

	w.begunAt = 1 // the owner has copied the missing blocks into it
	w.report(nil)
	w.wantPruning(25, 0, "")
}

// The operator sees the same after a move under release 0.11.0.
func TestALateBackupWithoutARecordedMoveLetsNodesPrune(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, oneValidator)
	w.moveBackup("s3://books/b", 7)
	w.restartOperator()
	w.settle()
	w.wantPruning(25, 0, "")
}

func TestTheMarkOfAWriterBeforeRelease0110LetsNoNodePrune(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	w.report(func(s *progress.Status) { s.Desks = nil })
	w.wantPruning(0, 0, "spec.image")

	w.report(func(s *progress.Status) { s.Listed = false }) // the new writer cannot read the archive
	w.restartOperator()
	w.settle()
	w.wantArchived(0)
	if keep := w.setting(desired.KeepBlocksKey); keep != "" {
		t.Errorf("a node of the old image may prune all but %s blocks", keep)
	}

	w.report(nil)
	w.wantPruning(5, 0, "")
	if keep := w.setting(desired.KeepBlocksKey); keep != "100" {
		t.Errorf("after the new writer's report, nodes keep %q blocks", keep)
	}
}

func TestAMarkThatTheOperatorOfRelease0110HasWithheldIsDropped(t *testing.T) {
	t.Parallel()
	w := newHealthyBackup(t)
	live := w.liveConfig()
	delete(live.Data, desired.KeepBlocksKey)
	w.must(w.api.Update(t.Context(), live))

	w.silent = true
	w.restartOperator()
	w.settle()
	w.wantArchived(0)
}
