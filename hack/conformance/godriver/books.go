package main

import (
	"context"
	"iter"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// row is an entry or a balance.
type row struct {
	ID      string          `json:"id,omitempty"`
	Kind    string          `json:"kind,omitempty"`
	Account chain.Address   `json:"account"`
	Asset   string          `json:"asset"`
	Amount  api.SignedUnits `json:"amount"`
}

func (r request) entryQuery() api.EntryQuery {
	return api.EntryQuery{
		Accounts: r.Accounts, Assets: r.Assets, Descending: r.Order == "desc",
		Cursor: r.Cursor, BlockHash: r.BlockHash, Limit: r.Limit,
	}
}

// entries collects pages until they end, or have count entries.
func entries(pages iter.Seq2[*api.EntryPage, error], count int) response {
	out := response{Result: "ok"}
	for page, err := range pages {
		if err != nil {
			return failure("error", err)
		}

		for _, e := range page.Entries {
			out.Rows = append(out.Rows, row{ID: e.ID, Kind: e.Kind, Account: e.Account, Asset: e.Asset, Amount: e.Amount})
		}
		out.Cursor = page.Next
		out.BlockHash = page.BlockHash
		if len(out.Rows) >= count {
			break
		}
	}
	return out
}

func balances(ctx context.Context, net *client.Network, r request) response {
	out := response{Result: "ok"}
	for page, err := range net.Balances(ctx, api.BalanceQuery{Accounts: r.Accounts, Assets: r.Assets, Limit: r.Limit}) {
		if err != nil {
			return failure("error", err)
		}
		for _, b := range page.Balances {
			out.Rows = append(out.Rows, row{Account: b.Account, Asset: b.Asset, Amount: b.Amount})
		}
	}
	return out
}
