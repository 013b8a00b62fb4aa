package query

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/staking"
)

// Recovery returns how far the node is with the recovery that it has adopted last, or nil if there is none.
func (c *Chain) Recovery() *api.RecoveryStatus { return describeRecovery(c.view.Load()) }

func describeRecovery(v *replica.View) *api.RecoveryStatus {
	record := v.Recoveries.Newest()
	if record == nil {
		return nil
	}

	status := &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight()}
	status.EmptyBlocksLeft = v.Recoveries.EmptyBlocksLeft(v.Height)
	if v.Recovery != nil {
		status.Pending, status.WaitingFor, status.Problem = true, v.Recovery.Waiting, v.Recovery.Problem
	}
	return status
}

// isLoss reports whether a record has undone blocks of a chain with this last height. A pending record has not, because
// its owners may still replace it by one that keeps more blocks.
func isLoss(record *recovery.Record, tip uint64) bool {
	return record.AcceptLoss && record.BlockHeight() <= tip
}

// lossesOf lists the losses whose record is in a block of the node.
func lossesOf(v *replica.View) api.Losses {
	var losses api.Losses
	for _, record := range v.Recoveries.Path() {
		if isLoss(record, v.Height) {
			losses = append(losses, api.Loss{Recovery: record.ID, FirstHeight: record.Height, EmptyUntil: record.EmptyUntil})
		}
	}
	return losses
}

// explainRemovals replaces the notes of the validators that a recovery keeps out of the set of the open height. The
// state does not know why a validator is barred, and knows nothing of a pending recovery.
func (c *Chain) explainRemovals(all []api.Validator, open uint64) {
	for _, record := range c.view.Load().Recoveries.Path() {
		removed := map[chain.Address]bool{}
		for _, v := range record.Removed {
			removed[v.Address] = true
		}

		for i := range all {
			v := &all[i]
			switch {
			case v.Member || !removed[v.Address]:
			case record.Governs(open):
				v.NoteCode = api.NoteExcluded
				v.Note = fmt.Sprintf("the pending recovery %s removes it", record.ID.Short())
			case v.Barred && record.BlockHeight() < open:
				v.NoteCode = api.NoteExcluded
				v.Note = fmt.Sprintf("the recovery %s removed it in block %d: it is barred until a decision lets it in, "+
					"with 'posnet tx decide --admit'", record.ID.Short(), record.BlockHeight())
			}
		}
	}
}

// withHeirs adds the members of a set that are not registered yet: the new validators of a pending recovery.
func withHeirs(all []api.Validator, set *stake.Set) []api.Validator {
	listed := map[chain.Address]bool{}
	for i := range all {
		listed[all[i].Address] = true
	}
	for i := range set.Len() {
		if heir := set.At(i); !listed[heir.Address] {
			all = append(all, staking.Describe(heir.Address, &ledger.Validator{Keys: heir.Keys}, set))
		}
	}

	slices.SortFunc(all, func(a, b api.Validator) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	return all
}
