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
		return r.lookalikeWarnings(ctx, tx), nil
	case chain.TxKeys:
		return keysWarnings(ctx, r.nodes, tx, r.reader)
	case chain.TxIssue:
		return r.issueWarnings(ctx, tx)
	}
	return nil, nil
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
