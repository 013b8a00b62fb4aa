// Package backup runs the continuous backup that spec.backup declares, and reports how far it reaches.
//
// Its writer and its verification are companions. What the writer reports goes to the status, and to the nodes as the
// live setting "archived", above which they prune no block. Before a genesis, a third companion searches the location for
// other chains. Only that can affect another condition than BackedUp.
package backup

import (
	"cmp"
	"context"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/node/archive/progress"
)

// Input is what the operator has found about a network.
type Input struct {
	Network *v1alpha1.PoSNetwork
	// Genesis is the hash of its genesis; empty before there is one.
	Genesis string
	Private bool
	// Recovery is the file with the recovery records of the pods; empty if they have none.
	Recovery string
	// Stopped means that the network is stopped, and that its last pod has ended.
	Stopped bool
	// Archived is the result of [Memory.Archived].
	Archived desired.Archived
	// FirstHeights has for each pod the height from which its node has every block; 0 unless it has just said so.
	FirstHeights []int64
	// Desks are those of the spec. DesksHeld means that they wait after a restore.
	Desks     []companion.Desk
	DesksHeld bool
	Now       time.Time
}

// Writers asks the writer at an IP address for its status.
type Writers interface {
	Writer(ctx context.Context, host string) (progress.Status, error)
}

// Result is for the status and the metrics of a network.
type Result struct {
	// Condition is BackedUp, without its times.
	Condition metav1.Condition
	// Status is nil while nothing is known about the archive.
	Status *v1alpha1.BackupStatus
	// SnapshotOverdue is for how long a snapshot has been due; 0 unless the writer has just answered.
	SnapshotOverdue time.Duration
	// Verification is nil without spec.backup.verify.
	Verification *Verification
}

// Verification is the state of spec.backup.verify.
type Verification struct {
	// Failure is why the last run has failed, or why none can start; empty if neither.
	Failure string
	// Since is the time of the last success, or else that of the CronJob; zero while there is none.
	Since time.Time
}

// Sync runs the companions that the spec asks for, and asks the writer how far it is.
func (m *Memory) Sync(ctx context.Context, in Input, companions companion.Companions, writers Writers) Result {
	m.moveTo(in.Archived)
	spec := in.Network.Spec.Backup
	if spec == nil {
		return Result{Condition: notConfigured()}
	}

	if needsSurvey(&in) {
		companions.Keep(surveyorName)
	}

	var f facts
	f.unprotected = in.Private && len(spec.Recipients) == 0 && !spec.Unencrypted
	if in.Genesis != "" && !f.unprotected {
		f.writer = companions.Run(ctx, writer(&in))
	}
	if f.writer.Host != "" {
		f.report, f.writer.Waits = ask(ctx, &in, writers, f.writer.Host)
	}
	m.record(&in, f.report)
	m.checkJoin(&in, f.report)

	result := Result{Status: m.extent(&in)}
	if f.report != nil {
		result.SnapshotOverdue = f.report.SnapshotOverdue(in.Now)
	}
	if spec.Verify != nil {
		if holdsPruning(in.Network, m.movedAt) { // a verification must still notice that the newest blocks are missing
			in.Archived.Value = cmp.Or(m.setting, in.Archived.Value)
		}
		result.Verification = verify(ctx, &in, companions, result.Status)
		f.unverified = result.Verification.Failure
	}
	f.extent = result.Status
	f.recordsMissing = m.checkRecords(&in, f.report)
	return m.debounce(&in, result, evaluate(&in, &f))
}

// ask returns the report of a writer, or else why there is none.
func ask(ctx context.Context, in *Input, writers Writers, host string) (*progress.Status, string) {
	report, err := writers.Writer(ctx, host)
	if err != nil {
		return nil, companion.NoAnswer
	}

	url := desired.AccessTo(&in.Network.Spec.Backup.ArchiveLocation, false).URL
	if report.URL != url || report.GenesisHash.String() != in.Genesis {
		return nil, "the program at its address writes another archive"
	}
	return &report, ""
}

// verify runs the verification once a block is stored, and records its success in status. Until then there is no
// CronJob, so the Jobs of an earlier location are deleted with theirs.
func verify(ctx context.Context, in *Input, companions companion.Companions, status *v1alpha1.BackupStatus) *Verification {
	hasHadBlocks := status != nil && (status.Height > 0 || status.Previous != nil)
	if in.Archived.Value == desired.NothingArchived && !hasHadBlocks {
		return &Verification{}
	}

	state := companions.Run(ctx, verifier(in))
	failure := strings.ReplaceAll(cmp.Or(state.Problem, state.Failure), companion.ResourcesField, "spec.backup.verify.resources")
	v := &Verification{Failure: failure, Since: state.Since}
	if status == nil {
		return v
	}

	if !state.Succeeded.IsZero() {
		status.VerifiedTime = new(metav1.NewTime(state.Succeeded))
	}
	if status.VerifiedTime != nil {
		v.Since = status.VerifiedTime.Time
	}
	return v
}
