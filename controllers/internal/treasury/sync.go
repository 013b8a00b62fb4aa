package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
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

// Result is why the stake on the chain cannot become the declared one now. It is zero if it can.
type Result struct {
	Waits       string // any reason, for the StakeSynced condition
	QuorumWaits string // the changes that would stop finality; a smaller network waits for them too
	unbonding   bool   // the treasury can pay once its unbonded stake has returned

	FailedRequests []string // the requests to nodes that have failed, for messages
}

// Payments are the transactions that the treasury sends in one reconcile.
type Payments struct {
	bonds []policy.Bond
	// Refills are the records of the pods that get fees, with these refills counted.
	Refills []view.ValidatorRecord
	// admissions let barred validators of the pods into the validator set.
	admissions []chain.Tx
	result     Result
}

// PlanPayments chooses the transactions that change the stake to what is declared. The treasury pays first for
// withdrawing lost stake, then for the fees of new validators, then for the other bonds, and with what is left for the
// fees of voters.
func (s *Syncer) PlanPayments(ctx context.Context, in *Input, plan Plan) (Payments, problem.List) {
	if plan.Account == nil || in.TreasuryKey == nil || in.Chain.Halted || in.Check.InDoubt {
		return Payments{}, nil
	}
	if in.Liveness.SkipsBlocks() { // a transaction might expire before they end
		return Payments{}, nil
	}
	if !in.Account.KeySuffices(in.TreasuryKey.Public(), chain.LevelPay) {
		result := Result{Waits: "that waits until the operator's key can pay for the treasury"}
		return Payments{result: result}, problem.List{in.treasuryKeysChanged()}
	}

	newValidators, failedForNew := s.emptyAccounts(ctx, in, plan.newValidators)
	voters, failedForVoters := s.emptyAccounts(ctx, in, plan.voters)

	budget := &policy.TreasuryBudget{Balance: in.Account.Balance, Fee: view.StakeFee * in.Params.MinFee}
	withdrawals := uint64(len(lists.Filter(plan.Bonds, func(b policy.Bond) bool { return b.Lost })))
	reserved := min(budget.Balance, withdrawals*budget.Fee)
	budget.Balance -= reserved
	refills, unpaidFees := in.payRefills(newValidators, budget)
	budget.Balance += reserved
	bonds, heldBecause := in.holdForEndingVoters(plan.Bonds)
	changes := policy.Stakes(bonds, plan.others, plan.othersOnline, in.Params.Staking.MinStake, budget)

	unpaid := unpaidFees + changes.Missing + plan.laterCost
	result, found := in.explainWaiting(changes, unpaid, *budget)
	result.Waits = cmp.Or(heldBecause, result.Waits)
	result.FailedRequests = slices.Concat(failedForNew, failedForVoters)
	found = append(found, in.cappedRefills(slices.Concat(newValidators, voters))...)
	if in.Account.Waiting {
		return Payments{result: result}, found // the next transaction depends on the last one
	}
	if unpaid == 0 {
		more, _ := in.payRefills(voters, budget) // a treasury that was shared out is no problem
		refills = append(refills, more...)
	}

	due := Payments{bonds: changes.Change, Refills: refills, result: result}
	if successor, barred := in.Validators.SuccessorToAdmit(); barred && budget.Balance >= budget.Fee {
		due.admissions = []chain.Tx{admission(successor)}
	}
	return due, found
}

func admission(validator chain.Address) chain.Tx {
	return chain.Tx{Kind: chain.TxDecide, To: validator, Payload: chain.BarredPayload(false)}
}

// explainWaiting is why changes wait. unpaid is what remains to be paid out of what is left of the budget.
func (in *Input) explainWaiting(
	changes policy.StakeDecision, unpaid uint64, left policy.TreasuryBudget,
) (result Result, found problem.List) {
	result = Result{Waits: changes.Waits, QuorumWaits: changes.Waits}
	switch {
	case unpaid <= left.Balance:
	case unpaid > left.Balance+in.returningStake(changes.Change):
		found = problem.List{in.treasuryShortfall(unpaid, left)}
		result.Waits = cmp.Or(result.Waits, "that waits until the treasury has enough POS")
	case changes.Waits == "":
		result.unbonding = true
		result.Waits = fmt.Sprintf("that waits until unbonded stake has returned to the treasury %s, or it is sent %s POS",
			in.Treasury, view.POS(unpaid-left.Balance))
	}
	return result, found
}

// Send sends the payments.
func (s *Syncer) Send(ctx context.Context, in *Input, p Payments) Result {
	txs := bondAdjustments(p.bonds)
	for _, record := range p.Refills {
		txs = append(txs, chain.Tx{Kind: chain.TxTransfer, To: record.Address, Amount: in.refillAmount()})
	}
	txs = append(txs, p.admissions...)
	if len(txs) == 0 {
		return p.result
	}

	sent, err := s.sendAsTreasury(ctx, in, txs)
	sentBonds := min(sent, len(p.bonds))
	sentRefills := min(sent-sentBonds, len(p.Refills))
	s.emitStakeChanges(p.bonds[:sentBonds])
	for _, record := range p.Refills[:sentRefills] {
		s.emitRefill(in, record)
	}
	for _, tx := range p.admissions[:sent-sentBonds-sentRefills] {
		s.Objects.Eventf(nil, corev1.EventTypeNormal, "ValidatorAdmitted", "SyncStake",
			"Sent the decision to admit %s, the successor of a lost validator", tx.To)
	}

	if err != nil {
		p.result.Waits = "a node refuses the transaction, and the operator tries again: " + chainclient.Cause(err)
		p.result.unbonding = false
	}
	return p.result
}

// emitStakeChanges emits one event for all bonds: Kubernetes would merge several into the first.
func (s *Syncer) emitStakeChanges(bonds []policy.Bond) {
	var changes []string
	for _, b := range bonds {
		changes = append(changes, fmt.Sprintf("%s from %s to %s POS", b.Name, view.POS(b.Has), view.POS(b.Wanted)))
	}
	if len(changes) > 0 {
		s.Objects.Eventf(nil, corev1.EventTypeNormal, "StakeChanged", "SyncStake", "Sent %s to set the declared stake: %s",
			counted(len(bonds), "transaction", "transactions"), policy.FirstOf(changes, 8, ", ", "%s"))
	}
}

// returningStake is what the treasury gets back after the unbonding time, once these bonds have changed too.
func (in *Input) returningStake(changing []policy.Bond) uint64 {
	stake := in.Account.Leaving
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

// treasuryKeysChanged is the problem of a treasury for which the operator cannot sign. It never advises listing the
// operator's key again, which may have been removed because it was stolen.
func (in *Input) treasuryKeysChanged() policy.Problem {
	remedy := "put one of its present keys into that Secret"
	if in.Account.Keys.Pay > 1 {
		remedy = "give the operator a key that can, with posnet tx keys --need 1"
	}
	return problem.New(v1alpha1.ReasonTreasuryKeysChanged,
		"the keys of the treasury %s were changed, and the key in Secret %s cannot pay alone: %s; "+
			"or set spec.validators.stakePolicy to Report; see docs/lost-keys.md#the-treasury",
		in.Treasury, desired.TreasuryName(in.Network.Name), remedy)
}

// treasuryShortfall is the problem of a treasury that cannot pay an amount out of what is left of its budget.
func (in *Input) treasuryShortfall(needed uint64, left policy.TreasuryBudget) policy.Problem {
	purpose := "the declared stake"
	if in.Validators.Shared() { // where only another owner can send more
		needed += spareChanges*uint64(desired.Replicas(in.Network))*left.Fee + in.spareStake()
		purpose += fmt.Sprintf(" and a spare of %s POS, with which a lost validator is replaced", view.POS(in.spareStake()))
	}
	return problem.New(v1alpha1.ReasonTreasuryEmpty,
		"the treasury %s has %s POS left and needs %s for %s: send it some, or declare less",
		in.Treasury, view.POS(left.Balance), view.POS(needed), purpose)
}

// sendAsTreasury signs and sends transactions in their order, up to the first that the node refuses. It returns how
// many the node accepted.
func (s *Syncer) sendAsTreasury(ctx context.Context, in *Input, txs []chain.Tx) (sent int, err error) {
	validUntil := max(in.Account.Time, uint64(s.Now().UnixMilli())) + stakeWithin
	for i, tx := range txs {
		tx.From = in.Treasury
		tx.Nonce = in.Account.Nonce + 1 + uint64(i)
		tx.Fee = view.StakeFee * in.Params.MinFee
		tx.ValidUntil = validUntil

		raw := in.sign(&tx)
		if err := s.Nodes.Submit(ctx, in.Chain.Host, in.Pods.TokenFor(in.Chain.Host), raw); err != nil {
			return i, err
		}
	}
	return len(txs), nil
}

// sign encodes a transaction of the treasury. A key other than that of its address signs as an approval.
func (in *Input) sign(tx *chain.Tx) []byte {
	by := chain.Signer{Account: in.Treasury, Key: in.TreasuryKey.Public()}
	if by.Key == by.Account {
		return chain.SignTx(in.Genesis.Hash(), tx, in.TreasuryKey.Sign)
	}
	approval := chain.Approve(in.Genesis.Hash(), tx.ID(), by, in.TreasuryKey.Sign)
	return chain.Encode(&chain.SignedTx{Tx: *tx, Approvals: []chain.Approval{approval}})
}
