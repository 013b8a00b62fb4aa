package backup

import (
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/archive/progress"
)

// maxRecordDelay is for how long records of a desk may be missing, as while it restarts or its tokens change.
const maxRecordDelay = 3 * time.Minute

// checkRecords says why the backup lacks records of the desks. It is empty if it does not, or has only for a short time.
// report may be nil.
func (m *Memory) checkRecords(in *Input, report *progress.Status) string {
	spec := in.Network.Spec.Backup
	switch {
	case len(in.Desks) == 0 || in.DesksHeld || report == nil:
		return ""
	case len(spec.Recipients) == 0 && !spec.Unencrypted:
		return "no records of the desks, which are private: set spec.backup.recipients, " +
			"or accept with spec.backup.unencrypted that every reader of the backup sees them"
	}

	var missing []string
	for _, desk := range in.Desks {
		switch problem, isKnown := report.Desks[desk.Name]; {
		case !isKnown:
			missing = append(missing, fmt.Sprintf("desk %s: the writer has not read it yet", desk.Name))
		case problem != "":
			missing = append(missing, fmt.Sprintf("desk %s: %s", desk.Name, withFields(problem)))
		}
	}
	m.recordsDelay.Set(len(missing) > 0, in.Now)

	last := apimeta.FindStatusCondition(in.Network.Status.Conditions, v1alpha1.ConditionBackedUp)
	wasReported := last != nil && last.Reason == v1alpha1.ReasonRecordsMissing
	if !wasReported && !m.recordsDelay.Reached(in.Now, maxRecordDelay) {
		return ""
	}
	return policy.FirstOf(missing, 1, "; ", "records are missing of %s")
}
