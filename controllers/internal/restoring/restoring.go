// Package restoring decides when the pods of a network fill their volumes from a backup, and describes how far they are.
// It reads no cluster, node or clock.
//
// The pods have the init container only until all of them have the chain. They then restart without it, while the chain
// is still halted. So no running chain restarts for a restore, and no validator votes beside the backup's credentials.
//
// Each spec.restore is used once: a [Record] keeps one that stays in Git from acting on a later loss. A [Hold] keeps
// clients and companions away until the chain is fit for them.
package restoring

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
)

// Record is stored with the genesis once spec.restore has nothing more to fill.
type Record struct {
	// Height is the last block that the pods have restored; 0 if they had the chain already.
	Height uint64 `json:"height,omitempty"`
	// Ended means that the chain has had a quorum since.
	Ended bool `json:"ended,omitempty"`
}

// Input is what the operator has read.
type Input struct {
	Network, Namespace string
	// Spec is spec.restore, and Record the stored record; either may be nil.
	Spec   *v1alpha1.RestoreSpec
	Record *Record
	// Rehearsal means that the network is one, whatever the spec says now.
	Rehearsal bool
	// Genesis is the hash of the network's genesis; empty if it has none. Stored means that its ConfigMap exists.
	Genesis string
	Stored  bool

	// New means that there is no pod template yet, and InTemplate that the one there is has the init container.
	New, InTemplate bool
	Pods            []Pod

	// Quorum means that a pod hears validators with a quorum of the stake.
	Quorum bool
	// Lost means that the status reports a lost chain, and Reached is the highest block that it has recorded.
	Lost    bool
	Reached uint64
	// Backup is status.backup.height.
	Backup uint64
	// Restoring means that the status reports a restore that has not finished.
	Restoring bool
	// Recovering means that the pods have a recovery record whose block is not final.
	Recovering bool
	// Disagree means that the pods are on different chains.
	Disagree bool
	// Shared means that the chain may have other owners.
	Shared bool
}

// State is how far a network is with its restore. The zero value is that of a network without one.
type State struct {
	// Fill means that the pod template has the init container.
	Fill bool
	// Active holds from the start of a restore until the chain runs again. Until then, it is no news that the chain has
	// halted, and that the pods lack the keys of its validators.
	Active bool
	// Reset are the ordinals of the pods to delete with their volumes, so that they restore: see [Input.copies].
	Reset []int32
	// Record and Hold are to be stored; nil removes them.
	Record *Record
	Hold   *Hold
	// Problems are for the conditions, and Status is status.restore.
	Problems []policy.Problem
	Status   *v1alpha1.RestoreStatus
}

// Decide returns the state of a network's restore. [State.WithHold] completes it.
func Decide(in Input) State {
	s := in.stage()
	if !in.refusesRehearsal() {
		return s
	}

	const refusal = "spec.restore.rehearsal has no effect, because this network was not created with it, and is the " +
		"real one: remove the field, and rehearse in another namespace"
	switch {
	case s.Fill && !in.InTemplate: // no restore begins
		return in.refuse(refusal)
	case s.Active:
		s.Problems = failed(refusal) // instead of the advice to continue the chain
	default:
		s.Problems = in.refuse(refusal).Problems
	}
	return s
}

func (in *Input) refusesRehearsal() bool { return in.Spec != nil && in.Spec.Rehearsal && !in.Rehearsal }

func (in *Input) stage() State {
	record := in.Record
	awaitsRecovery := record != nil && !record.Ended
	allEmpty := all(in.Pods, Pod.isEmpty)

	switch {
	case awaitsRecovery && in.Quorum:
		return State{Record: &Record{Height: record.Height, Ended: true}}
	case awaitsRecovery && !allEmpty: // otherwise the owner has deleted the volumes, to restore again
		return State{Active: true, Record: record, Problems: in.restored()}
	case in.Spec == nil:
		return State{}
	case in.Genesis != "" && in.Genesis != in.Spec.GenesisHash:
		return in.refuse("spec.restore.genesisHash is %s, and this network has the genesis %s: correct it, "+
			"or restore that chain into a new PoSNetwork", in.Spec.GenesisHash, in.Genesis)
	case record != nil && record.Ended && in.Lost:
		return in.refuse("spec.restore is older than this loss: to restore the backup, remove it, " +
			"wait until this message is gone, and set it again")
	case record != nil && record.Ended:
		return State{Record: record}
	case in.Quorum && in.Stored:
		return State{Record: &Record{Ended: true}}
	case in.New || in.InTemplate || allEmpty:
		return in.fill()
	case slices.ContainsFunc(in.Pods, Pod.hasBlocks) && (in.Lost || in.Restoring || in.backupIsAhead()):
		return in.fillBesideBlocks()
	}
	return State{} // a pod that does not answer may have the ledger
}

func (in *Input) refuse(format string, args ...any) State {
	message := fmt.Sprintf(format, args...) + "; see docs/troubleshooting.md#restorerefused"
	return State{Record: in.Record, Problems: []policy.Problem{{Reason: v1alpha1.ReasonRestoreRefused, Message: message}}}
}

// fillBesideBlocks begins a restore although some pods have blocks. Those keep them, and fetch the rest from the others.
func (in *Input) fillBesideBlocks() State {
	silent := in.names(func(p Pod) bool { return !p.Answers })
	withBlocks := list(in.names(Pod.hasBlocks))
	canGain := slices.ContainsFunc(in.Pods, Pod.isEmpty) || len(in.copies()) > 0 || in.survivorsLackBackup()

	switch {
	case len(silent) > 0:
		return in.refuse("spec.restore waits for an answer from %s, where the ledger may survive: bring that back, "+
			"or reset it if its volume is permanently lost", list(silent))
	case in.Spec.Before != "":
		return in.refuse("spec.restore.before has no effect while the volume of %s has blocks, which the other pods "+
			"would fetch: remove the field, or restore into a new namespace", withBlocks)
	case !canGain:
		return in.refuse("spec.restore has no effect while the volume of %s has blocks: recover the chain from there",
			withBlocks)
	}
	return in.fill()
}

// fill is the state while volumes are filled. The init container leaves only when the record is stored.
func (in *Input) fill() State {
	s := State{Fill: true, Active: true, Problems: in.filling()}
	if in.InTemplate && !in.refusesRehearsal() {
		s.Reset = in.copies()
	}
	if in.Stored && in.allFilled() && !in.survivorsLackBackup() {
		s.Record = &Record{Height: in.highest()}
	}
	return s
}
