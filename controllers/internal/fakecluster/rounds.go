package fakecluster

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// Rounds lets the operator and Kubernetes work for some rounds of ten seconds each, and fails when more than one validator that
// was ready goes in one of them.
func (w *Cluster) Rounds(r *controllers.Reconciler, rounds int) {
	w.T.Helper()
	for range rounds {
		before := w.ReadyPods()
		w.Must(w.Reconcile(r))
		gone, after := 0, w.ReadyPods()
		for _, uid := range before {
			if !slices.Contains(after, uid) {
				gone++
			}
		}
		if gone > 1 {
			w.T.Fatalf("%d validators that were ready were taken at once", gone)
		}
		w.Kubernetes()
		w.Clock = w.Clock.Add(10 * time.Second)
	}
}

// RunFor lets the operator and Kubernetes act several times, with a step of the clock before each.
func (w *Cluster) RunFor(r *controllers.Reconciler, times int, step time.Duration) {
	w.T.Helper()
	for range times {
		w.Clock = w.Clock.Add(step)
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
}

// FollowRequeues reconciles until done, and never sooner than Reconcile asks for: no watch event helps.
func (w *Cluster) FollowRequeues(r *controllers.Reconciler, limit time.Duration, done func() bool) {
	w.T.Helper()
	for end := w.Clock.Add(limit); !w.Clock.After(end); {
		result, err := r.Reconcile(w.T.Context(), Request)
		if err != nil {
			result.RequeueAfter = 30 * time.Second // the manager's longest backoff
		}
		if result.RequeueAfter == 0 {
			w.T.Fatal("no further reconcile is planned")
		}

		w.Kubernetes()
		for _, pod := range w.Pods() {
			if pod.Status.StartTime == nil {
				pod.Status.StartTime = new(metav1.NewTime(w.Clock))
				w.Must(w.API.Status().Update(w.T.Context(), &pod))
			}
		}
		w.Clock = w.Clock.Add(max(result.RequeueAfter, 10*time.Second)) // shorter steps only cost time
		if done() {
			return
		}
	}
	w.T.Fatalf("after %s: %+v", limit, w.Network().Status.Conditions)
}

// OutlastGrace reconciles when the problems that the operator has seen no longer count as passing.
func (w *Cluster) OutlastGrace(r *controllers.Reconciler) {
	w.T.Helper()
	w.Clock = w.Clock.Add(problem.GracePeriod)
	w.Must(w.Reconcile(r))
}

// ReadyNetwork is a network at rest, and its operator.
func ReadyNetwork(t *testing.T, spec string) (*Cluster, *controllers.Reconciler) {
	t.Helper()
	w := New(t, spec)
	r := w.Operator()
	w.UntilReady(r)
	return w, r
}

const OnePod = `{validators: {replicas: 1}}`

// EveryMinute reconciles now and after each of so many minutes. Kubernetes does nothing meanwhile.
func (w *Cluster) EveryMinute(r *controllers.Reconciler, minutes int) {
	w.T.Helper()
	w.Must(w.Reconcile(r))
	for range minutes {
		w.Clock = w.Clock.Add(time.Minute)
		w.Must(w.Reconcile(r))
	}
}
