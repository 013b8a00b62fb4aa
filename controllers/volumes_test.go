package controllers

import (
	"context"
	"errors"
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
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/volumes"
)

// volume is the claim of a validator.
func (w *fakeCluster) volume(ordinal int32) *corev1.PersistentVolumeClaim {
	w.t.Helper()
	c := &corev1.PersistentVolumeClaim{}
	if !w.get(desired.ClaimName(testName, ordinal), c) {
		w.t.Fatalf("validator %d has no volume claim", ordinal)
	}
	return c
}

// hold sets how much the volume of a validator holds, as its storage does once it has grown.
func (w *fakeCluster) hold(ordinal int32, size string) {
	w.t.Helper()
	c := w.volume(ordinal)
	c.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
	w.must(w.api.Status().Update(w.t.Context(), c))
}

// asked are the sizes that the claims ask for, by ordinal.
func (w *fakeCluster) asked() (sizes []string) {
	w.t.Helper()
	for i := range int32(4) {
		size := w.volume(i).Spec.Resources.Requests[corev1.ResourceStorage]
		sizes = append(sizes, size.String())
	}
	return sizes
}

func (w *fakeCluster) wantSizes(want ...string) {
	w.t.Helper()
	if got := w.asked(); !slices.Equal(got, want) {
		w.t.Fatalf("the claims ask for %v, want %v", got, want)
	}
}

func TestVolumesGrowOneAfterTheOther(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {size: 1Gi}}`)
	r := w.operator()
	w.untilReady(r)
	for i := range int32(4) {
		w.hold(i, "1Gi")
	}
	pods := w.set().Status.UpdateRevision
	w.edit(func(n *v1alpha1.PoSNetwork) { size := resource.MustParse("2Gi"); n.Spec.Storage.Size = &size })
	w.must(w.reconcile(r))
	w.wantSizes("2Gi", "1Gi", "1Gi", "1Gi")
	w.must(w.reconcile(r))
	w.wantSizes("2Gi", "1Gi", "1Gi", "1Gi") // not before the first has grown
	w.hold(0, "2Gi")
	w.must(w.reconcile(r))
	w.wantSizes("2Gi", "2Gi", "1Gi", "1Gi")

	// What is left of the second is for the machine that runs its pod, and that may take long.
	c := w.volume(1)
	c.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{Type: corev1.PersistentVolumeClaimFileSystemResizePending, Status: corev1.ConditionTrue}}
	w.must(w.api.Status().Update(t.Context(), c))
	w.must(w.reconcile(r))
	w.wantSizes("2Gi", "2Gi", "2Gi", "1Gi")

	// The third hangs: that is reported, and the last one still grows.
	w.must(w.reconcile(r))
	w.clock = w.clock.Add(volumes.GrowTimeout + time.Second)
	w.must(w.reconcile(r))
	w.wantSizes("2Gi", "2Gi", "2Gi", "2Gi")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumeCannotGrow, "data-"+testName+"-2 is to grow to 2Gi")
	w.hold(2, "2Gi")
	w.hold(3, "2Gi")
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	if now := w.set().Status.UpdateRevision; now != pods {
		t.Errorf("pods are restarted for it: revision %s, then %s", pods, now)
	}
}

func TestStorageThatCannotGrowIsReportedAndAskedAgain(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {size: 1Gi}}`)
	r := w.operator()
	w.untilReady(r)
	allowed, tries := false, 0
	r.Client = interceptor.NewClient(w.api, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if _, claim := o.(*corev1.PersistentVolumeClaim); claim {
				if tries++; !allowed {
					return apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, o.GetName(), errors.New("the storageclass must support resize"))
				}
			}
			return c.Patch(ctx, o, patch, opts...)
		},
	})
	w.edit(func(n *v1alpha1.PoSNetwork) { size := resource.MustParse("2Gi"); n.Spec.Storage.Size = &size })
	for range 3 {
		w.must(w.reconcile(r))
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonVolumeCannotGrow, "must support resize")
	if tries != 1 {
		t.Errorf("it was tried %d times at once", tries)
	}
	allowed = true
	w.clock = w.clock.Add(volumes.GrowRetryInterval)
	w.must(w.reconcile(r))
	w.wantSizes("2Gi", "1Gi", "1Gi", "1Gi")
}

// The StatefulSet makes the claims of later pods as small as the first ones were.
func TestAPodAddedLaterGetsTheLargerVolume(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {size: 1Gi}, validators: {replicas: 3}}`)
	r := w.operator()
	w.untilReady(r)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		size, four := resource.MustParse("2Gi"), int32(4)
		n.Spec.Storage.Size, n.Spec.Validators.Replicas = &size, &four
	})
	w.untilReady(r)
	for range 4 {
		w.must(w.reconcile(r))
	}
	w.wantSizes("2Gi", "2Gi", "2Gi", "2Gi")
}
