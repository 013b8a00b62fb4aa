package controllers

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

const (
	// failingTimeout is how long reconciles may fail before that is a problem. It is also how often the problem is
	// written at most: each write of status starts a reconcile, and the text of an error may differ each time.
	failingTimeout = time.Minute
	// failureReportTimeout bounds the write of that problem. The reconcile may have used up its own time.
	failureReportTimeout = 10 * time.Second
)

// failureStreak is a series of reconciles that have all failed.
type failureStreak struct {
	since    time.Time // the start of the first
	reported time.Time // when the problem was last written; zero if it was not
}

// add counts a failed reconcile. It reports whether the streak is a problem, and whether to write that now.
func (s *failureStreak) add(started, now time.Time) (lasts, write bool) {
	if s.since.IsZero() {
		s.since = started
	}
	lasts = s.lasts(now)
	write = lasts && now.Sub(s.reported) >= failingTimeout
	if write {
		s.reported = now
	}
	return lasts, write
}

// lasts reports whether reconciles have failed for so long that it is a problem.
func (s *failureStreak) lasts(now time.Time) bool {
	return !s.since.IsZero() && now.Sub(s.since) >= failingTimeout
}

func reconcileFailing(err error) policy.Problem {
	return problem.New(v1alpha1.ReasonReconcileFailing, "every reconcile fails: %s; check the API server, and the webhooks that "+
		"kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations lists", problem.Truncate(err.Error(), 512))
}

// reportFailedStatusWrite tries a smaller change, once writes of the status have failed for failingTimeout.
func (r *Reconciler) reportFailedStatusWrite(ctx context.Context, n *v1alpha1.PoSNetwork, err error, started time.Time) {
	lasts, write := r.memoryOf(n).failing.add(started, r.Now())
	if !lasts {
		return
	}

	failing := reconcileFailing(err)
	status := r.lastStatusWith(n, failing)
	r.updateConditionMetrics(n, status)
	if write {
		r.writeFailure(ctx, n, status, failing)
	}
}

// lastStatusWith is the stored status with a problem. It claims nothing new about what was not observed.
func (r *Reconciler) lastStatusWith(n *v1alpha1.PoSNetwork, p policy.Problem) *v1alpha1.PoSNetworkStatus {
	next := n.Status.DeepCopy()
	next.ObservedGeneration = n.Generation
	found := append(view.LastChainCheck(&n.Status).List(), p)
	next.Reason = found[0].Reason
	for _, c := range policy.ProblemConditions(found...) {
		setCondition(next, n.Namespace, c, r.Now())
	}
	return next
}

// writeFailure writes a status with the problem that reconciles fail. If that fails too, it emits the problem as an event.
func (r *Reconciler) writeFailure(
	ctx context.Context, n *v1alpha1.PoSNetwork, status *v1alpha1.PoSNetworkStatus, failing policy.Problem,
) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return // the operator is shutting down, or is no longer the leader
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), failureReportTimeout)
	defer cancel()

	r.updateConditionMetrics(n, status)
	if err := r.writeStatus(ctx, n, status, false); err != nil {
		log.FromContext(ctx).Error(err, "failed to report a reconcile error in the status")
		r.objects(n).Eventf(nil, corev1.EventTypeWarning, failing.Reason, "Reconcile", "%s", failing.Message)
	}
}

// reportFailedStep reports the error that has ended a reconcile, once reconciles have failed for failingTimeout.
func (c *reconciliation) reportFailedStep(ctx context.Context) {
	r, n := c.r, c.observed.Network
	lasts, write := c.memory.failing.add(c.started, r.Now())
	failing := reconcileFailing(c.report.fatal)
	usualConflict := !lasts && kube.Classify(c.report.fatal) == kube.ClassConflict

	switch {
	case usualConflict:
	case c.report.observed():
		// The diagnosis adds what it can. If it fails too, the first error is the one to report.
		diagnosed, _ := c.diagnose(ctx)
		found := slices.Concat(c.report.problems, diagnosed)
		if lasts {
			found = slices.Insert(found, 0, failing)
		}
		status := c.status(found)
		r.updateMetrics(c.observed, status) // at once: alerts must work while writes fail
		if write {
			r.writeFailure(ctx, n, status, failing)
		}
	case write:
		r.writeFailure(ctx, n, r.lastStatusWith(n, failing), failing)
	}
}
