package backup

import (
	"cmp"
	"math"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// maxWarnings is the limit of [v1alpha1.BackupStatus].Warnings in the CRD.
const maxWarnings = 8

// archiveID is [v1alpha1.BackupStatus].ID. A recovery may give up blocks, and the archive then rightly ends earlier.
func archiveID(in *Input) string {
	return chain.Sum([]byte(in.Archived.Location + in.Recovery)).Short()
}

func signed(height uint64) int64 { return int64(min(height, math.MaxInt64)) }

// widest is the least range that includes both. A range without a block is ignored.
func widest(a, b v1alpha1.BlockRange) v1alpha1.BlockRange {
	if b.FirstHeight > 0 && b.FirstHeight <= b.Height {
		a.FirstHeight = min(cmp.Or(a.FirstHeight, b.FirstHeight), b.FirstHeight)
		a.Height = max(a.Height, b.Height)
	}
	return a
}

// recordedRange has all blocks that a status says the archive with this ID has had. status may be nil.
func recordedRange(status *v1alpha1.BackupStatus, id string) (blocks v1alpha1.BlockRange) {
	switch {
	case status == nil || status.ID != id:
		return blocks
	case status.Previous != nil:
		return *status.Previous
	}
	return widest(blocks, v1alpha1.BlockRange{FirstHeight: status.FirstHeight, Height: status.Height})
}

// LostBlocks is how many blocks an archive has had, and no longer reaches. status may be nil.
func LostBlocks(status *v1alpha1.BackupStatus) int64 {
	if status == nil || status.Previous == nil {
		return 0
	}
	had := status.Previous
	lost := had.Height - had.FirstHeight + 1
	if status.FirstHeight > 0 {
		lost -= max(0, min(had.Height, status.Height)-max(had.FirstHeight, status.FirstHeight)+1)
	}
	return lost
}

// extent is what is known about the archive; nil if that is nothing.
func (m *Memory) extent(in *Input) *v1alpha1.BackupStatus {
	status := in.Network.Status.Backup.DeepCopy()
	if status != nil && in.Archived.Value == desired.NothingArchived && status.ID != archiveID(in) {
		status = nil // it is of another location
	}
	if m.report != nil {
		status = m.reported(in.Network, status)
	}
	if status == nil {
		return nil
	}

	if desired.OtherChains(in.Network) == v1alpha1.OtherChainsAllow {
		status.OtherChains = nil
	}
	if status.Height == 0 && status.Previous == nil && Warning(status) == "" {
		return nil
	}
	return status
}

// reported is the status after the last report. last may be nil.
func (m *Memory) reported(n *v1alpha1.PoSNetwork, last *v1alpha1.BackupStatus) *v1alpha1.BackupStatus {
	r := m.report
	status := &v1alpha1.BackupStatus{
		ID:             m.id,
		FirstHeight:    signed(r.FirstHeight),
		Height:         signed(r.Height),
		SnapshotHeight: signed(r.SnapshotHeight),
		Previous:       new(m.reached),
	}
	if r.UncheckedBlocks > 0 && last != nil && last.ID == m.id && last.Previous != nil {
		status.FirstHeight = last.FirstHeight // a restarted writer has yet to find the gap again
	}
	if m.reached.Height == 0 || LostBlocks(status) == 0 {
		status.Previous = nil
	}
	if !r.Time.IsZero() {
		status.Time = new(metav1.NewTime(r.Time.Truncate(time.Second)))
	}
	if last != nil {
		status.VerifiedTime = last.VerifiedTime
	}

	var chains []string
	for _, hash := range r.OtherChains {
		chains = append(chains, hash.String())
	}
	slices.Sort(chains)
	warnings := m.pruningWarnings(n)
	for _, warning := range r.Warnings {
		warnings = append(warnings, withFields(warning))
	}
	status.OtherChains, status.Warnings = unlessEmpty(chains), unlessEmpty(warnings[:min(len(warnings), maxWarnings)])
	return status
}

// unlessEmpty returns nil for an empty list, so that the status omits it.
func unlessEmpty(list []string) *[]string {
	if len(list) == 0 {
		return nil
	}
	return &list
}

// OtherChains returns status.backup.otherChains. status may be nil.
func OtherChains(status *v1alpha1.BackupStatus) []string {
	if status == nil || status.OtherChains == nil {
		return nil
	}
	return *status.OtherChains
}

// WriterWarnings returns status.backup.warnings. status may be nil.
func WriterWarnings(status *v1alpha1.BackupStatus) []string {
	if status == nil || status.Warnings == nil {
		return nil
	}
	return *status.Warnings
}

// Warning is status.warning. status may be nil.
func Warning(status *v1alpha1.BackupStatus) string {
	switch {
	case len(OtherChains(status)) > 0:
		return v1alpha1.ReasonOtherChain
	case len(WriterWarnings(status)) > 0:
		return v1alpha1.ReasonBackupWarning
	}
	return ""
}
