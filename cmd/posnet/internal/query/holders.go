package query

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// readHolders returns the positive balances of an asset, largest first. The result is never nil.
func readHolders(ctx context.Context, c *client.Client, asset string) ([]api.Balance, error) {
	holders := []api.Balance{}
	q := api.BalanceQuery{Assets: []string{asset}, Limit: api.MaxEntries}
	for {
		page, err := c.Balances(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("read the holders: %w", err)
		}
		holders = append(holders, slices.DeleteFunc(page.Balances, func(b api.Balance) bool { return b.Amount <= 0 })...)

		if page.Next == "" {
			break
		}
		q.Cursor = page.Next
	}

	slices.SortStableFunc(holders, func(a, b api.Balance) int { return cmp.Compare(b.Amount, a.Amount) })
	return holders, nil
}

func showHolders(w io.Writer, unit assets.Unit, holders []api.Balance) {
	fmt.Fprintln(w)
	if len(holders) == 0 {
		fmt.Fprintln(w, "No account holds this asset.")
		return
	}

	cli.Row(w, "HOLDER", "BALANCE")
	for _, holder := range holders {
		text := unit.Number(holder.Amount)
		if holder.Frozen {
			text += " (frozen)"
		}
		cli.Row(w, holder.Account, text)
	}
}
