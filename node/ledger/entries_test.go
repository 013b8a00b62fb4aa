package ledger_test

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/entries"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/reference"
)

// Package entries imports the ledger, so only an external test can hand it to the random histories.
func init() {
	ledger.SumEntries = func(b *chain.Block, paid *ledger.Payouts) (map[reference.Holder]int64, error) {
		nameOf := func(id chain.AssetID) (string, error) { return chain.AssetName{Name: "any", ID: id}.String(), nil }

		var all []api.Entry
		for index := range len(b.Txs) + 1 {
			var err error
			if all, err = entries.Append(all, b, paid, index, nameOf); err != nil {
				return nil, err
			}
		}

		sums := map[reference.Holder]int64{}
		for _, entry := range all {
			asset, err := chain.ParseAssetName(entry.Asset)
			if err != nil {
				return nil, err
			}
			sums[reference.Holder{Account: entry.Account, Asset: asset.ID}] += int64(entry.Amount)
		}
		return sums, nil
	}
}
