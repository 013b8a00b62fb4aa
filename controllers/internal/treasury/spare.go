package treasury

import (
	"fmt"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// replacementFees is how many of the least fee a replacement costs: the successor's fees, and three transactions of the
// treasury, which send them, bond the new stake and withdraw the old one.
const replacementFees = view.FeesForPod + 3*view.StakeFee

// spareStake is what the treasury needs to replace any one validator before the lost stake has returned. It is no more
// than that, since unstaked POS can be staked at any time.
func (in *Input) spareStake() (largest uint64) {
	for ordinal := range desired.Replicas(in.Network) {
		largest = max(largest, in.DeclaredStake(ordinal))
	}
	return largest
}

// SpareFacts is whether the treasury holds the spare stake, in addition to what the declared stake still costs. The
// message omits the balance: each payment of the treasury would be a write of status.
func (plan *Plan) SpareFacts(in *Input) policy.SpareFacts {
	spare := in.spareStake()
	switch {
	case in.Genesis != nil && !in.Validators.ManagesStake() || spare == 0:
		return policy.SpareFacts{NotNeeded: true}
	case plan.Account == nil:
		return policy.SpareFacts{Unknown: true}
	}

	committed := plan.laterCost
	for _, b := range plan.Bonds {
		committed += b.Wanted - min(b.Has, b.Wanted)
	}
	needed := spare + replacementFees*in.Params.MinFee
	if plan.Account.Balance >= committed+needed {
		return policy.SpareFacts{}
	}
	return policy.SpareFacts{Missing: fmt.Sprintf(
		"the treasury %s has less than %s POS to spare: if a validator loses its volume, its successor votes only "+
			"after the unbonding time", in.Treasury, view.POS(needed))}
}
