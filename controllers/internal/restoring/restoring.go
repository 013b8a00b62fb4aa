// Package restoring decides when the pods of a network fill their volumes from a backup, and describes how far they are.
// It reads no cluster, node or clock.
//
// The pods have the init container only until all of them have the chain. They then restart without it, while the chain
// is still halted. So no running chain restarts for a restore, and no validator votes beside the backup's credentials.
//
// Each spec.restore is used once: a [Record] keeps one that stays in Git from acting on a later loss.
package restoring

import (
	"cmp"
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

// Pod is one of the pods that should run. Only its name is set while it does not exist.
type Pod struct {
	Name string
	// Failure is why its init container has failed; empty if it has not.
	Failure string
	// Answers means that its node has opened its volume, and Height is that of its last block.
	Answers bool
	Height  uint64
	// KnownKeys means that its node does not sign, because the chain knows its keys.
	KnownKeys bool
	// Outdated means that it is about to be replaced.
	Outdated bool
}

func (p Pod) hasBlocks() bool  { return p.Height > 0 }
func (p Pod) isEmpty() bool    { return p.Answers && p.Height == 0 }
func (p Pod) isRestored() bool { return p.Answers && p.Height > 0 && !p.KnownKeys }

// Input is what the operator has read.
type Input struct {
	Network, Namespace string
	// Spec is spec.restore, and Record the stored record; either may be nil.
	Spec   *v1alpha1.RestoreSpec
	Record *Record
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
	// Recovering means that the pods have a recovery record whose block is not final.
	Recovering bool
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
	// Record is to be stored; nil removes it.
	Record *Record
	// Problems are for the status.
	Problems []policy.Problem
}

// Decide returns the state of a network's restore.
func Decide(in Input) State {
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
		return in.refuse("spec.restore is older than this loss: if no volume has the ledger, remove it, " +
			"wait until this message is gone, and set it again")
	case record != nil && record.Ended:
		return State{Record: record}
	case in.Quorum && in.Stored:
		return State{Record: &Record{Ended: true}}
	case in.New || in.InTemplate || allEmpty:
		return in.fill()
	case in.Lost && slices.ContainsFunc(in.Pods, Pod.hasBlocks):
		return in.refuse("spec.restore has no effect while the volume of %s has blocks: recover the chain from there",
			list(in.names(Pod.hasBlocks)))
	}
	return State{} // a pod that does not answer may have the ledger
}

func (in *Input) refuse(format string, args ...any) State {
	message := fmt.Sprintf(format, args...) + "; see docs/troubleshooting.md#restorerefused"
	return State{Record: in.Record, Problems: []policy.Problem{{Reason: v1alpha1.ReasonRestoreRefused, Message: message}}}
}

// fill is the state while volumes are filled. The init container leaves only when the record is stored.
func (in *Input) fill() State {
	s := State{Fill: true, Active: true, Problems: in.filling()}
	if in.Stored && all(in.Pods, Pod.isRestored) {
		highest := slices.MaxFunc(in.Pods, func(a, b Pod) int { return cmp.Compare(a.Height, b.Height) })
		s.Record = &Record{Height: highest.Height}
	}
	return s
}

// all is false without pods.
func all(pods []Pod, matches func(Pod) bool) bool {
	return len(pods) > 0 && !slices.ContainsFunc(pods, func(p Pod) bool { return !matches(p) })
}
