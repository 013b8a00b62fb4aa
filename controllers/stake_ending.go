package controllers

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/controllers/policy"
)

// A validator whose volume claim was deleted votes until its pod has ended, and nodes report it as online for some
// seconds more. A change that counted on its vote could leave a third of the stake with keys that no longer exist.

// endingVoters are the ordinals of the validators that are still online although their keys are about to be lost.
func (o *observation) endingVoters() (ordinals []int32) {
	for _, record := range o.history {
		if !record.Lost && o.validator(record.Address).Online && o.losesVolume(record.Ordinal) {
			ordinals = append(ordinals, record.Ordinal)
		}
	}
	return ordinals
}

// losesVolume reports whether the next pod of an ordinal would not get its volume.
func (o *observation) losesVolume(ordinal int32) bool {
	if o.claimRisk(ordinal) != claimSafe {
		return true
	}
	if c := o.claim(ordinal); c != nil {
		return !c.DeletionTimestamp.IsZero()
	}
	return !o.pod(ordinal).holdsVolume()
}

// holdForEndingVoters leaves only the withdrawals of lost stake among the changes while a validator that votes is about
// to lose its keys. waits is why the other bonds stay as they are; it is empty if none is held.
func (o *observation) holdForEndingVoters(bonds []policy.Bond) (allowed []policy.Bond, waits string) {
	ending := o.endingVoters()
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
