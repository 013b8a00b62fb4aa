package backup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/internal/restorerules"
	"github.com/posnet/posnet/node/archive/progress"
)

// Beyond these, the backup is behind.
const (
	maxLag           = restorerules.MaxBackupLagSeconds * time.Second
	maxSnapshotDelay = 24 * time.Hour
)

// facts are what one reconcile has found about the backup.
type facts struct {
	unprotected    bool // the chain is private, and the spec neither encrypts its backup nor waives that
	writer         companion.State
	report         *progress.Status       // nil unless the writer has just answered
	extent         *v1alpha1.BackupStatus // nil if nothing is known about the archive
	unverified     string                 // see [Verification].Failure
	recordsMissing string                 // see [Memory.checkRecords]
}

// evaluation is the condition that the facts of one reconcile give.
type evaluation struct {
	metav1.Condition
	transient   bool // its cause often ends within seconds, so a condition that was True gets a grace period
	unavailable bool // the writer should answer and does not, with no known cause
}

func newEvaluation(status metav1.ConditionStatus, reason, format string, args ...any) evaluation {
	return evaluation{
		Type: v1alpha1.ConditionBackedUp, Status: status, Reason: reason, Message: fmt.Sprintf(format, args...),
	}
}

func bad(reason, format string, args ...any) evaluation {
	return newEvaluation(metav1.ConditionFalse, reason, format, args...)
}

func unknown(format string, args ...any) evaluation {
	return newEvaluation(metav1.ConditionUnknown, v1alpha1.ReasonNotYetKnown, format, args...)
}

func notConfigured() metav1.Condition {
	return bad(v1alpha1.ReasonNotConfigured, "the operator backs up no blocks: set spec.backup to keep them in a bucket").Condition
}

// evaluate computes the condition. Its message has no duration, which would change with each reconcile.
func evaluate(in *Input, f *facts) evaluation {
	e := evaluateWriter(in, f)
	if e.Status != metav1.ConditionFalse && f.unverified != "" {
		e = bad(v1alpha1.ReasonVerificationFailed, "the backup is not verified: %s", withFields(f.unverified))
	}

	if e.Status == metav1.ConditionTrue && f.recordsMissing != "" {
		e = bad(v1alpha1.ReasonRecordsMissing, "blocks are stored, but %s", f.recordsMissing)
	}

	extent := cmp.Or(f.extent, &v1alpha1.BackupStatus{})
	parts := []string{e.Message, reach(extent), OtherChainWarning(OtherChains(extent))}
	parts = append(parts, WriterWarnings(extent)...)
	e.Message = strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
	return e
}

func evaluateWriter(in *Input, f *facts) evaluation {
	switch {
	case f.unprotected:
		return bad(v1alpha1.ReasonFailing, "the chain is private, so nothing is written until you set spec.backup.recipients, "+
			"or accept with spec.backup.unencrypted that every reader of the backup sees all payments")
	case in.Genesis == "":
		return unknown("the writer starts when the genesis exists")
	case in.Stopped:
		return newEvaluation(metav1.ConditionUnknown, v1alpha1.ReasonStopped, "the writer is stopped with the network")
	case f.writer.Problem != "":
		return bad(v1alpha1.ReasonFailing, "the writer cannot run as declared: %s", withFields(f.writer.Problem))
	case f.report == nil:
		e := unknown("waiting for the writer: %s", f.writer.Waits)
		e.transient, e.unavailable = true, true
		return e
	}
	return evaluateReport(in, f.report, f.extent)
}

// evaluateReport takes an extent that may be nil.
func evaluateReport(in *Input, report *progress.Status, extent *v1alpha1.BackupStatus) evaluation {
	shrunk := LostBlocks(extent) > 0
	logs := "kubectl logs deployment/" + companion.ObjectName(in.Network.Name, writerName) + " shows more"
	switch {
	case report.Problem != "":
		e := bad(v1alpha1.ReasonFailing, "the writer stores no blocks: %s", withFields(report.Problem))
		e.transient = true
		return e
	case shrunk && extent.Height < extent.Previous.Height:
		return bad(v1alpha1.ReasonBehind, "objects were deleted or hidden: the backup has reached block %d before, "+
			"and the writer stores again what the nodes still have; %s", extent.Previous.Height, logs)
	case report.Lag(in.Now) > maxLag:
		return bad(v1alpha1.ReasonBehind, "blocks that have been final for more than 10 minutes may be missing: %s", logs)
	case report.Gap != nil && report.Filling:
		return bad(v1alpha1.ReasonGap, "blocks %d to %d are missing, and the writer is storing what the nodes still have",
			report.Gap.First, report.Gap.Last)
	case report.Gap != nil:
		return bad(v1alpha1.ReasonGap, "blocks %d to %d are missing, and the writer gets them from no node: put deleted objects "+
			"back, copy them from another owner's backup, or change spec.backup.url", report.Gap.First, report.Gap.Last)
	case shrunk && report.UncheckedBlocks > 0:
		return bad(v1alpha1.ReasonGap, "blocks were missing, and the writer has not checked all older ones again")
	case shrunk:
		return bad(v1alpha1.ReasonGap, "objects were deleted or hidden: the backup has begun at block %d before; "+
			"put them back, or change spec.backup.url", extent.Previous.FirstHeight)
	case report.ColdObject != "": // the writer's warning follows, with the remedy
		return bad(v1alpha1.ReasonGap, "a part of the backup cannot be read")
	case report.SnapshotOverdue(in.Now) > maxSnapshotDelay:
		return bad(v1alpha1.ReasonBehind, "a snapshot has been due for more than a day: %s",
			cmp.Or(withFields(report.SnapshotProblem), logs))
	case !report.Listed || report.Height == 0 || report.CompleteAt.IsZero():
		e := unknown("the writer is comparing the backup with the chain")
		e.transient = true
		return e
	case report.FirstHeight == 0:
		return bad(v1alpha1.ReasonGap, "no restore can begin, because the first blocks are missing "+
			"and no snapshot replaces them: %s", logs)
	case report.UncheckedBlocks > 0:
		return newEvaluation(metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "the writer is still checking the older blocks")
	}
	return newEvaluation(metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
}

func withFields(message string) string {
	return desired.WithArchiveFields(message, "spec.backup", "spec.backup.verify")
}

// reach is empty for an archive without blocks.
func reach(extent *v1alpha1.BackupStatus) string {
	if extent.Height == 0 {
		return ""
	}
	text := fmt.Sprintf("the backup has blocks %d to %d", extent.FirstHeight, extent.Height)
	if extent.FirstHeight == 0 {
		text = fmt.Sprintf("the backup has some blocks up to %d", extent.Height)
	}
	if extent.Time != nil {
		text += ", the last of " + extent.Time.UTC().Format(time.RFC3339)
	}
	return text
}
