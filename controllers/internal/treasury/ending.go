package treasury

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// A validator whose volume claim was deleted votes until its pod has ended, and nodes report it as online for some
// seconds more. A change that counted on its vote could leave a third of the stake with keys that no longer exist.

// endingVoters are the ordinals of the validators that still run although their keys are about to be lost. One that is
// behind may vote again at any moment.
func (in *Input) endingVoters() (ordinals []int32) {
	for _, record := range in.History {
		if !record.Lost && in.Validators.Get(record.Address).Present() && in.losesVolume(record.Ordinal) {
			ordinals = append(ordinals, record.Ordinal)
		}
	}
	return ordinals
}

// losesVolume reports whether the next pod of an ordinal would not get its volume.
func (in *Input) losesVolume(ordinal int32) bool {
	if in.ClaimRisk(ordinal) != view.ClaimSafe {
		return true
	}
	if c := in.Claim(ordinal); c != nil {
		return !c.DeletionTimestamp.IsZero()
	}
	return !in.Pod(ordinal).HoldsVolume()
}

// holdForEndingVoters leaves only the withdrawals of lost stake among the changes while a validator that votes is about
// to lose its keys. waits is why the other bonds stay as they are; it is empty if none is held.
func (in *Input) holdForEndingVoters(bonds []policy.Bond) (allowed []policy.Bond, waits string) {
	ending := in.endingVoters()
	if len(ending) == 0 {
		return bonds, ""
	}

	allowed = slices.Clone(bonds)
	for i := range allowed {
		if b := &allowed[i]; b.Differs() && !b.Lost {
			b.Wanted = b.Has
			waits = fmt.Sprintf("that waits while the keys of %s are about to be lost", policy.Names(ending))
		}
	}
	return allowed, waits
}
