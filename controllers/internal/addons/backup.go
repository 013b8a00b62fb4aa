package addons

import (
	"github.com/posnet/posnet/controllers/internal/backup"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/internal/recovery"
)

// backupInput is what package backup needs.
func (s *Syncer) backupInput(in *Input, plan Plan) backup.Input {
	input := backup.Input{
		Network:  in.Network,
		Genesis:  in.KnownGenesisHash(),
		Private:  in.Private,
		Versions: map[string]string{},
		Recovery: recovering.File(in.recordsOfPods()),
		Stopped:  plan.Stopped && len(in.Pods) == 0, // the writer stores what it has fetched when it is told to end
		Archived: in.Archived,
		Now:      s.Now(),
	}
	for _, v := range in.Pods.WithGenesis() {
		input.Versions[v.Pod.Name] = v.Node.Version
	}
	return input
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
