package controllers

import (
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

// reportPrunable makes all nodes report disks of 10Gi, with so many Gi used and prunable.
func (w *fakeCluster) reportPrunable(used, prunable int64) {
	for ordinal := range desired.Replicas(w.network()) {
		w.fill(ordinal, used, 10, 0)
		disk := w.room[ordinal]
		disk.StateBytes, disk.PrunableBytes = new(uint64(0)), new(uint64(prunable*gi))
		w.room[ordinal] = disk
	}
}

func (w *fakeCluster) wantWarning(want string) {
	w.t.Helper()
	if got := w.network().Status.Warning; got != want {
		w.t.Errorf("the warning is %q, want %q: %s", got, want, w.condition(v1alpha1.ConditionStorageSufficient).Message)
	}
}

func TestAVolumeThatFillsIsAWarningUntilSomethingMakesRoom(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.reportPrunable(7, 0)
	w.runFor(r, 1, time.Second)
	w.wantWarning(v1alpha1.ReasonVolumeFilling)
	w.wantCondition(v1alpha1.ConditionStorageSufficient, metav1.ConditionFalse, v1alpha1.ReasonVolumeFilling, "set spec.backup")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "StorageSufficient")
	wantOneEvent(t, r, "Warning VolumeFilling", "60 % full")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.MaxSize = new(resource.MustParse("20Gi")) })
	w.runFor(r, 1, time.Second)
	w.wantWarning("")

	// A storage class without expansion shows long before the volumes are to grow.
	w.admit = func(name string, _ client.Object) error {
		if name != "persistentvolumeclaims" {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource(name), "data", errors.New("the storageclass must support resize"))
	}
	w.runFor(r, 1, volumes.GrowRetryInterval)
	w.wantCondition(v1alpha1.ConditionStorageSufficient, metav1.ConditionFalse, v1alpha1.ReasonVolumeFilling, "must support resize")
	w.wantSizes("10Gi", "10Gi", "10Gi", "10Gi")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks = new(int64(100)) })
	w.reportPrunable(7, 6)
	w.runFor(r, 1, time.Second)
	w.wantWarning("")
}

func TestNodesMayUseAllThatTheirVolumesHaveGot(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, oneValidator)
	r := w.operator()
	w.untilReady(r)
	w.hold(0, "500Gi")
	w.runFor(r, 1, time.Second)
	if got, want := w.setting(desired.DiskSizeKey), fmt.Sprint(500*gi); got != want {
		t.Errorf("nodes may use %s bytes, want %s", got, want)
	}
}

func TestNodesMayPruneWhatTheBackupHasEvenWhileItFails(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{}`)
	wantKept := func(when, want string) {
		t.Helper()
		w.wait(time.Minute)
		w.wait(time.Minute)
		w.wait(0)
		if got := w.setting(desired.KeepBlocksKey); got != want {
			t.Errorf("%s, nodes keep %q blocks, want %q", when, got, want)
		}
	}
	w.reportPrunable(7, 6)

	w.declare("s3://books/web")
	wantKept("before the writer has reported", "100")
	if got := w.archived(); got != desired.NothingArchived {
		t.Errorf("before the writer has reported, nodes are told that %q is archived", got)
	}
	w.settle()
	wantKept("while the backup is current", "100")
	w.wantWarning("")

	w.problem = "access denied"
	w.reportPrunable(7, 0)
	wantKept("while it fails", "100")
	w.wantArchived(5)
	w.wantCondition(v1alpha1.ConditionStorageSufficient, metav1.ConditionFalse, v1alpha1.ReasonVolumeFilling, "repair the backup")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	wantKept("without a backup", "")
	if got := w.archived(); got != desired.NothingArchived {
		t.Errorf("a node that has yet to read that is told that %q is archived", got)
	}
}
