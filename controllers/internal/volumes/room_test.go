package volumes_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

// reportPrunable makes all nodes report disks of 10Gi, with so many Gi used and prunable.
func reportPrunable(w *fakecluster.Cluster, used, prunable int64) {
	for ordinal := range desired.Replicas(w.Network()) {
		fill(w, ordinal, used, 10, 0)
		disk := w.Room[ordinal]
		disk.StateBytes, disk.PrunableBytes = new(uint64(0)), new(uint64(prunable*gi))
		w.Room[ordinal] = disk
	}
}

func TestAVolumeThatFillsIsAWarningUntilSomethingMakesRoom(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	reportPrunable(w, 7, 0)
	w.RunFor(r, 1, time.Second)
	w.WantWarning(v1alpha1.ReasonVolumeFilling)
	w.WantCondition(v1alpha1.ConditionStorageSufficient, metav1.ConditionFalse, v1alpha1.ReasonVolumeFilling, "set spec.backup")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "StorageSufficient")
	fakecluster.WantOneEvent(t, r, "Warning VolumeFilling", "60 % full")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.MaxSize = new(resource.MustParse("20Gi")) })
	w.RunFor(r, 1, time.Second)
	w.WantWarning("")

	// A storage class without expansion shows long before the volumes are to grow.
	w.Admit = func(name string, _ client.Object) error {
		if name != "persistentvolumeclaims" {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource(name), "data", errors.New("the storageclass must support resize"))
	}
	w.RunFor(r, 1, volumes.GrowRetryInterval)
	w.WantCondition(v1alpha1.ConditionStorageSufficient, metav1.ConditionFalse, v1alpha1.ReasonVolumeFilling, "must support resize")
	wantSizes(w, "10Gi", "10Gi", "10Gi", "10Gi")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks = new(int64(100)) })
	reportPrunable(w, 7, 6)
	w.RunFor(r, 1, time.Second)
	w.WantWarning("")
}

func TestNodesMayUseAllThatTheirVolumesHaveGot(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.OneValidator)
	r := w.Operator()
	w.UntilReady(r)
	hold(w, 0, "500Gi")
	w.RunFor(r, 1, time.Second)
	if got, want := w.Setting(desired.DiskSizeKey), fmt.Sprint(500*gi); got != want {
		t.Errorf("nodes may use %s bytes, want %s", got, want)
	}
}

func TestNodesMayPruneWhatTheBackupHasEvenWhileItFails(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{}`)
	wantKept := func(when, want string) {
		t.Helper()
		w.Wait(time.Minute)
		w.Wait(time.Minute)
		w.Wait(0)
		if got := w.Setting(desired.KeepBlocksKey); got != want {
			t.Errorf("%s, nodes keep %q blocks, want %q", when, got, want)
		}
	}
	reportPrunable(w.Cluster, 7, 6)

	w.Declare("s3://books/web")
	wantKept("before the writer has reported", "100")
	if got := w.Archived(); got != desired.NothingArchived {
		t.Errorf("before the writer has reported, nodes are told that %q is archived", got)
	}
	w.Settle()
	wantKept("while the backup is current", "100")
	w.WantWarning("")

	w.Problem = "access denied"
	reportPrunable(w.Cluster, 7, 0)
	wantKept("while it fails", "100")
	w.WantArchived(5)
	w.WantCondition(v1alpha1.ConditionStorageSufficient, metav1.ConditionFalse, v1alpha1.ReasonVolumeFilling, "repair the backup")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Backup = nil })
	wantKept("without a backup", "")
	if got := w.Archived(); got != desired.NothingArchived {
		t.Errorf("a node that has yet to read that is told that %q is archived", got)
	}
}
