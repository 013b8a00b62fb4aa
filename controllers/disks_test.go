package controllers

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
)

const gi = int64(1) << 30

// fill sets how much of a volume is used, in Gi, and in how many hours it is full; 0: never.
func (w *fakeCluster) fill(ordinal int32, used, size, hours int64) {
	d := chainclient.Disk{UsedBytes: uint64(used * gi), SizeBytes: uint64(size * gi), FreeBytes: uint64((size - used) * gi)}
	if hours > 0 {
		seconds := uint64(hours * 3600)
		d.FullInSeconds = &seconds
	}
	w.room[ordinal] = d
}

// grow passes until the claims ask for nothing new, while storage gives what they ask for.
func (w *fakeCluster) grow(r *Reconciler) {
	w.t.Helper()
	for range 6 {
		w.must(w.reconcile(r))
		for i, size := range w.asked() {
			w.hold(int32(i), size)
		}
	}
}

func TestVolumesGrowByThemselvesAsFarAsTheyMay(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{storage: {size: 10Gi, maxSize: 20Gi}}`)
	r := w.operator()
	w.untilReady(r)
	revision := w.set().Status.UpdateRevision
	for i := range int32(4) {
		w.fill(i, 7, 10, 0)
	}
	w.grow(r)
	w.wantSizes("10Gi", "10Gi", "10Gi", "10Gi")

	w.fill(2, 9, 10, 0)
	w.must(w.reconcile(r))
	w.wantSizes("15Gi", "10Gi", "10Gi", "10Gi") // one after the other
	w.grow(w.operator())                        // that another operator continues
	w.wantSizes("15Gi", "15Gi", "15Gi", "15Gi")
	if got, want := w.setting(desired.DiskSizeKey), fmt.Sprint(15*gi); got != want {
		t.Errorf("nodes read that their volumes have %s bytes, want %s", got, want)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")

	w.fill(1, 10, 15, 23)
	w.grow(r)
	w.wantSizes("20Gi", "20Gi", "20Gi", "20Gi")
	w.fill(1, 18, 20, 23)
	w.grow(r)
	w.wantSizes("20Gi", "20Gi", "20Gi", "20Gi")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonDiskNearlyFull, "raise spec.storage.maxSize")

	writes := w.writes
	w.must(w.reconcile(r))
	if w.writes != writes {
		t.Errorf("%d writes at rest", w.writes-writes)
	}
	if w.set().Status.UpdateRevision != revision {
		t.Error("pods are restarted for it")
	}
}

func TestADiskThatWillBeFullIsReportedInTime(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.runFor(r, 1, time.Second) // the first block is recorded once
	w.fill(1, 6, 10, 20)
	w.fill(3, 6, 10, 20)
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonDiskNearlyFull, "disks of validators 1 and 3 will be full within a day: enlarge spec.storage.size")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	// The estimate sways, and the status does not.
	writes := w.writes
	for hours := range int64(10) {
		w.fill(1, 6, 10, 20+hours)
		w.clock = w.clock.Add(time.Second)
		w.must(w.reconcile(r))
	}
	if w.writes != writes {
		t.Errorf("%d writes", w.writes-writes)
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { size := resource.MustParse("20Gi"); n.Spec.Storage.Size = &size })
	w.must(w.reconcile(r))
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}
