package deliveries

import (
	"math"
	"reflect"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/pkg/program/termination"
)

const (
	// maxLag is the lag below which a delivery is Current. A restart of its pod, a node or a database takes less.
	maxLag = time.Minute
	// failurePeriod is how long a failure stays after it was last seen. A restarted program needs that to find it again.
	failurePeriod = 30 * time.Second
	// problemPeriod is how far apart two observations of a pod that cannot run must be to count as two. One crash causes
	// several reconciles at once.
	problemPeriod = 5 * time.Second
	// startPeriod is how long a delivery may be Starting before it is Behind.
	startPeriod = 2 * time.Minute
)

// Memory is what the operator remembers of a network's exports and webhooks between reconciles. It may be lost: the
// status and the claims have what must last. The zero value is ready for use.
type Memory struct {
	// histories has exactly the deliveries of the last reconcile, by component.
	histories map[string]*history
	// paidUpTo is the height of the chain when a new transaction was last seen. The blocks above it are empty, so
	// progress through them is not worth a write.
	paidUpTo int64
	// publishedAt is when a result last had new statuses instead of the stored ones; zero if none had.
	publishedAt time.Time
}

// history is what is remembered of one delivery.
type history struct {
	// export or webhook is the spec that the other fields are about. Only height and currentAt outlive a change of it.
	export  *v1alpha1.ExportSpec
	webhook *v1alpha1.WebhookSpec

	// host is the address of its pod in the last reconcile; empty if it had none.
	host string
	// height is the last one that its pod has reported, or else that in the status. It may fall.
	height int64
	// currentAt is the time from which its lag counts: all that was final before has been delivered. Until the pod
	// reports one, it is taken from the status, or is when the delivery was declared. It is never zero.
	currentAt time.Time
	// assumedAt is when a new operator found the state Current in the status, which then holds for a grace period. It is
	// zero if the state was another, and once the pod has reported currentAt.
	assumedAt time.Time
	// startedAt is when it was declared or changed, or when the network was last stopped or without a genesis. It is
	// zero once it has been Current, and if a new operator found it past Starting.
	startedAt time.Time
	// failedAt is when a failure was last seen. It is zero if there was none since the delivery was last Current, or
	// the network stopped.
	failedAt time.Time
	// pod is unhealthy from when it is first seen unable to run, until it reports that it is current.
	pod companion.Tracker
	// needsAssets means that its pod had ended with [termination.NeedsAssets] in the last reconcile.
	needsAssets bool
}

// recall returns the history of a delivery. What was reported for another spec does not count for the present one.
func (m *Memory) recall(in *Input, d *target) *history {
	h := m.histories[d.component()]
	switch {
	case h == nil:
		h = fromStatus(in, d)
	case !reflect.DeepEqual(h.export, d.export) || !reflect.DeepEqual(h.webhook, d.webhook):
		h = &history{height: h.height, currentAt: h.currentAt, startedAt: in.Now}
	}
	h.export, h.webhook = d.export, d.webhook
	return h
}

// fromStatus is the history of a delivery that this process sees for the first time.
func fromStatus(in *Input, d *target) *history {
	n := in.Network
	h := &history{height: d.last.Height, currentAt: in.Now, startedAt: in.Now}
	switch {
	case d.last.BehindSince != nil:
		h.currentAt = d.last.BehindSince.Time
	case d.last.State == v1alpha1.DeliveryCurrent && n.Status.HeightTime != nil:
		h.currentAt = n.Status.HeightTime.Time // the last time at which an operator is known to have looked
	}

	stored := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionBooksCurrent)
	if stored == nil || stored.ObservedGeneration != n.Generation {
		return h
	}
	switch d.last.State {
	case v1alpha1.DeliveryCurrent:
		h.startedAt, h.assumedAt = time.Time{}, in.Now
	case v1alpha1.DeliveryBehind:
		h.startedAt = time.Time{}
	case v1alpha1.DeliveryFailing:
		h.startedAt, h.failedAt = time.Time{}, in.Now
	}
	return h
}

// record stores what a reconcile has found.
func (h *history) record(in *Input, d *target) {
	h.host = d.state.Host
	h.needsAssets = d.state.Reason.Code == termination.NeedsAssets
	idle := in.idle()
	if idle {
		h.startedAt, h.failedAt = in.Now, time.Time{}
	}
	if d.state.Problem != "" {
		h.pod.SetUnhealthy(true, in.Now)
	}
	h.pod.SetUnavailable(d.report == nil && !idle && !d.unchecked, in.Now)
	if d.report == nil {
		return
	}

	if d.report.Height > 0 {
		h.height = signed(d.report.Height)
	}
	if at := d.report.CurrentAt; !at.IsZero() {
		h.currentAt, h.assumedAt = at, time.Time{}
	}
	if h.currentAt.After(in.Now) { // the pod's clock is ahead
		h.currentAt = in.Now
	}
}

func signed(height uint64) int64 { return int64(min(height, math.MaxInt64)) }

// result computes the statuses of the targets, and forgets all other deliveries. It keeps the stored statuses unless
// one of the new ones is worth a write.
func (m *Memory) result(in *Input, targets, removed []*target) (result Result) {
	if in.Paid {
		m.paidUpTo = in.Height
	}
	result.Backlogs = m.backlogs(in, removed)

	histories := map[string]*history{}
	statuses := make([]v1alpha1.DeliveryStatus, len(targets))
	due := false
	for i, d := range targets {
		h := m.recall(in, d)
		h.record(in, d)
		histories[d.component()] = h
		statuses[i] = h.status(in, d)
		due = due || m.isWorthAWrite(in, &d.last, &statuses[i])
	}
	m.histories = histories
	if due {
		m.publishedAt = in.Now
	}

	for i, d := range targets {
		if !due {
			statuses[i] = d.last
		}
		if d.kind == export {
			result.Exports = append(result.Exports, statuses[i])
		} else {
			result.Webhooks = append(result.Webhooks, statuses[i])
		}
	}
	result.Condition = condition(targets, statuses)
	return result
}

// status is that of a delivery in the status of the network.
func (h *history) status(in *Input, d *target) v1alpha1.DeliveryStatus {
	e := h.evaluate(in, d)
	s := v1alpha1.DeliveryStatus{Name: d.name, State: e.state, Height: h.height, From: d.from}
	if e.state == v1alpha1.DeliveryCurrent {
		return s
	}

	s.Entry, s.Message = e.entry, e.message
	s.BehindSince = new(metav1.NewTime(h.currentAt.Truncate(time.Second)))
	s.LagSeconds = max(1, int64(in.Now.Sub(h.currentAt)/time.Second))
	return s
}

// isWorthAWrite reports whether the status must follow a delivery now. At rest only empty blocks raise its height, and
// only time raises the lag of a stopped one.
func (m *Memory) isWorthAWrite(in *Input, last, next *v1alpha1.DeliveryStatus) bool {
	switch {
	case next.State != last.State || next.Entry != last.Entry || next.From != last.From || in.HeightDue:
		return true
	case companion.IsRecent(m.publishedAt, in.Now, companion.StatusInterval):
		return false
	case next.State == v1alpha1.DeliveryCurrent:
		return next.Height != last.Height && (last.Height < m.paidUpTo || last.Height == 0 || next.Height < last.Height)
	}
	return !in.idle() || next.Message != last.Message
}
