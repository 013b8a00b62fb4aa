package review

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/internal/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Warnings lists what the signers of a checked transaction may regret.
func Warnings(ctx context.Context, nodes *client.Client, catalog *amounts.Catalog, tx *chain.Tx) ([]string, error) {
	switch tx.Kind {
	case chain.TxDeal:
		return append(dealWarnings(tx), lookalikeWarnings(ctx, nodes, catalog, tx)...), nil
	case chain.TxKeys:
		return keysWarnings(ctx, nodes, tx)
	}
	return nil, nil
}

// dealWarnings warns of POS for accounts that do not approve, and so may not expect a deal.
func dealWarnings(tx *chain.Tx) []string {
	parts := tx.Payments()
	approves := func(account chain.Address) bool {
		return account == tx.From || slices.ContainsFunc(parts, func(p chain.Part) bool { return p.From == account })
	}

	var unaware []chain.Address
	for _, p := range parts {
		if p.Asset == chain.POS && !approves(p.To) && !slices.Contains(unaware, p.To) {
			unaware = append(unaware, p.To)
		}
	}
	if len(unaware) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("this deal pays POS to %s, who need not approve it. A shop that was written before protocol "+
		"version 3 does not notice POS from a deal: pay it with 'posnet tx transfer'", firstOf(unaware, 1))}
}

func keysWarnings(ctx context.Context, nodes *client.Client, tx *chain.Tx) ([]string, error) {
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
	if keys.Admin == uint64(len(keys.Keys)) {
		warnings = append(warnings, "one lost key would be final: every key is needed to change the keys again. "+
			"List more keys than --admin needs")
	}

	ownKeySuffices := keys.Pay == 1 && keys.Has(tx.To)
	if account.Stake.Bonded > 0 && !ownKeySuffices {
		warnings = append(warnings, fmt.Sprintf("%s has stake, and its own key alone will not sign for it any more. "+
			"If it is the treasury of a PoSNetwork, the operator needs --need 1 and that key listed", tx.To))
	}
	return warnings, nil
}
