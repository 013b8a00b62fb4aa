package ledger_test

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/entries"
	"github.com/posnet/posnet/node/ledger"
)

// Package entries imports the ledger, so only an external test can hand it to the random histories.
func init() {
	ledger.SumEntries = func(b *chain.Block, paid *ledger.Payouts) (map[chain.Address]int64, error) {
		all, err := entries.Of(b, paid, nil)
		sums := map[chain.Address]int64{}
		for _, entry := range all {
			sums[entry.Account] += int64(entry.Amount)
		}
		return sums, err
	}
}
