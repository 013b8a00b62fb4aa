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

// maxNamed is how many entries the message of the condition describes.
const maxNamed = 3

// verdict is the state of an entry. Its message has no duration, which would change with each reconcile.
type verdict struct {
	state, message string
	entry          string // the id that the receiver refuses
}

// judge gives the state of an entry, and records it.
func (h *history) judge(in *Input, e *entry) verdict {
	if in.Stopped {
		return verdict{state: v1alpha1.DeliveryStopped, message: "it is stopped with the network"}
	}
	if v, failing := h.failure(in, e); failing {
		h.failedAt = in.Now
		return v
	}

	r := e.report
	isCurrent := r != nil && !r.CurrentAt.IsZero() && r.Problem == "" && in.Now.Sub(h.currentAt) < maxLag
	stillFailing := e.unchecked || isRecent(h.failedAt, in.Now, failurePeriod)
	switch {
	case isCurrent:
		h.startedAt, h.failedAt, h.problemAt = time.Time{}, time.Time{}, time.Time{}
		return verdict{state: v1alpha1.DeliveryCurrent}
	case h.staysCurrent(in, e):
		return verdict{state: v1alpha1.DeliveryCurrent}
	case e.last.State == v1alpha1.DeliveryFailing && stillFailing:
		return verdict{state: v1alpha1.DeliveryFailing, message: e.last.Message, entry: e.last.Entry}
	case e.unchecked || isRecent(h.startedAt, in.Now, startPeriod):
		return verdict{state: v1alpha1.DeliveryStarting, message: whyLate(in, e)}
	}
	return verdict{state: v1alpha1.DeliveryBehind, message: whyLate(in, e)}
}

// staysCurrent reports whether an entry was current so recently that its present trouble may be a restart.
func (h *history) staysCurrent(in *Input, e *entry) bool {
	wasCurrent := e.last.State == v1alpha1.DeliveryCurrent && h.startedAt.IsZero()
	return wasCurrent && (in.Now.Sub(h.currentAt) < maxLag || isRecent(h.believedAt, in.Now, doubtPeriod))
}

// failure returns why an entry needs a person, if it does.
func (h *history) failure(in *Input, e *entry) (v verdict, failing bool) {
	v.state = v1alpha1.DeliveryFailing
	r := e.report
	failsAgain := r != nil && r.Problem != "" && e.last.State == v1alpha1.DeliveryFailing && !h.failedAt.IsZero()
	mayBeRestart := r == nil && h.staysCurrent(in, e) && isRecent(h.problemAt, in.Now, problemPeriod)

	switch {
	case e.state.Problem != "" && !mayBeRestart:
		v.message = "it cannot run as declared: " + withFields(in, e, e.state.Problem)
	case !h.awaySince.IsZero() && in.Now.Sub(h.awaySince) >= absenceTimeout:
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
		return "it starts when the genesis exists"
	case e.report == nil:
		return "waiting for its pod: " + cmp.Or(e.state.Waits, "it does not answer the operator at port 9464")
	case e.report.Problem != "":
		return "it is trying again: " + withFields(in, e, e.report.Problem)
	}
	return fmt.Sprintf("it is catching up, or no node hears a quorum: kubectl logs deployment/%s shows more", objectName(in, e))
}

// severities are the states that are not Current, the worst first, with the condition that each gives.
var severities = []struct {
	state  string
	status metav1.ConditionStatus
	reason string
}{
	{v1alpha1.DeliveryFailing, metav1.ConditionFalse, v1alpha1.ReasonFailing},
	{v1alpha1.DeliveryBehind, metav1.ConditionFalse, v1alpha1.ReasonBehind},
	{v1alpha1.DeliveryStopped, metav1.ConditionUnknown, v1alpha1.ReasonStopped},
	{v1alpha1.DeliveryStarting, metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown},
}

// condition sums up the statuses, which are in the order of the entries. It is nil without entries.
func condition(entries []*entry, statuses []v1alpha1.DeliveryStatus) *metav1.Condition {
	if len(entries) == 0 {
		return nil
	}

	c := &metav1.Condition{Type: v1alpha1.ConditionBooksCurrent}
	var parts []string
	for _, severity := range severities {
		for i, s := range statuses {
			if s.State != severity.state {
				continue
			}
			c.Status, c.Reason = cmp.Or(c.Status, severity.status), cmp.Or(c.Reason, severity.reason)
			parts = append(parts, fmt.Sprintf("%s %s: %s", entries[i].kind, s.Name, s.Message))
		}
	}

	switch {
	case len(parts) == 0:
		c.Status, c.Reason = metav1.ConditionTrue, v1alpha1.ReasonCurrent
		parts = []string{"every export and webhook has the recent entries"}
	case len(parts) > maxNamed:
		more := fmt.Sprintf("status.exports and status.webhooks have %d more", len(parts)-maxNamed)
		parts = slices.Concat(parts[:maxNamed], []string{more})
	}
	c.Message = strings.Join(parts, "; ")
	return c
}
