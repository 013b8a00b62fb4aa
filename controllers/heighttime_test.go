package controllers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestTheHeightIsWrittenAlsoAfterTheClockWasSetBack(t *testing.T) {
	t.Parallel()
	now := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	r := &Reconciler{Now: func() time.Time { return now }}
	for written, want := range map[time.Duration]bool{-time.Second: false, -HeightInterval: true, time.Hour: true} {
		at := metav1.NewTime(now.Add(written))
		if got := r.statusChanged(&v1alpha1.PoSNetworkStatus{Height: 1, HeightTime: &at}, &v1alpha1.PoSNetworkStatus{Height: 2}); got != want {
			t.Errorf("written at %s from now: write %v, want %v", written, got, want)
		}
	}
}

func TestOnlyTransactionsRefreshTheHeightEarly(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.runFor(r, 2, HeightInterval)

	w.paidAt = w.height() + 1
	w.runFor(r, 1, r.Config.PollInterval)
	if got := w.network().Status.Height; got < int64(w.paidAt) {
		t.Errorf("the height is %d after a payment in block %d", got, w.paidAt)
	}

	before := w.writes
	for range time.Hour / r.Config.PollInterval {
		w.runFor(w.operator(), 1, r.Config.PollInterval)
	}
	if got := w.writes - before; got != 12 {
		t.Errorf("%d writes in an idle hour, want 12", got)
	}

	before = w.writes
	for range 60 {
		w.paidAt = w.height() + 1
		w.runFor(r, 1, time.Second)
	}
	if got, want := w.writes-before, int(time.Minute/busyHeightInterval); got != want {
		t.Errorf("%d writes in a busy minute, want %d", got, want)
	}
}
