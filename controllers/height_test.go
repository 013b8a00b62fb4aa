package controllers_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestTheHeightIsWrittenAlsoAfterTheClockWasSetBack(t *testing.T) {
	t.Parallel()
	now := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	r := &controllers.Reconciler{Now: func() time.Time { return now }}
	for written, want := range map[time.Duration]bool{-time.Second: false, -controllers.HeightInterval: true, time.Hour: true} {
		at := metav1.NewTime(now.Add(written))
		if got := r.StatusChanged(&v1alpha1.PoSNetworkStatus{Height: 1, HeightTime: &at}, &v1alpha1.PoSNetworkStatus{Height: 2}); got != want {
			t.Errorf("written at %s from now: write %v, want %v", written, got, want)
		}
	}
}

func TestOnlyTransactionsRefreshTheHeightEarly(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.RunFor(r, 2, controllers.HeightInterval)

	w.PaidAt = w.Height() + 1
	w.RunFor(r, 1, r.Config.PollInterval)
	if got := w.Network().Status.Height; got < int64(w.PaidAt) {
		t.Errorf("the height is %d after a payment in block %d", got, w.PaidAt)
	}

	before := w.Writes
	for range time.Hour / r.Config.PollInterval {
		w.RunFor(w.Operator(), 1, r.Config.PollInterval)
	}
	if got := w.Writes - before; got != 12 {
		t.Errorf("%d writes in an idle hour, want 12", got)
	}

	before = w.Writes
	for range 60 {
		w.PaidAt = w.Height() + 1
		w.RunFor(r, 1, time.Second)
	}
	if got, want := w.Writes-before, int(time.Minute/controllers.BusyHeightInterval); got != want {
		t.Errorf("%d writes in a busy minute, want %d", got, want)
	}
}

func TestFurtherPruningAloneWritesNoStatus(t *testing.T) {
	t.Parallel()
	status := func(first int64) *v1alpha1.PoSNetworkStatus {
		return &v1alpha1.PoSNetworkStatus{Validators: []v1alpha1.ValidatorStatus{{FirstHeight: first}}}
	}
	r := &controllers.Reconciler{}
	if r.StatusChanged(status(100), status(200)) || !r.StatusChanged(status(1), status(100)) {
		t.Error("want a write for the first pruning only")
	}
}

func TestAnOperatorThatReachesNoNodeKeepsTheHeight(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OfTheFirstRelease(t, `{}`)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2} })
	for range 10 {
		if w.Rounds(r, 1); w.ScheduledUpgrade() != "" {
			break
		}
	}
	first := w.ScheduledUpgrade()
	next := w.Operator()
	b := &fakecluster.AlteredNodes{Cluster: w, Silent: true}
	next.Nodes = b
	w.Must(w.Reconcile(next))
	lost := w.ScheduledUpgrade()
	b.Silent = false
	w.Must(w.Reconcile(next))
	w.Clock = w.Clock.Add(11 * time.Second)
	w.Must(w.Reconcile(next))
	if lost != first || w.ScheduledUpgrade() != first {
		t.Errorf("the upgrade was %q, then %q, then %q", first, lost, w.ScheduledUpgrade())
	}
}

// behind is a cluster in which one node catches up, and reports how far it is.
type behind struct {
	*fakecluster.Cluster
	ordinal uint64
	height  *int
}

func (b behind) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := b.Cluster.Node(ctx, host)
	if err == nil && n.Ordinal == b.ordinal {
		*b.height += 100
		n.State, n.Message = api.StateCatchingUp, fmt.Sprintf("at height %d of 9000000", *b.height) // as a node reports it
	}
	return n, err
}

// Each write of status is an event that starts the next pass at once.
func TestCatchingUpIsNotWrittenBlockByBlock(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	r.Nodes = behind{w, 3, new(int)}
	writes := w.Writes
	for range 20 {
		w.Must(w.Reconcile(r))
	}
	if w.Writes > writes+2 {
		t.Errorf("%d writes in 20 passes", w.Writes-writes)
	}
}
