package controllers

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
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

	failedRequests []string // the requests to nodes that have failed, for messages
}

// payments are the transactions that the treasury sends in one reconcile.
type payments struct {
	bonds []policy.Bond
	// refills are the records of the pods that get fees, with these refills counted.
	refills []validatorRecord
	// admissions let barred validators of the pods into the validator set.
	admissions []chain.Tx
	result     stakeResult
}

// planPayments chooses the transactions that change the stake to what is declared. The treasury pays first for
// withdrawing lost stake, then for the fees of new validators, then for the other bonds, and with what is left for the
// fees of voters.
func (r *Reconciler) planPayments(ctx context.Context, o *observation, plan stakePlan) (payments, problems) {
	if plan.account == nil || o.treasuryKey == nil || o.chain.halted || o.check.inDoubt {
		return payments{}, nil
	}
	if skipsBlocks(o) { // a transaction might expire before they end
		return payments{}, nil
	}
	if o.account.NeedsOtherKeys {
		result := stakeResult{waits: "that waits until the operator's key can pay for the treasury"}
		return payments{result: result}, problems{o.treasuryKeysChanged()}
	}

	newValidators, failedForNew := r.emptyAccounts(ctx, o, plan.newValidators)
	voters, failedForVoters := r.emptyAccounts(ctx, o, plan.voters)

	budget := &policy.TreasuryBudget{Balance: o.account.Balance, Fee: stakeFee * o.params.MinFee}
	withdrawals := uint64(len(filter(plan.bonds, func(b policy.Bond) bool { return b.Lost })))
	reserved := min(budget.Balance, withdrawals*budget.Fee)
	budget.Balance -= reserved
	refills, unpaidFees := o.payRefills(newValidators, budget)
	budget.Balance += reserved
	bonds, heldBecause := o.holdForEndingVoters(plan.bonds)
	changes := policy.Stakes(bonds, plan.others, plan.othersOnline, o.params.Staking.MinStake, budget)

	unpaid := unpaidFees + changes.Missing + plan.laterCost
	result, found := o.explainWaiting(changes, unpaid, *budget)
	result.waits = cmp.Or(heldBecause, result.waits)
	result.failedRequests = slices.Concat(failedForNew, failedForVoters)
	found = append(found, o.cappedRefills(slices.Concat(newValidators, voters))...)
	if o.account.Waiting {
		return payments{result: result}, found // the next transaction depends on the last one
	}
	if unpaid == 0 {
		more, _ := o.payRefills(voters, budget) // a treasury that was shared out is no problem
		refills = append(refills, more...)
	}

	due := payments{bonds: changes.Change, refills: refills, result: result}
	if successor, barred := o.successorToAdmit(); barred && budget.Balance >= budget.Fee {
		due.admissions = []chain.Tx{admission(successor)}
	}
	return due, found
}

func admission(validator chain.Address) chain.Tx {
	return chain.Tx{Kind: chain.TxDecide, To: validator, Payload: chain.BarredPayload(false)}
}

// explainWaiting is why changes wait. unpaid is what remains to be paid out of what is left of the budget.
func (o *observation) explainWaiting(
	changes policy.StakeDecision, unpaid uint64, left policy.TreasuryBudget,
) (result stakeResult, found problems) {
	result = stakeResult{waits: changes.Waits, quorumWaits: changes.Waits}
	switch {
	case unpaid <= left.Balance:
	case unpaid > left.Balance+o.returningStake(changes.Change):
		found = problems{o.treasuryShortfall(unpaid, left)}
		result.waits = cmp.Or(result.waits, "that waits until the treasury has enough POS")
	case changes.Waits == "":
		result.unbonding = true
		result.waits = fmt.Sprintf("that waits until unbonded stake has returned to the treasury %s, or it is sent %s POS",
			o.treasury, pos(unpaid-left.Balance))
	}
	return result, found
}

// syncStake sends the payments.
func (r *Reconciler) syncStake(ctx context.Context, o *observation, p payments) stakeResult {
	txs := bondAdjustments(p.bonds)
	for _, record := range p.refills {
		txs = append(txs, chain.Tx{Kind: chain.TxTransfer, To: record.Address, Amount: o.refillAmount()})
	}
	txs = append(txs, p.admissions...)
	if len(txs) == 0 {
		return p.result
	}

	sent, err := r.sendAsTreasury(ctx, o, txs)
	sentBonds := min(sent, len(p.bonds))
	if sentBonds > 0 {
		r.Events.Eventf(o.net, nil, corev1.EventTypeNormal, "StakeChanged", "SyncStake",
			"Sent %s to bring the stake to what is declared", counted(sentBonds, "transaction", "transactions"))
	}
	for _, record := range p.refills[:min(sent-sentBonds, len(p.refills))] {
		r.emitRefill(o, record)
	}

	if err != nil {
		p.result.waits = "a node refuses the transaction, and the operator tries again: " + chainclient.Cause(err)
		p.result.unbonding = false
	}
	return p.result
}

// returningStake is what the treasury gets back after the unbonding time, once these bonds have changed too.
func (o *observation) returningStake(changing []policy.Bond) uint64 {
	stake := o.account.Leaving
	for _, b := range changing {
		stake += b.Has - min(b.Has, b.Wanted)
	}
	return stake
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

// treasuryKeysChanged is the problem of a treasury for which the operator cannot sign.
func (o *observation) treasuryKeysChanged() policy.Problem {
	return problem(v1alpha1.ReasonTreasuryKeysChanged,
		"the keys of the treasury %s were changed, and the operator's key cannot pay alone: "+
			"list it again with posnet tx keys --need 1, or set spec.validators.stakePolicy to Report", o.treasury)
}

// treasuryShortfall is the problem of a treasury that cannot pay an amount out of what is left of its budget.
func (o *observation) treasuryShortfall(needed uint64, left policy.TreasuryBudget) policy.Problem {
	purpose := "the declared stake"
	if o.shared() { // where only another owner can send more
		needed += spareChanges*uint64(desired.Replicas(o.net))*left.Fee + o.spareStake()
		purpose += fmt.Sprintf(" and a spare of %s POS, with which a lost validator is replaced", pos(o.spareStake()))
	}
	return problem(v1alpha1.ReasonTreasuryEmpty,
		"the treasury %s has %s POS left and needs %s for %s: send it some, or declare less",
		o.treasury, pos(left.Balance), pos(needed), purpose)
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
		if err := r.Nodes.Submit(ctx, o.chain.host, o.tokenFor(o.chain.host), raw); err != nil {
			return i, err
		}
	}
	return len(txs), nil
}
