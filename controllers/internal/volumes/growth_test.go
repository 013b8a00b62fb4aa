package volumes_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

const gi = int64(1) << 30

// fill sets how much of a volume is used, in Gi, and in how many hours it is full; 0: never.
func fill(w *fakecluster.Cluster, ordinal int32, used, size, hours int64) {
	d := chainclient.Disk{UsedBytes: uint64(used * gi), SizeBytes: uint64(size * gi), FreeBytes: uint64((size - used) * gi)}
	if hours > 0 {
		seconds := uint64(hours * 3600)
		d.FullInSeconds = &seconds
	}
	w.Room[ordinal] = d
}

// grow passes until the claims ask for nothing new, while storage gives what they ask for.
func grow(w *fakecluster.Cluster, r *controllers.Reconciler) {
	w.T.Helper()
	for range 6 {
		w.Must(w.Reconcile(r))
		for i, size := range asked(w) {
			hold(w, int32(i), size)
		}
	}
}

func TestVolumesGrowByThemselvesAsFarAsTheyMay(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {size: 10Gi, maxSize: 20Gi}}`)
	r := w.Operator()
	w.UntilReady(r)
	revision := w.Set().Status.UpdateRevision
	for i := range int32(4) {
		fill(w, i, 7, 10, 0)
	}
	grow(w, r)
	wantSizes(w, "10Gi", "10Gi", "10Gi", "10Gi")

	fill(w, 2, 9, 10, 0)
	w.Must(w.Reconcile(r))
	wantSizes(w, "15Gi", "10Gi", "10Gi", "10Gi") // one after the other
	grow(w, w.Operator())                        // that another operator continues
	wantSizes(w, "15Gi", "15Gi", "15Gi", "15Gi")
	if got, want := w.Setting(desired.DiskSizeKey), fmt.Sprint(15*gi); got != want {
		t.Errorf("nodes read that their volumes have %s bytes, want %s", got, want)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	fill(w, 1, 10, 15, 23)
	grow(w, r)
	wantSizes(w, "20Gi", "20Gi", "20Gi", "20Gi")
	fill(w, 1, 18, 20, 23)
	grow(w, r)
	wantSizes(w, "20Gi", "20Gi", "20Gi", "20Gi")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonDiskNearlyFull, "raise spec.storage.maxSize")

	writes := w.Writes
	w.Must(w.Reconcile(r))
	if w.Writes != writes {
		t.Errorf("%d writes at rest", w.Writes-writes)
	}
	if w.Set().Status.UpdateRevision != revision {
		t.Error("pods are restarted for it")
	}
}

func TestADiskThatWillBeFullIsReportedInTime(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.RunFor(r, 1, time.Second) // the first block is recorded once
	fill(w, 1, 6, 10, 20)
	fill(w, 3, 6, 10, 20)
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonDiskNearlyFull, "disks of validators 1 and 3 will be full within a day: enlarge spec.storage.size")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	// The estimate sways, and the status does not.
	writes := w.Writes
	for hours := range int64(10) {
		fill(w, 1, 6, 10, 20+hours)
		w.Clock = w.Clock.Add(time.Second)
		w.Must(w.Reconcile(r))
	}
	if w.Writes != writes {
		t.Errorf("%d writes", w.Writes-writes)
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) { size := resource.MustParse("20Gi"); n.Spec.Storage.Size = &size })
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// hold sets how much the volume of a validator holds, as its storage does once it has grown.
func hold(w *fakecluster.Cluster, ordinal int32, size string) {
	w.T.Helper()
	c := w.Volume(ordinal)
	c.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
	w.Must(w.API.Status().Update(w.T.Context(), c))
}

// asked are the sizes that the claims ask for, by ordinal.
func asked(w *fakecluster.Cluster) (sizes []string) {
	w.T.Helper()
	for i := range int32(4) {
		size := w.Volume(i).Spec.Resources.Requests[corev1.ResourceStorage]
		sizes = append(sizes, size.String())
	}
	return sizes
}

func wantSizes(w *fakecluster.Cluster, want ...string) {
	w.T.Helper()
	if got := asked(w); !slices.Equal(got, want) {
		w.T.Fatalf("the claims ask for %v, want %v", got, want)
	}
}

func TestVolumesGrowOneAfterTheOther(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {size: 1Gi}}`)
	r := w.Operator()
	w.UntilReady(r)
	for i := range int32(4) {
		hold(w, i, "1Gi")
	}
	pods := w.Set().Status.UpdateRevision
	w.Edit(func(n *v1alpha1.PoSNetwork) { size := resource.MustParse("2Gi"); n.Spec.Storage.Size = &size })
	w.Must(w.Reconcile(r))
	wantSizes(w, "2Gi", "1Gi", "1Gi", "1Gi")
	w.Must(w.Reconcile(r))
	wantSizes(w, "2Gi", "1Gi", "1Gi", "1Gi") // not before the first has grown
	hold(w, 0, "2Gi")
	w.Must(w.Reconcile(r))
	wantSizes(w, "2Gi", "2Gi", "1Gi", "1Gi")

	// What is left of the second is for the machine that runs its pod, and that may take long.
	c := w.Volume(1)
	c.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue}}
	w.Must(w.API.Status().Update(t.Context(), c))
	w.Must(w.Reconcile(r))
	wantSizes(w, "2Gi", "2Gi", "2Gi", "1Gi")

	// The third hangs: that is reported, and the last one still grows.
	w.Must(w.Reconcile(r))
	w.Clock = w.Clock.Add(volumes.GrowTimeout + time.Second)
	w.Must(w.Reconcile(r))
	wantSizes(w, "2Gi", "2Gi", "2Gi", "2Gi")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumeCannotGrow,
		"data-"+fakecluster.Name+"-2 is to grow to 2Gi")
	hold(w, 2, "2Gi")
	hold(w, 3, "2Gi")
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	if now := w.Set().Status.UpdateRevision; now != pods {
		t.Errorf("pods are restarted for it: revision %s, then %s", pods, now)
	}
}

func TestStorageThatCannotGrowIsReportedAndAskedAgain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {size: 1Gi}}`)
	r := w.Operator()
	w.UntilReady(r)
	allowed, tries := false, 0
	r.Client = interceptor.NewClient(w.API, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if _, claim := o.(*corev1.PersistentVolumeClaim); claim {
				if tries++; !allowed {
					return apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, o.GetName(), errors.New("the storageclass must support resize"))
				}
			}
			return c.Patch(ctx, o, patch, opts...)
		},
	})
	w.Edit(func(n *v1alpha1.PoSNetwork) { size := resource.MustParse("2Gi"); n.Spec.Storage.Size = &size })
	for range 3 {
		w.Must(w.Reconcile(r))
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumeCannotGrow, "must support resize")
	if tries != 1 {
		t.Errorf("it was tried %d times at once", tries)
	}
	allowed = true
	w.Clock = w.Clock.Add(volumes.GrowRetryInterval)
	w.Must(w.Reconcile(r))
	wantSizes(w, "2Gi", "1Gi", "1Gi", "1Gi")
}

// The StatefulSet makes the claims of later pods as small as the first ones were.
func TestAPodAddedLaterGetsTheLargerVolume(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{storage: {size: 1Gi}, validators: {replicas: 3}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		size, four := resource.MustParse("2Gi"), int32(4)
		n.Spec.Storage.Size, n.Spec.Validators.Replicas = &size, &four
	})
	w.UntilReady(r)
	for range 4 {
		w.Must(w.Reconcile(r))
	}
	wantSizes(w, "2Gi", "2Gi", "2Gi", "2Gi")
}
