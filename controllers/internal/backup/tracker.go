package backup

import (
	"fmt"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// nothing is the live setting with which nodes keep all blocks.
const nothing = "0"

// settingInterval is the least time between two changes of the live setting that only follow a growing backup.
const settingInterval = time.Minute

// Tracker is what the operator remembers of a network's backup between reconciles. It may be lost: the live settings
// and the status have what must last. The zero value is ready for use.
type Tracker struct {
	// location identifies the archive and the chain that all other fields are about. They are reset when it changes.
	location string
	// report is the last status of a writer that had listed that location; nil before the first.
	report *progress.Status

	// setting is the live setting "archived" for the nodes. It is empty while report is nil, and may lag behind a
	// growing report by settingInterval.
	setting string
	// settingHeight is the height of the report from which setting was taken, and settingAt is when. All three change
	// together.
	settingHeight uint64
	settingAt     time.Time

	// publishedAt is when debounce last returned a new status instead of the stored one; zero if it never has.
	publishedAt time.Time
	// notTrue runs while the evaluated condition is not True, even if the status still says True.
	notTrue companion.Timer
	// unavailable runs while the writer should answer and does not, with no known cause.
	unavailable companion.Timer
}

// Archived returns the live setting for the nodes. genesis is empty before there is one, and live may be nil.
func (t *Tracker) Archived(n *v1alpha1.PoSNetwork, genesis string, live *corev1.ConfigMap) desired.Archived {
	spec := n.Spec.Backup
	if spec == nil {
		return desired.Archived{}
	}
	location := chain.Sum(fmt.Appendf(nil, "%q", []string{genesis, spec.URL, spec.Endpoint, spec.ClaimName})).Short()

	if t.location == location && t.setting != "" {
		return desired.Archived{Value: t.setting, Location: location}
	}
	if stored := desired.ArchivedOf(live); stored.Location == location && stored.Value != "" {
		return stored
	}
	return desired.Archived{Value: nothing, Location: location}
}

// moveTo forgets all about another location.
func (t *Tracker) moveTo(archived desired.Archived) {
	if t.location != archived.Location {
		*t = Tracker{location: archived.Location}
	}
}

// record stores a report, which may be nil. A setting that is too low only delays pruning, so it rises at intervals.
// Any other change is passed on at once.
func (t *Tracker) record(report *progress.Status, now time.Time) {
	if report == nil || !report.Listed {
		return
	}
	t.report = report

	onlyGrew := t.settingHeight > 0 && report.Mark().Height > t.settingHeight
	if report.Archived() == t.setting || onlyGrew && companion.IsRecent(t.settingAt, now, settingInterval) {
		return
	}
	t.setting, t.settingHeight, t.settingAt = report.Archived(), report.Mark().Height, now
}

// extent is how far the backup reaches as far as that is known; nil if it has no block.
func (t *Tracker) extent(in *Input) *v1alpha1.BackupStatus {
	last := in.Network.Status.Backup.DeepCopy()
	if in.Archived.Value == nothing {
		last = nil // it is of another location
	}
	if t.report == nil {
		return last
	}
	if t.report.Height == 0 {
		return nil
	}

	signed := func(height uint64) int64 { return int64(min(height, math.MaxInt64)) }
	next := &v1alpha1.BackupStatus{
		FirstHeight: signed(t.report.FirstHeight), Height: signed(t.report.Height), SnapshotHeight: signed(t.report.SnapshotHeight),
	}
	if !t.report.Time.IsZero() {
		next.Time = new(metav1.NewTime(t.report.Time.Truncate(time.Second)))
	}
	if last != nil {
		next.VerifiedTime = last.VerifiedTime
	}
	return next
}

// debounce completes a result with its condition. It keeps the last status where a new one is not worth a write yet.
func (t *Tracker) debounce(in *Input, result Result, e evaluation) Result {
	t.unavailable.Set(e.unavailable, in.Now)
	if e.unavailable && !t.unavailable.Within(in.Now, companion.UnavailableTimeout) {
		e.Status, e.Reason = metav1.ConditionFalse, v1alpha1.ReasonFailing
	}
	t.notTrue.Set(e.Status != metav1.ConditionTrue, in.Now)
	result.Condition = e.Condition

	n := in.Network
	last := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionBackedUp)
	if last != nil && last.ObservedGeneration == n.Generation {
		justPublished := last.Reason == e.Reason && companion.IsRecent(t.publishedAt, in.Now, companion.StatusInterval)
		wasTrue := last.Status == metav1.ConditionTrue
		inGracePeriod := wasTrue && e.transient && t.notTrue.Within(in.Now, companion.GracePeriod)
		if justPublished || inGracePeriod {
			result.Condition, result.Status = *last, n.Status.Backup
			return result
		}
	}
	t.publishedAt = in.Now
	return result
}
