package view

import (
	"fmt"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Absentees are the validators of any owner that are outside of the set, or about to leave it, and need only a running
// node and new blocks to enter. On a busy chain with a low absentLimit, a reboot is enough to make one.
func (vs *Validators) Absentees() []chainclient.Validator {
	if vs.Chain == nil {
		return nil
	}

	foreign := vs.Foreign()
	list := lists.Filter(vs.Chain.Validators.Validators, func(v chainclient.Validator) bool {
		// Another owner may have staked to a node that has never run. Entering resets the missed turns, and until
		// it is a member, only a direct peer counts as online.
		hasRun := v.Missed > 0 || v.Present() || v.NoteCode == api.NoteJoins
		return foreign[v.Address] && hasRun && vs.canEnter(&v)
	})
	for _, ordinal := range vs.ExpectedVoters() {
		if v, isAbsentee := vs.Absentee(ordinal); isAbsentee {
			list = append(list, v)
		}
	}
	return list
}

// Absentee returns the validator of an ordinal, and whether it is one of [Validators.Absentees]. The successor of a
// lost validator is not.
func (vs *Validators) Absentee(ordinal int32) (chainclient.Validator, bool) {
	address, _ := vs.Address(ordinal)
	v := vs.Get(address)
	_, isSuccessor := vs.LostAddress(ordinal)
	return v, vs.canEnter(&v) && vs.ExpectsVote(ordinal) && !isSuccessor
}

// Enters reports whether a pod runs well, and only waits for its validator to count in the set. It is not ready
// meanwhile.
func (vs *Validators) Enters(v *Pod) bool {
	_, isAbsentee := vs.Absentee(v.Ordinal)
	return isAbsentee && v.Participates() && v.Previous == ""
}

// WithAbsence adds to the reason why a pod does not vote that its validator has left the set, if it has. Its stake
// shows as 0 then, which would look like a loss.
func (vs *Validators) WithAbsence(ordinal int32, why string) string {
	v, isAbsentee := vs.Absentee(ordinal)
	if !isAbsentee || v.Missed == 0 {
		return why
	}

	absence := fmt.Sprintf("it was removed from the set as absent, keeps its %s POS, "+
		"and needs a running node and new blocks to enter again", POS(v.Bonded))
	if why == "" {
		return absence
	}
	return why + "; " + absence
}

// canEnter reports whether a validator is outside of the set or about to leave it, and the chain would let it in.
func (vs *Validators) canEnter(v *chainclient.Validator) bool {
	staysMember := v.Stake > 0 && v.NoteCode == ""
	refused := v.Jailed || v.Barred || v.Bonded < vs.MinStake() || v.NoteCode == api.NoteSetFull
	return !staysMember && !refused
}
