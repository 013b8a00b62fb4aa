package review

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Warnings lists what the signers of a checked transaction should know before they sign.
func (r *Reviewer) Warnings(ctx context.Context, tx *chain.Tx) ([]string, error) {
	switch tx.Kind {
	case chain.TxDeal:
		return append(POSWarnings("deal", tx.From, tx.Payments(), r.reader), r.lookalikeWarnings(ctx, tx)...), nil
	case chain.TxKeys:
		return keysWarnings(ctx, r.nodes, tx, r.reader)
	case chain.TxIssue:
		return r.issueWarnings(ctx, tx)
	}
	return nil, nil
}

// POSWarnings warns of POS for accounts that do not approve, and so may not expect a deal. subject is what the warning
// calls the payments.
func POSWarnings(subject string, sender chain.Address, parts []chain.Part, reader audience.Audience) []string {
	skipped := map[chain.Address]bool{sender: true}
	for _, p := range parts {
		skipped[p.From] = true
	}

	var unaware []chain.Address
	for _, p := range parts {
		if p.Asset == chain.POS && !skipped[p.To] {
			skipped[p.To] = true
			unaware = append(unaware, p.To)
		}
	}
	if len(unaware) == 0 {
		return nil
	}

	remedy := reader.Choose("pay it with 'posnet tx transfer --asset POS'", "enter its payment under Pay")
	return []string{fmt.Sprintf("this %s pays POS to %s, who need not approve it. A shop that was written before posnet "+
		"had assets does not notice POS from a deal: %s", subject, firstOf(unaware, 1), remedy)}
}

func keysWarnings(ctx context.Context, nodes *client.Client, tx *chain.Tx, reader audience.Audience) ([]string, error) {
	change, err := tx.KeysChange()
	if err != nil {
		return nil, err
	}
	account, err := nodes.Account(ctx, tx.To, false)
	if err != nil {
		return nil, err
	}

	var warnings []string
	keys := change.Keys
	if present := account.CurrentKeys(); present.Serial < change.Serial {
		warnings = slices.Concat(
			loweredWarning("a payment", uint64(present.Pay), keys.Pay),
			loweredWarning("a change of keys", uint64(present.Admin), keys.Admin))
	}
	if keys.Admin == uint64(len(keys.Keys)) {
		remedy := reader.Choose("List more keys than --admin needs", "Ask for a change that lists a spare key")
		warnings = append(warnings, "one lost key would be final: every key is needed to change the keys again. "+remedy)
	}

	dropsKey := slices.ContainsFunc(account.CurrentKeys().Keys, func(key chain.Address) bool { return !keys.Has(key) })
	if account.Stake.Bonded > 0 && (dropsKey || keys.Pay > 1) {
		warnings = append(warnings, fmt.Sprintf("%s has stake. If it is the treasury of a PoSNetwork, the operator's Secret "+
			"needs a key that can pay alone after this change: see docs/lost-keys.md#the-treasury", tx.To))
	}
	return warnings, nil
}

// loweredWarning has a warning if a threshold falls.
func loweredWarning(subject string, present, next uint64) []string {
	if next >= present {
		return nil
	}
	warning := fmt.Sprintf("this lowers the approvals that %s needs from %d to %d", subject, present, next)
	if next == 1 {
		warning += ": one person will be enough"
	}
	return []string{warning}
}
