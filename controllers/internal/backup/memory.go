package backup

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// settingInterval is the least time between two changes of the live setting that only follow a growing backup.
const settingInterval = time.Minute

// Memory is what the operator remembers of a network's backup between reconciles. It may be lost: the live settings
// and the status have what must last. The zero value is ready for use.
type Memory struct {
	// location identifies the archive and the chain that all other fields are about. They are reset when it changes.
	location string
	// report is the last status of a writer that had listed that location; nil before the first.
	report *progress.Status
	// id is the [archiveID] of that report. reached has every block that an archive of that ID is known to have had, which
	// a writer forgets when it restarts.
	id      string
	reached v1alpha1.BlockRange

	// setting is the live setting "archived" for the nodes. It is empty while report is nil, and may lag behind a
	// growing report by settingInterval.
	setting string
	// settingHeight is the height in setting, and settingAt is when it was taken. All three change together.
	settingHeight uint64
	settingAt     time.Time

	// movedAt is [desired.Archived].MovedAt. isApart means that the archive is known not to join the one that ends there.
	movedAt int64
	isApart bool

	// publishedAt is when debounce last returned a new status instead of the stored one; zero if it never has.
	publishedAt time.Time
	// writer is unhealthy while the evaluated condition is not True, even if the status still says True.
	writer companion.Tracker
	// recordsDelay runs while the writer lacks records of a desk.
	recordsDelay companion.Timer
	// surveyDelay runs while only the survey delays the genesis.
	surveyDelay companion.Timer
}

// Archived returns the live setting for the nodes. genesis is empty before there is one, and live may be nil.
func (m *Memory) Archived(n *v1alpha1.PoSNetwork, genesis string, live *corev1.ConfigMap) desired.Archived {
	spec, stored := n.Spec.Backup, desired.ArchivedOf(live)
	if spec == nil {
		return desired.Archived{MovedAt: endOfLeftArchive(n, stored)}
	}
	location := chain.Sum(fmt.Appendf(nil, "%q", []string{genesis, spec.URL, spec.Endpoint, spec.ClaimName})).Short()

	archived := desired.Archived{Value: desired.NothingArchived, Location: location, MovedAt: stored.MovedAt, Withheld: stored.Withheld}
	switch {
	case stored.Location != location:
		archived.MovedAt = endOfLeftArchive(n, stored)
	case stored.Value != "" && !stored.Withheld: // a withheld mark may be that of a writer that is too old
		archived.Value = stored.Value
	}

	if m.location == location {
		archived.Value, archived.MovedAt = cmp.Or(m.setting, archived.Value), m.movedAt
		if m.report != nil {
			archived.Withheld = isTooOld(m.report)
		}
	}
	if holdsPruning(n, archived.MovedAt) {
		archived.Value = desired.NothingArchived
	}
	return archived
}

// moveTo forgets all about another location.
func (m *Memory) moveTo(archived desired.Archived) {
	if m.location != archived.Location {
		*m = Memory{location: archived.Location, movedAt: archived.MovedAt}
	}
}

// record stores a report, which may be nil. A setting that is too low only delays pruning, so it rises at intervals.
// Any other change is passed on at once.
func (m *Memory) record(in *Input, report *progress.Status) {
	if report == nil || !report.Listed {
		return
	}
	m.report = report
	if id := archiveID(in); m.id != id {
		m.id, m.reached = id, recordedRange(in.Network.Status.Backup, id)
	}
	m.reached = widest(m.reached, v1alpha1.BlockRange{FirstHeight: signed(report.FirstHeight), Height: signed(report.Height)})

	// The mark falls below a hole, while the height of the archive may grow.
	mark := trustedMark(report)
	onlyGrew := m.settingHeight > 0 && mark.Height > m.settingHeight
	if mark.String() == m.setting || onlyGrew && companion.IsRecent(m.settingAt, in.Now, settingInterval) {
		return
	}
	m.setting, m.settingHeight, m.settingAt = mark.String(), mark.Height, in.Now
}

// debounce completes a result with its condition. It keeps the last status where a new one is not worth a write yet.
func (m *Memory) debounce(in *Input, result Result, e evaluation) Result {
	m.writer.SetUnavailable(e.unavailable, in.Now)
	if m.writer.HasTimedOut(in.Now) {
		e.Status, e.Reason = metav1.ConditionFalse, v1alpha1.ReasonFailing
	}
	m.writer.SetUnhealthy(e.Status != metav1.ConditionTrue && e.Reason != v1alpha1.ReasonRecordsMissing, in.Now)
	result.Condition = e.Condition

	n := in.Network
	last := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionBackedUp)
	if last != nil && last.ObservedGeneration == n.Generation {
		justPublished := last.Reason == e.Reason && companion.IsRecent(m.publishedAt, in.Now, companion.StatusInterval)
		wasTrue := last.Status == metav1.ConditionTrue || last.Reason == v1alpha1.ReasonRecordsMissing
		inGracePeriod := wasTrue && e.transient && m.writer.MayBeRestart(in.Now, companion.GracePeriod)
		if justPublished || inGracePeriod {
			result.Condition, result.Status = *last, n.Status.Backup
			return result
		}
	}
	m.publishedAt = in.Now
	return result
}
