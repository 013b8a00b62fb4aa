package deliveries

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
)

// evaluation is the state of a delivery. Its message has no duration, which would change with each reconcile.
type evaluation struct {
	state, message string
	entry          string // the ID of the entry that the receiver of a webhook refuses; empty if there is none
}

// evaluate computes the state of a delivery, and records it.
func (h *history) evaluate(in *Input, d *target) evaluation {
	if in.Stopped {
		return evaluation{state: v1alpha1.DeliveryStopped, message: companion.Stopped}
	}
	if in.Held {
		const why = "it starts when the restored chain continues"
		return evaluation{state: v1alpha1.DeliveryHeld, message: companion.HeldMessage(why, d.state)}
	}
	if e, failing := h.failure(in, d); failing {
		h.failedAt = in.Now
		return e
	}

	r := d.report
	isCurrent := r != nil && !r.CurrentAt.IsZero() && r.Problem == "" && in.Now.Sub(h.currentAt) < maxLag
	stillFailing := d.unchecked || companion.IsRecent(h.failedAt, in.Now, failurePeriod)
	switch {
	case isCurrent:
		h.startedAt, h.failedAt = time.Time{}, time.Time{}
		h.pod.SetUnhealthy(false, in.Now)
		return evaluation{state: v1alpha1.DeliveryCurrent}
	case h.staysCurrent(in, d):
		return evaluation{state: v1alpha1.DeliveryCurrent}
	case d.last.State == v1alpha1.DeliveryFailing && stillFailing:
		return evaluation{state: v1alpha1.DeliveryFailing, message: d.last.Message, entry: d.last.Entry}
	case d.unchecked || companion.IsRecent(h.startedAt, in.Now, startPeriod):
		return evaluation{state: v1alpha1.DeliveryStarting, message: whyLate(in, d)}
	}
	return evaluation{state: v1alpha1.DeliveryBehind, message: whyLate(in, d)}
}

// staysCurrent reports whether a delivery was current so recently that its present trouble may be a restart.
func (h *history) staysCurrent(in *Input, d *target) bool {
	wasCurrent := d.last.State == v1alpha1.DeliveryCurrent && h.startedAt.IsZero()
	inGracePeriod := companion.IsRecent(h.assumedAt, in.Now, companion.GracePeriod)
	return wasCurrent && (in.Now.Sub(h.currentAt) < maxLag || inGracePeriod)
}

// failure returns why a delivery needs a person, if it does.
func (h *history) failure(in *Input, d *target) (e evaluation, failing bool) {
	e.state = v1alpha1.DeliveryFailing
	r := d.report
	failsAgain := r != nil && r.Problem != "" && d.last.State == v1alpha1.DeliveryFailing && !h.failedAt.IsZero()
	mayBeRestart := r == nil && h.staysCurrent(in, d) && h.pod.MayBeRestart(in.Now, problemPeriod)

	switch {
	case d.state.Problem != "" && !mayBeRestart:
		e.message = companion.CannotRun + whyItCannotRun(in, d)
	case h.pod.HasTimedOut(in.Now):
		e.message = whyLate(in, d)
	case r == nil:
		return evaluation{}, false
	case r.Differences > 0:
		e.message = fmt.Sprintf("at the last check, %d of its balances differed from the chain: the view differences lists them",
			r.Differences)
	case !r.Stuck && !failsAgain:
		return evaluation{}, false
	case d.isUnauthorized(): // the entry is not the cause
		e.entry, e.message = r.Entry, reportedProblem(in, d)
	case r.Entry != "":
		e.entry = r.Entry
		e.message = fmt.Sprintf("%s; if the receiver can never accept that entry, add %s to spec.webhooks[].skip",
			reportedProblem(in, d), r.Entry)
	default:
		e.message = reportedProblem(in, d)
	}
	return e, true
}

// whyLate is the message of a delivery that is not current, and has no known failure.
func whyLate(in *Input, d *target) string {
	switch {
	case d.unchecked:
		return companion.Unchecked
	case in.Genesis == "":
		return companion.AwaitsGenesis
	case d.report == nil:
		return "waiting for its pod: " + cmp.Or(d.state.Waits, companion.NoAnswer)
	case d.report.Problem != "":
		return "it is trying again: " + reportedProblem(in, d)
	}
	return fmt.Sprintf("it is catching up, or no node is connected to a quorum: kubectl logs deployment/%s shows more", objectName(in, d))
}

// condition sums up the statuses, which are in the order of the targets. It is nil without targets.
func condition(targets []*target, statuses []v1alpha1.DeliveryStatus) *metav1.Condition {
	if len(targets) == 0 {
		return nil
	}

	var summary companion.Summary
	for i, s := range statuses {
		summary.Add(string(targets[i].kind)+" "+s.Name, s.State, s.Message)
	}
	status, reason, _ := summary.Worst()

	parts := summary.Unhealthy()
	switch {
	case len(parts) == 0:
		reason, parts = v1alpha1.ReasonCurrent, []string{"every export and webhook is up to date"}
	case len(parts) > companion.MaxNamed:
		more := fmt.Sprintf("status.exports and status.webhooks have %d more", len(parts)-companion.MaxNamed)
		parts = slices.Concat(parts[:companion.MaxNamed], []string{more})
	}
	message := strings.Join(parts, "; ")
	return &metav1.Condition{Type: v1alpha1.ConditionBooksCurrent, Status: status, Reason: reason, Message: message}
}
