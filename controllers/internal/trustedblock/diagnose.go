package trustedblock

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Diagnose reports nodes that need blocks which no other node has, and do not join. offered is the trusted block
// that they can read.
func (s *Chooser) Diagnose(in *Input, offered desired.TrustedBlock) (found problem.List) {
	if in.Network.Spec.Paused || in.Check.InDoubt {
		return nil
	}
	invited := in.Network.Spec.Join != nil && offered == in.InvitedBlock

	var removedHeight uint64 // a block that the invitation relies on, and that no peer has
	for _, v := range lists.Filter(in.Pods, (*view.Pod).JoinsBySnapshot) {
		since, now := s.Memory.joining[v.Ordinal], s.Now()
		lacksBlocksForLong := v.HasReason(api.ReasonHistoryMissing) && !since.IsZero() && now.Sub(since) >= JoinTimeout
		cannotDownload := v.JoinTrouble() != "" && v.SinceReadyChanged(now) >= JoinTimeout
		switch {
		case invited && v.HasReason(api.ReasonTrustedBlockTooOld):
			removedHeight = offered.Height
		case invited && cannotDownload:
			found.Add(v1alpha1.ReasonNodeTrouble,
				"validator %d cannot join: %s; check the peers of the invitation", v.Ordinal, v.JoinTrouble())
		case v.HasReason(api.ReasonHistoryMissing) && in.keepsItsBlocks(v.Ordinal, v.Node.Height) != "" && now.Sub(since) >= BlockSearchTimeout:
			found.Add(v1alpha1.ReasonNodeTrouble, "validator %d: %s: %s, and a snapshot would delete its blocks %d to %d: %s",
				v.Ordinal, api.ReasonHistoryMissing, v.Message(), max(1, v.Node.FirstHeight), v.Node.Height, in.keepsItsBlocks(v.Ordinal, v.Node.Height))
		case !lacksBlocksForLong:
			// It may still join.
		case invited && offered.Height <= v.Node.Height:
			removedHeight = v.Node.Height + 1
		case offered.Height == 0:
			found.Add(v1alpha1.ReasonNodeTrouble,
				"validator %d: %s: %s, and too few of the others answer to name a block from which it can join",
				v.Ordinal, api.ReasonHistoryMissing, v.Message())
		default:
			found.Add(v1alpha1.ReasonNodeTrouble,
				"validator %d: %s: %s, and it does not join from the trusted block that it is offered: kubectl logs %s says why",
				v.Ordinal, api.ReasonHistoryMissing, v.Message(), v.Pod.Name)
		}
	}

	if removedHeight > 0 {
		found.Add(v1alpha1.ReasonInvitationTooOld, "no peer has block %d any more: ask for a new invitation", removedHeight)
	}
	return found
}

// keepsItsBlocks says what lets a node delete its blocks, so that it can join by snapshot. It is empty if it may.
func (in *Input) keepsItsBlocks(ordinal int32, height uint64) string {
	switch spec := &in.Network.Spec; {
	case height == 0:
		return ""
	case ordinal < spec.Storage.Archives:
		return "it is an archive pod, so bring back a node that has its next block, or lower spec.storage.archives"
	case desired.KeepBlocks(in.Network) == 0:
		return "set spec.backup, and it rejoins once the backup has them; or set spec.storage.keepBlocks, and it deletes " +
			"what may be their only copy, as every node then does with its oldest blocks when its volume fills"
	case spec.Backup != nil && !in.BackupIsCurrent() && in.BackupHeight() < height:
		return "it rejoins once the backup has them, so repair that: see the condition BackedUp"
	}
	return ""
}
