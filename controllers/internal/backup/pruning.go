package backup

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/archive/progress"
)

// A writer's mark says that the archive has the nodes' blocks. This file decides when that is not enough to prune them.
//
// An archive that begins late has no state from which its earlier blocks can be executed. After a move, a restore gets that
// state from the old archive, but only if no block is missing between the two. Until that is known, the nodes may have the
// only copy that can show a payment.

// endOfLeftArchive returns [desired.Archived].MovedAt when the spec no longer names the stored location.
func endOfLeftArchive(n *v1alpha1.PoSNetwork, stored desired.Archived) int64 {
	// An archive that has not joined its predecessor leaves that to the next.
	if stored.MovedAt > 0 || stored.Location == "" {
		return stored.MovedAt
	}

	mark, _ := progress.ParseMark(stored.Value) // the status may be newer, or lost
	if status := n.Status.Backup; status != nil {
		return max(status.Height, signed(mark.Height))
	}
	return signed(mark.Height)
}

// holdsPruning reports whether nodes must keep all blocks after a move. With keepBlocks, the owner accepts that they delete
// the only copy.
func holdsPruning(n *v1alpha1.PoSNetwork, movedAt int64) bool {
	return movedAt > 0 && n.Spec.Storage.KeepBlocks == nil
}

// isTooOld reports whether a writer is older than release 0.11.0, the first that reports desks.
func isTooOld(report *progress.Status) bool { return report.Desks == nil }

// trustedMark is zero for a writer that is too old, whose mark also covers earlier blocks that it has not stored.
func trustedMark(report *progress.Status) progress.Mark {
	if isTooOld(report) {
		return progress.Mark{}
	}
	return report.Mark()
}

// checkJoin forgets a move once a restore can cross it, or once no node has a block that is at stake. report may be nil.
func (m *Memory) checkJoin(in *Input, report *progress.Status) {
	if m.movedAt == 0 || report == nil || !report.Listed || report.FirstHeight == 0 {
		return
	}

	next, first := m.movedAt+1, signed(report.FirstHeight)
	nodeHas := func(height int64) bool {
		return slices.ContainsFunc(in.FirstHeights, func(first int64) bool { return first > 0 && first <= height })
	}
	allAnswer := len(in.FirstHeights) > 0 && !slices.Contains(in.FirstHeights, 0)

	// The mark stays at zero until the archive has every earlier block of the nodes. So they show where earlier/ begins.
	hasEarlier := trustedMark(report).Height > 0
	switch {
	case first <= next, nodeHas(next) && hasEarlier, allAnswer && !nodeHas(first-1):
		m.movedAt, m.isApart = 0, false
	case nodeHas(next):
		m.isApart = false
	case allAnswer, hasEarlier && nodeHas(first-1):
		m.isApart = true
	}
}

// pruningWarnings say why nodes keep all blocks although the writer stores them. m.report must not be nil.
func (m *Memory) pruningWarnings(n *v1alpha1.PoSNetwork) (warnings []string) {
	if isTooOld(m.report) {
		warnings = append(warnings, "Nodes keep all blocks, because the writer is older than release 0.11.0. "+
			"Set spec.image to a newer release.")
	}
	if m.isApart && holdsPruning(n, m.movedAt) {
		warnings = append(warnings, fmt.Sprintf("Nodes keep all blocks, because no restore can show those that they have before "+
			"block %d: the previous backup ends at block %d, and no node has the next. Export the books, and then "+
			"set spec.storage.keepBlocks to let nodes delete them.", m.report.FirstHeight, m.movedAt))
	}
	return warnings
}
