package controllers

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

const (
	// stakeWithin is how long a transaction of the operator is valid, in milliseconds.
	stakeWithin = 5 * 60 * 1000
	// spareChanges is how many later changes of each pod's stake an owner's treasury should be able to pay for. Leaving
	// is one.
	spareChanges = 10
)

// stakeResult is why the stake on the chain cannot become the declared one now. It is zero if it can.
type stakeResult struct {
	waits       string // any reason, for the StakeSynced condition
	quorumWaits string // the changes that would stop finality; a smaller network waits for them too
	unbonding   bool   // the treasury can pay once its unbonded stake has returned
}

// syncStake sends the transactions that change the stake to what is declared. The treasury pays first for withdrawing
// lost stake, then for the fees of new validators, then for the other bonds, and with what is left for the fees of voters.
func (r *Reconciler) syncStake(ctx context.Context, o *observation, plan stakePlan) (result stakeResult, found problems) {
	if plan.account == nil || o.treasuryKey == nil || o.chain.halted {
		return stakeResult{}, nil
	}

	budget := &policy.TreasuryBudget{Balance: o.account.Balance, Fee: stakeFee * o.params.MinFee}
	withdrawals := uint64(len(filter(plan.bonds, func(b policy.Bond) bool { return b.Lost })))
	reserved := min(budget.Balance, withdrawals*budget.Fee)
	budget.Balance -= reserved
	txs, unpaidFees := r.feeTransfers(ctx, o, plan.newValidators, budget)
	budget.Balance += reserved
	changes := policy.Stakes(plan.bonds, plan.others, plan.othersOnline, o.params.Staking.MinStake, budget)
	txs = append(bondAdjustments(changes.Change), txs...)
	result = stakeResult{waits: changes.Waits, quorumWaits: changes.Waits}

	unpaid := unpaidFees + changes.Missing + plan.laterCost
	switch returning := o.returningStake(changes.Change); {
	case unpaid <= budget.Balance:
	case unpaid <= budget.Balance+returning:
		result.unbonding = true
		result.waits = cmp.Or(result.waits, fmt.Sprintf(
			"that waits until unbonded stake has returned to the treasury %s, or it is sent %s POS",
			o.treasury, pos(unpaid-budget.Balance)))
	default:
		found = problems{o.treasuryShortfall(unpaid, *budget)}
		result.waits = cmp.Or(result.waits, "that waits until the treasury has enough POS")
	}
	if o.account.Waiting {
		return result, found // the next transaction depends on the last one
	}
	if unpaid == 0 {
		fees, _ := r.feeTransfers(ctx, o, plan.voters, budget) // a treasury that was shared out is no problem
		txs = append(txs, fees...)
	}

	sent, err := r.sendAsTreasury(ctx, o, txs)
	if sent > 0 {
		r.Events.Eventf(o.net, nil, corev1.EventTypeNormal, "StakeChanged", "SyncStake",
			"Sent %d transactions to bring the stake to what is declared", sent)
	}
	if err != nil {
		result.waits = fmt.Sprintf("a node refuses the transaction, and the operator tries again: %v", err)
	}
	return result, found
}

// returningStake is what the treasury gets back after the unbonding time, once these bonds have changed too.
func (o *observation) returningStake(changing []policy.Bond) uint64 {
	stake := o.account.Leaving
	for _, b := range changing {
		stake += b.Has - min(b.Has, b.Wanted)
	}
	return stake
}

// feeTransfers creates transactions that give fees to those of the validators that have none, and takes their cost out
// of the budget. unpaid is the cost of those beyond the budget.
func (r *Reconciler) feeTransfers(
	ctx context.Context, o *observation, validators []chain.Address, budget *policy.TreasuryBudget,
) (txs []chain.Tx, unpaid uint64) {
	amount := feesForPod * o.params.MinFee
	for _, a := range validators {
		account, err := r.Nodes.Account(ctx, o.chain.host, o.apiToken, a)
		if !answered(err) || account.Balance >= o.params.MinFee {
			continue
		}

		paid := budget.Pay(amount)
		if !paid {
			unpaid += amount + budget.Fee
			continue
		}
		txs = append(txs, chain.Tx{Kind: chain.TxTransfer, To: a, Amount: amount})
	}
	return txs, unpaid
}

// bondAdjustments creates the transactions that set bonds to their declared worth.
func bondAdjustments(bonds []policy.Bond) (txs []chain.Tx) {
	for _, b := range bonds {
		txs = append(txs, chain.Tx{
			Kind:    chain.TxAdjust,
			To:      b.Validator,
			Amount:  b.Wanted - min(b.Has, b.Wanted),
			Payload: chain.TargetPayload(b.Wanted),
		})
	}
	return txs
}

// treasuryShortfall is the problem of a treasury that cannot pay an amount out of what is left of its budget.
func (o *observation) treasuryShortfall(needed uint64, left policy.TreasuryBudget) policy.Problem {
	if o.shared() {
		needed += spareChanges * uint64(desired.Replicas(o.net)) * left.Fee
	}
	return problem(v1alpha1.ReasonTreasuryEmpty,
		"the treasury %s has %s POS left and needs %s for the declared stake: send it some, or declare less",
		o.treasury, pos(left.Balance), pos(needed))
}

// sendAsTreasury signs and sends transactions in their order, up to the first that the node refuses. It returns how
// many the node accepted.
func (r *Reconciler) sendAsTreasury(ctx context.Context, o *observation, txs []chain.Tx) (sent int, err error) {
	validUntil := max(o.account.Time, uint64(r.Now().UnixMilli())) + stakeWithin
	for i, tx := range txs {
		tx.From = o.treasury
		tx.Nonce = o.account.Nonce + 1 + uint64(i)
		tx.Fee = stakeFee * o.params.MinFee
		tx.ValidUntil = validUntil

		raw := chain.SignTx(o.genesis.Hash(), &tx, o.treasuryKey.Sign)
		if err := r.Nodes.Submit(ctx, o.chain.host, o.apiToken, raw); err != nil {
			return i, err
		}
	}
	return len(txs), nil
}
