package recovering

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// UnderWay reports whether the pods wait for the record's block, or are about to.
func (s State) UnderWay() bool { return s.Pending && !s.rejected }

// Rewind returns the block that replaces a recorded one, if a record accepts the loss of that. last is the status with
// which the block was recorded: a record that was final then is before the block.
func Rewind(
	recorded v1alpha1.BlockStatus, list *recovery.List, last *v1alpha1.RecoveryStatus,
) (_ v1alpha1.BlockStatus, lost bool) {
	later := list.Path()
	if last != nil && !last.Pending {
		i := slices.IndexFunc(later, func(r *recovery.Record) bool { return r.ID.String() == last.Fingerprint })
		later = later[i+1:]
	}
	if i := slices.IndexFunc(later, func(r *recovery.Record) bool { return r.Parent.String() == recorded.Hash }); i >= 0 {
		later = later[i:] // the block comes after the earlier records
	}
	for _, r := range later {
		parent := v1alpha1.BlockStatus{Height: int64(r.Height - 1), Hash: r.Parent.String()}
		if r.AcceptLoss && recorded.Height >= parent.Height {
			return parent, true
		}
	}
	return recorded, false
}

// MayHaveLost reports whether the block that an invitation names for a height may no longer be in the chain. invited
// are the records of that invitation.
func (s State) MayHaveLost(height uint64, invited *recovery.List) bool {
	return slices.ContainsFunc(s.List.Path(), func(r *recovery.Record) bool {
		return r.AcceptLoss && r.Height <= height && invited.Find(r.ID) == nil
	})
}

// Removal returns the last record that has barred a validator, or nil. A pending record has not barred any yet.
func (s State) Removal(a chain.Address) *recovery.Record {
	final := s.List.Path()
	if s.Pending {
		final = final[:len(final)-1]
	}
	for _, r := range slices.Backward(final) {
		if slices.ContainsFunc(r.Removed, func(v chain.RecoveryValidator) bool { return v.Address == a }) {
			return r
		}
	}
	return nil
}
