package addons

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/node/recovery"
)

// SurveyBackup searches the location of the backup for other chains, if the network is about to begin one.
func (s *Syncer) SurveyBackup(ctx context.Context, in *Input, plan Plan) backup.Survey {
	return backup.RunSurvey(ctx, s.backupInput(in, plan), s.companionRunner(in, plan))
}

// AdmitGenesis returns whether a genesis that is otherwise ready has to wait.
func (s *Syncer) AdmitGenesis(n *v1alpha1.PoSNetwork, survey backup.Survey) backup.Admission {
	return s.Memory.Backup.AdmitGenesis(n, survey, s.Now())
}

// AnnounceSurvey emits what the survey has found, once the genesis is stored.
func (s *Syncer) AnnounceSurvey(a backup.Admission) {
	if a.OtherChain != "" {
		s.Objects.Eventf(nil, corev1.EventTypeWarning, v1alpha1.ReasonOtherChain, "BackUp", "%s", a.OtherChain)
	}
	if a.Unchecked != "" {
		s.Objects.Eventf(nil, corev1.EventTypeNormal, v1alpha1.ReasonBackupNotChecked, "BackUp", "%.1000s", a.Unchecked)
	}
}

// backupInput is what package backup needs.
func (s *Syncer) backupInput(in *Input, plan Plan) backup.Input {
	return backup.Input{
		Network:      in.Network,
		Genesis:      in.KnownGenesisHash(),
		Private:      in.Private,
		Recovery:     recovering.File(in.recordsOfPods()),
		Stopped:      plan.Stopped && len(in.Pods) == 0, // the writer stores what it has fetched when it is told to end
		Archived:     in.Archived,
		FirstHeights: in.FirstHeights(),
		Desks:        desks.Readable(in.Network),
		DesksHeld:    in.Restore.ClientsWait() != "",
		Now:          s.Now(),
	}
}

// recordsOfPods are the recovery records that the pods were given and do not refuse; nil if there are none.
func (in *Input) recordsOfPods() *recovery.List {
	own := in.Recovery.List
	if len(in.Recovery.Refusals) > 0 && !in.Recovery.Adopted {
		own = in.Recovery.Keep
	}
	if in.InvitedRecords.Includes(own) {
		return in.InvitedRecords
	}
	return own
}
