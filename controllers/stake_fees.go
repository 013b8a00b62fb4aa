package controllers

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// The key of a pod's account is on its volume. Without a cap on refills, a holder of that key could empty the treasury.
const (
	maxRefills   = 3
	refillDays   = 7
	refillWindow = refillDays * 24 * time.Hour
)

// refill is a transfer of fees to a pod's account.
type refill struct {
	Time int64 `json:"time"` // Unix seconds
	// Nonce is that of the pod's account then. While it is the same, the account has spent nothing: if it is still empty,
	// the transfer has not arrived, and sending it again is the same refill.
	Nonce uint64 `json:"nonce"`
}

// emptyAccount is the account of a pod that cannot pay a fee.
type emptyAccount struct {
	// record has the refills within refillWindow, including the next one unless the account is capped.
	record validatorRecord
	capped bool
}

// emptyAccounts asks a node which of these validators cannot pay a fee.
func (r *Reconciler) emptyAccounts(
	ctx context.Context, o *observation, validators []chain.Address,
) (empty []emptyAccount, failed []string) {
	for _, a := range validators {
		account, err := r.Nodes.Account(ctx, o.chain.host, o.tokenFor(o.chain.host), a)
		if err != nil {
			failed = append(failed, failedRequest("the account of "+a.String(), err))
			continue
		}
		if account.Balance < o.params.MinFee {
			record := o.history.of(a)
			record.Address = a
			empty = append(empty, nextRefill(record, account.Nonce, r.Now()))
		}
	}
	return empty, failed
}

// nextRefill counts a refill for an empty account with this nonce, if the cap allows one.
func nextRefill(record validatorRecord, nonce uint64, now time.Time) emptyAccount {
	record.Refills = filter(record.Refills, func(one refill) bool { return now.Sub(time.Unix(one.Time, 0)) < refillWindow })
	switch {
	case slices.ContainsFunc(record.Refills, func(one refill) bool { return one.Nonce == nonce }):
		// It is counted already.
	case len(record.Refills) >= maxRefills:
		return emptyAccount{record: record, capped: true}
	default:
		record.Refills = append(record.Refills, refill{Time: now.Unix(), Nonce: nonce})
	}
	return emptyAccount{record: record}
}

// payRefills takes the cost of refills out of the budget, and returns the records of those that it covers. unpaid is
// the cost of the others, apart from capped ones.
func (o *observation) payRefills(empty []emptyAccount, budget *policy.TreasuryBudget) (paid []validatorRecord, unpaid uint64) {
	for _, account := range empty {
		if account.capped {
			continue
		}
		covered := budget.Pay(o.refillAmount())
		if !covered {
			unpaid += o.refillAmount() + budget.Fee
			continue
		}
		paid = append(paid, account.record)
	}
	return paid, unpaid
}

func (o *observation) refillAmount() uint64 { return feesForPod * o.params.MinFee }

// cappedRefills is the problem of pods that cannot pay a fee and get no more.
func (o *observation) cappedRefills(empty []emptyAccount) (found problems) {
	var list []string
	capped := filter(empty, func(account emptyAccount) bool { return account.capped })
	for _, account := range capped {
		next := time.Unix(account.record.Refills[0].Time, 0).Add(refillWindow)
		list = append(list, fmt.Sprintf("the account %s of validator %d is empty, and gets no more fees until %s",
			account.record.Address, account.record.Ordinal, next.UTC().Format(time.RFC3339)))
	}
	if len(list) > 0 {
		found.add(v1alpha1.ReasonFeeRefillsCapped,
			"%s: the operator refills it at most %d times in %d days; find out what has spent them with "+
				"posnet query history %s, and send POS to it if that was intended",
			policy.FirstOf(list, 3, "; ", "%s"), maxRefills, refillDays, capped[0].record.Address)
	}
	return found
}

// emitRefill numbers the action: Kubernetes merges events that differ only in their message.
func (r *Reconciler) emitRefill(o *observation, record validatorRecord) {
	action := fmt.Sprintf("RefillFees%d", len(record.Refills))
	r.Events.Eventf(o.net, o.relatedPod(record.Ordinal), corev1.EventTypeNormal, "FeesRefilled", action,
		"Sent %s POS for fees to the account of pod %s: refill %d of at most %d in %d days",
		pos(o.refillAmount()), desired.PodName(o.net.Name, record.Ordinal), len(record.Refills), maxRefills, refillDays)
}
