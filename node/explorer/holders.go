package explorer

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// pageHolders is how many holders a page lists.
const pageHolders = 100

// holders is a page of the accounts that have a positive balance of an asset.
type holders struct {
	Rows    []api.Balance // largest first if IsWhole, and otherwise by address
	IsWhole bool          // there is no other page
	More    string        // the link to the next page; "": there is none
}

// readHolders returns the page at a cursor. The state is ordered by account, and the node searches only a bounded part
// of it for one request. So a page may be short, or empty, and still have a next one.
func readHolders(ctx context.Context, ch httpapi.Chain, asset, cursor string) (*holders, error) {
	page, err := ch.Balances(ctx, api.BalanceQuery{Assets: []string{asset}, Cursor: cursor, Limit: pageHolders})
	if err != nil {
		return nil, err
	}

	shown := &holders{
		Rows:    slices.DeleteFunc(page.Balances, func(b api.Balance) bool { return b.Amount <= 0 }),
		IsWhole: cursor == "" && page.Next == "",
	}
	if shown.IsWhole {
		slices.SortStableFunc(shown.Rows, func(a, b api.Balance) int { return cmp.Compare(b.Amount, a.Amount) })
	}
	if page.Next != "" {
		shown.More = "/assets/" + asset + "?holders=" + url.QueryEscape(page.Next) + "#holders"
	}
	return shown, nil
}
