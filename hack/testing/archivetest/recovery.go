package archivetest

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// Recovery says how a [Chain] is recovered.
type Recovery struct {
	// Carry makes the record carry the next block, which the old validators have proposed.
	Carry bool
	// Replaces is a record of another chain with the same blocks so far, or nil.
	Replaces *recovery.Record
}

// Recover adopts a record that removes one validator with the least stake, and adds the blocks up to the record's. Call
// it from height 7 on, when no change of the validators is pending.
func (c *Chain) Recover(how Recovery) *recovery.Record {
	c.t.Helper()
	halted := c.tip().next
	r := chain.Recovery{
		Genesis: c.Hash, Previous: c.Recoveries.Fingerprint(), Height: c.Height() + 1, Parent: c.tip().hash,
		Round: chain.MinRecoveryRound, AcceptLoss: true, Reason: "a test",
	}
	for i := range halted.Len() {
		v := halted.At(i)
		r.Members = append(r.Members, chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: v.Stake})
	}
	lost := slices.IndexFunc(r.Members, func(v chain.RecoveryValidator) bool { return v.Stake < 1<<20 })
	r.Removed = []chain.RecoveryValidator{r.Members[lost]}
	r.Members = slices.Delete(r.Members, lost, lost+1)

	records := c.Recoveries.Records()
	if how.Replaces != nil {
		records = append(records, how.Replaces.Recovery)
		r.Replaces = []chain.Hash{how.Replaces.ID}
	}
	if how.Carry {
		c.forge()
		r.Carried = c.tip().certificate // only members verify that these are prevotes
	}
	r.EmptyUntil = r.BlockHeight()

	var err error
	c.Recoveries, err = recovery.NewList(append(records, r))
	c.must(err)
	record := c.Recoveries.Newest()
	if how.Carry {
		c.tip().certificate, err = halted.Reindex(certify(record.ID, record.Set, r.Height, c.tip().hash), record.Set)
		c.must(err)
	}
	c.forge()
	return record
}
