package exporter

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// units are amounts in base units. One that is missing is 0.
type units = map[database.Key]int64

// spanOf is the range that a page of balances covers, if the pages before it ended at a key.
func spanOf(page *api.BalancePage, after database.Key) database.Span {
	if page.Next == "" {
		return database.Span{After: after}
	}

	last := after
	if n := len(page.Balances); n > 0 {
		last = database.Key{Account: page.Balances[n-1].Account, Asset: page.Balances[n-1].Asset}
	}
	return database.Span{After: after, Last: &last}
}

func unitsOf(page *api.BalancePage) units {
	all := units{}
	for _, b := range page.Balances {
		all[database.Key{Account: b.Account, Asset: b.Asset}] = int64(b.Amount)
	}
	return all
}

// genesisUnits returns the balances of the genesis in a span: of some accounts, or of all if there are none.
func genesisUnits(genesis *chain.Genesis, accounts []chain.Address, span database.Span) units {
	all := units{}
	for _, account := range genesis.Accounts {
		key := database.Key{Account: account.Address, Asset: api.AssetPOS}
		isExported := len(accounts) == 0 || slices.Contains(accounts, account.Address)
		if isExported && span.Contains(key) && account.Balance > 0 {
			all[key] = int64(account.Balance)
		}
	}
	return all
}

// subtract returns a minus b, without the results that are 0.
func subtract(a, b units) units {
	rest := units{}
	maps.Copy(rest, a)
	for key, amount := range b {
		rest[key] -= amount
	}

	maps.DeleteFunc(rest, func(_ database.Key, amount int64) bool { return amount == 0 })
	return rest
}

// differences lists the chain's balances that are not the sum of the stored entries and the new openings.
func differences(balances, sums, openings units) []database.Difference {
	var all []database.Difference
	for key := range subtract(subtract(balances, sums), openings) {
		all = append(all, database.Difference{Key: key, Chain: balances[key], Books: sums[key] + openings[key]})
	}
	return all
}
