package treasury

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/noderequest"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// The key of a pod's account is on its volume. Without a cap on refills, a holder of that key could empty the treasury.
const (
	maxRefills   = 3
	refillDays   = 7
	refillWindow = refillDays * 24 * time.Hour
)

// emptyAccount is the account of a pod that cannot pay a fee.
type emptyAccount struct {
	// record has the refills within refillWindow, including the next one unless the account is capped.
	record view.ValidatorRecord
	capped bool
}

// emptyAccounts asks a node which of these validators cannot pay a fee.
func (s *Syncer) emptyAccounts(
	ctx context.Context, in *Input, validators []chain.Address,
) (empty []emptyAccount, failed []string) {
	for _, a := range validators {
		account, err := s.Nodes.Account(ctx, in.Chain.Host, in.Pods.TokenFor(in.Chain.Host), a)
		if err != nil {
			failed = append(failed, noderequest.Failed("the account of "+a.String(), err))
			continue
		}
		if account.Balance < in.Params.MinFee {
			record := in.History.Of(a)
			record.Address = a
			empty = append(empty, nextRefill(record, account.Nonce, s.Now()))
		}
	}
	return empty, failed
}

// nextRefill counts a refill for an empty account with this nonce, if the cap allows one.
func nextRefill(record view.ValidatorRecord, nonce uint64, now time.Time) emptyAccount {
	record.Refills = lists.Filter(record.Refills, func(one view.Refill) bool { return now.Sub(time.Unix(one.Time, 0)) < refillWindow })
	switch {
	case slices.ContainsFunc(record.Refills, func(one view.Refill) bool { return one.Nonce == nonce }):
		// It is counted already.
	case len(record.Refills) >= maxRefills:
		return emptyAccount{record: record, capped: true}
	default:
		record.Refills = append(record.Refills, view.Refill{Time: now.Unix(), Nonce: nonce})
	}
	return emptyAccount{record: record}
}

// payRefills takes the cost of refills out of the budget, and returns the records of those that it covers. unpaid is
// the cost of the others, apart from capped ones.
func (in *Input) payRefills(empty []emptyAccount, budget *policy.TreasuryBudget) (paid []view.ValidatorRecord, unpaid uint64) {
	for _, account := range empty {
		if account.capped {
			continue
		}
		covered := budget.Pay(in.refillAmount())
		if !covered {
			unpaid += in.refillAmount() + budget.Fee
			continue
		}
		paid = append(paid, account.record)
	}
	return paid, unpaid
}

func (in *Input) refillAmount() uint64 { return view.FeesForPod * in.Params.MinFee }

// cappedRefills is the problem of pods that cannot pay a fee and get no more.
func (in *Input) cappedRefills(empty []emptyAccount) (found problem.List) {
	var list []string
	capped := lists.Filter(empty, func(account emptyAccount) bool { return account.capped })
	for _, account := range capped {
		next := time.Unix(account.record.Refills[0].Time, 0).Add(refillWindow)
		list = append(list, fmt.Sprintf("the account %s of validator %d is empty, and gets no more fees until %s",
			account.record.Address, account.record.Ordinal, next.UTC().Format(time.RFC3339)))
	}
	if len(list) > 0 {
		found.Add(v1alpha1.ReasonFeeRefillsCapped,
			"%s: the operator refills it at most %d times in %d days; find out what has spent them with "+
				"kubectl exec service/%s -- posnet query history %s and send POS to it if that was intended",
			policy.FirstOf(list, 3, "; ", "%s"), maxRefills, refillDays,
			desired.APIServiceName(in.Network.Name), capped[0].record.Address)
	}
	return found
}

// emitRefill numbers the action: Kubernetes merges events that differ only in their message.
func (s *Syncer) emitRefill(in *Input, record view.ValidatorRecord) {
	action := fmt.Sprintf("RefillFees%d", len(record.Refills))
	s.Objects.Eventf(in.RelatedPod(record.Ordinal), corev1.EventTypeNormal, "FeesRefilled", action,
		"Sent %s POS for fees to the account of pod %s: refill %d of at most %d in %d days",
		view.POS(in.refillAmount()), desired.PodName(in.Network.Name, record.Ordinal), len(record.Refills), maxRefills, refillDays)
}
