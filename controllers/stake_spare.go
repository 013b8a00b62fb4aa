package controllers

import (
	"fmt"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// replacementFees is how many of the least fee a replacement costs: the successor's fees, and three transactions of the
// treasury, which send them, bond the new stake and withdraw the old one.
const replacementFees = feesForPod + 3*stakeFee

// spareStake is what the treasury needs to replace any one validator before the lost stake has returned. It is no more
// than that, since unstaked POS can be staked at any time.
func (o *observation) spareStake() (largest uint64) {
	for ordinal := range desired.Replicas(o.net) {
		largest = max(largest, o.declaredStake(ordinal))
	}
	return largest
}

// spareFacts is whether the treasury holds the spare stake, in addition to what the declared stake still costs. The
// message omits the balance: each payment of the treasury would be a write of status.
func (plan *stakePlan) spareFacts(o *observation) policy.SpareFacts {
	spare := o.spareStake()
	switch {
	case o.genesis != nil && !o.managesStake() || spare == 0:
		return policy.SpareFacts{NotNeeded: true}
	case plan.account == nil:
		return policy.SpareFacts{Unknown: true}
	}

	committed := plan.laterCost
	for _, b := range plan.bonds {
		committed += b.Wanted - min(b.Has, b.Wanted)
	}
	needed := spare + replacementFees*o.params.MinFee
	if plan.account.Balance >= committed+needed {
		return policy.SpareFacts{}
	}
	return policy.SpareFacts{Missing: fmt.Sprintf(
		"the treasury %s has less than %s POS to spare: if a validator loses its volume, its successor votes only "+
			"after the unbonding time", o.treasury, pos(needed))}
}
