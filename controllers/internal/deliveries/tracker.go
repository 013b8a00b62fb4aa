package deliveries

import (
	"math"
	"reflect"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
)

const (
	// maxLag is the most with which an entry is current. A restart of its pod, a node or a database takes less.
	maxLag = time.Minute
	// failurePeriod is how long a failure stays after it was last seen. A restarted program needs that to find it again.
	failurePeriod = 30 * time.Second
	// problemPeriod is how far apart two sightings of a pod that cannot run must be to count as two. One crash causes
	// several reconciles at once.
	problemPeriod = 5 * time.Second
	// startPeriod is how long an entry may be Starting before it is Behind.
	startPeriod = 2 * time.Minute
)

// Tracker is what the operator remembers of a network's exports and webhooks between reconciles. It may be lost: the
// status and the claims have what must last. The zero value is ready for use.
type Tracker struct {
	histories map[string]*history // by component
	paidUpTo  int64               // a height at which every known transaction is final
	shownAt   time.Time           // when the status was last allowed to change
}

// history is what is remembered of one entry. A zero time stands for never.
type history struct {
	export  *v1alpha1.ExportSpec // the spec that it is about
	webhook *v1alpha1.WebhookSpec

	height      int64
	currentAt   time.Time       // every entry that was final before has been delivered, or else it was declared then
	believedAt  time.Time       // when a new operator found the state Current in the status
	startedAt   time.Time       // when it began to start; zero once it has been current
	failedAt    time.Time       // when a failure was last seen
	problem     companion.Timer // runs from when its pod was first seen unable to run until it is current
	unavailable companion.Timer // runs while its pod is awaited
}

// recall returns the history of an entry. What was reported for another spec does not count for the present one.
func (t *Tracker) recall(in *Input, e *entry) *history {
	h := t.histories[e.component()]
	switch {
	case h == nil:
		h = fromStatus(in, e)
	case !reflect.DeepEqual(h.export, e.export) || !reflect.DeepEqual(h.webhook, e.webhook):
		h = &history{height: h.height, currentAt: h.currentAt, startedAt: in.Now}
	}
	h.export, h.webhook = e.export, e.webhook
	return h
}

// fromStatus is the history of an entry that this process sees for the first time.
func fromStatus(in *Input, e *entry) *history {
	n := in.Network
	h := &history{height: e.last.Height, currentAt: in.Now, startedAt: in.Now}
	switch {
	case e.last.BehindSince != nil:
		h.currentAt = e.last.BehindSince.Time
	case e.last.State == v1alpha1.DeliveryCurrent && n.Status.HeightTime != nil:
		h.currentAt = n.Status.HeightTime.Time // the last time at which an operator is known to have looked
	}

	shown := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionBooksCurrent)
	if shown == nil || shown.ObservedGeneration != n.Generation {
		return h
	}
	switch e.last.State {
	case v1alpha1.DeliveryCurrent:
		h.startedAt, h.believedAt = time.Time{}, in.Now
	case v1alpha1.DeliveryBehind:
		h.startedAt = time.Time{}
	case v1alpha1.DeliveryFailing:
		h.startedAt, h.failedAt = time.Time{}, in.Now
	}
	return h
}

// note records what a reconcile has found.
func (h *history) note(in *Input, e *entry) {
	idle := in.Stopped || in.Genesis == ""
	if idle {
		h.startedAt, h.failedAt = in.Now, time.Time{}
	}
	if e.state.Problem != "" {
		h.problem.Set(true, in.Now)
	}
	h.unavailable.Set(e.report == nil && !idle && !e.unchecked, in.Now)
	if e.report == nil {
		return
	}

	if e.report.Height > 0 {
		h.height = int64(min(e.report.Height, math.MaxInt64))
	}
	if at := e.report.CurrentAt; !at.IsZero() {
		h.currentAt, h.believedAt = at, time.Time{}
	}
	if h.currentAt.After(in.Now) { // the pod's clock is ahead
		h.currentAt = in.Now
	}
}

// result judges the entries, and forgets all others.
func (t *Tracker) result(in *Input, entries []*entry) (result Result) {
	if in.Paid {
		t.paidUpTo = in.Height
	}

	histories := map[string]*history{}
	statuses := make([]v1alpha1.DeliveryStatus, len(entries))
	due := false
	for i, e := range entries {
		h := t.recall(in, e)
		h.note(in, e)
		histories[e.component()] = h
		statuses[i] = h.status(in, e)
		due = due || t.isWorthAWrite(in, &e.last, &statuses[i])
	}
	t.histories = histories
	if due {
		t.shownAt = in.Now
	}

	for i, e := range entries {
		if !due {
			statuses[i] = e.last
		}
		if e.kind == export {
			result.Exports = append(result.Exports, statuses[i])
		} else {
			result.Webhooks = append(result.Webhooks, statuses[i])
		}
	}
	result.Condition = condition(entries, statuses)
	return result
}

// status is the entry for the status of the network.
func (h *history) status(in *Input, e *entry) v1alpha1.DeliveryStatus {
	v := h.judge(in, e)
	s := v1alpha1.DeliveryStatus{Name: e.name, State: v.state, Height: h.height, From: e.from}
	if v.state == v1alpha1.DeliveryCurrent {
		return s
	}

	s.Entry, s.Message = v.entry, v.message
	s.BehindSince = new(metav1.NewTime(h.currentAt.Truncate(time.Second)))
	s.LagSeconds = max(1, int64(in.Now.Sub(h.currentAt)/time.Second))
	return s
}

// isWorthAWrite reports whether the status must follow an entry now. At rest only empty blocks raise its height, and
// only time raises the lag of a stopped one.
func (t *Tracker) isWorthAWrite(in *Input, last, next *v1alpha1.DeliveryStatus) bool {
	switch {
	case next.State != last.State || next.Entry != last.Entry || next.From != last.From || in.HeightDue:
		return true
	case companion.IsRecent(t.shownAt, in.Now, companion.StatusInterval):
		return false
	case next.State == v1alpha1.DeliveryCurrent:
		return next.Height != last.Height && (last.Height < t.paidUpTo || last.Height == 0 || next.Height < last.Height)
	}
	idle := in.Stopped || in.Genesis == ""
	return !idle || next.Message != last.Message
}
