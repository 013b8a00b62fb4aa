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

// verdict is the state of an entry. Its message has no duration, which would change with each reconcile.
type verdict struct {
	state, message string
	entry          string // the id that the receiver refuses
}

// judge gives the state of an entry, and records it.
func (h *history) judge(in *Input, e *entry) verdict {
	if in.Stopped {
		return verdict{state: v1alpha1.DeliveryStopped, message: companion.Stopped}
	}
	if v, failing := h.failure(in, e); failing {
		h.failedAt = in.Now
		return v
	}

	r := e.report
	isCurrent := r != nil && !r.CurrentAt.IsZero() && r.Problem == "" && in.Now.Sub(h.currentAt) < maxLag
	stillFailing := e.unchecked || companion.IsRecent(h.failedAt, in.Now, failurePeriod)
	switch {
	case isCurrent:
		h.startedAt, h.failedAt = time.Time{}, time.Time{}
		h.problem.Set(false, in.Now)
		return verdict{state: v1alpha1.DeliveryCurrent}
	case h.staysCurrent(in, e):
		return verdict{state: v1alpha1.DeliveryCurrent}
	case e.last.State == v1alpha1.DeliveryFailing && stillFailing:
		return verdict{state: v1alpha1.DeliveryFailing, message: e.last.Message, entry: e.last.Entry}
	case e.unchecked || companion.IsRecent(h.startedAt, in.Now, startPeriod):
		return verdict{state: v1alpha1.DeliveryStarting, message: whyLate(in, e)}
	}
	return verdict{state: v1alpha1.DeliveryBehind, message: whyLate(in, e)}
}

// staysCurrent reports whether an entry was current so recently that its present trouble may be a restart.
func (h *history) staysCurrent(in *Input, e *entry) bool {
	wasCurrent := e.last.State == v1alpha1.DeliveryCurrent && h.startedAt.IsZero()
	return wasCurrent && (in.Now.Sub(h.currentAt) < maxLag || companion.IsRecent(h.believedAt, in.Now, companion.GracePeriod))
}

// failure returns why an entry needs a person, if it does.
func (h *history) failure(in *Input, e *entry) (v verdict, failing bool) {
	v.state = v1alpha1.DeliveryFailing
	r := e.report
	failsAgain := r != nil && r.Problem != "" && e.last.State == v1alpha1.DeliveryFailing && !h.failedAt.IsZero()
	mayBeRestart := r == nil && h.staysCurrent(in, e) && h.problem.Within(in.Now, problemPeriod)

	switch {
	case e.state.Problem != "" && !mayBeRestart:
		v.message = companion.CannotRun + withFields(in, e, e.state.Problem)
	case h.unavailable.Reached(in.Now, companion.UnavailableTimeout):
		v.message = whyLate(in, e)
	case r == nil:
		return verdict{}, false
	case r.Differences > 0:
		v.message = fmt.Sprintf("at the last check, %d of its balances differed from the chain: the view differences lists them",
			r.Differences)
	case !r.Stuck && !failsAgain:
		return verdict{}, false
	case r.Entry != "":
		v.entry = r.Entry
		v.message = fmt.Sprintf("%s; if the receiver can never accept that entry, add %s to spec.webhooks[].skip",
			withFields(in, e, r.Problem), r.Entry)
	default:
		v.message = withFields(in, e, r.Problem)
	}
	return v, true
}

// whyLate is the message of an entry that is not current, and has no known failure.
func whyLate(in *Input, e *entry) string {
	switch {
	case e.unchecked:
		return companion.Unchecked
	case in.Genesis == "":
		return companion.AwaitsGenesis
	case e.report == nil:
		return "waiting for its pod: " + cmp.Or(e.state.Waits, companion.NoAnswer)
	case e.report.Problem != "":
		return "it is trying again: " + withFields(in, e, e.report.Problem)
	}
	return fmt.Sprintf("it is catching up, or no node hears a quorum: kubectl logs deployment/%s shows more", objectName(in, e))
}

// condition sums up the statuses, which are in the order of the entries. It is nil without entries.
func condition(entries []*entry, statuses []v1alpha1.DeliveryStatus) *metav1.Condition {
	if len(entries) == 0 {
		return nil
	}

	var summary companion.Summary
	for i, s := range statuses {
		summary.Add(string(entries[i].kind)+" "+s.Name, s.State, s.Message)
	}
	status, reason, _ := summary.Worst()

	parts := summary.Unhealthy()
	switch {
	case len(parts) == 0:
		reason, parts = v1alpha1.ReasonCurrent, []string{"every export and webhook has the recent entries"}
	case len(parts) > companion.MaxNamed:
		more := fmt.Sprintf("status.exports and status.webhooks have %d more", len(parts)-companion.MaxNamed)
		parts = slices.Concat(parts[:companion.MaxNamed], []string{more})
	}
	message := strings.Join(parts, "; ")
	return &metav1.Condition{Type: v1alpha1.ConditionBooksCurrent, Status: status, Reason: reason, Message: message}
}
