package query

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/terminal"
)

const (
	// hintedAssets is how many assets a hint names. They are the oldest, so that later imitations cannot displace them.
	hintedAssets = 10
	// hintPage is how many balances a hint reads at a time. Strangers can give an account any number.
	hintPage = 200
	// hintTimeout is how long a hint may delay a command.
	hintTimeout = 3 * time.Second
)

// assetHint tells someone who was shown a balance of POS about the account's other assets. Its zero value says nothing.
type assetHint struct {
	account chain.Address
	others  []api.Balance // in the order of their issue
	partial bool          // it may have more
}

// readAssetHint returns no hint for JSON, which programs read. A hint never fails a command: older nodes cannot list
// balances.
func readAssetHint(ctx context.Context, c *client.Client, output string, account chain.Address) assetHint {
	if output == "json" {
		return assetHint{}
	}
	ctx, cancel := context.WithTimeout(ctx, hintTimeout)
	defer cancel()

	hint := assetHint{account: account, partial: true}
	q := api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Limit: hintPage}
	for hint.partial && len(hint.others) <= hintedAssets {
		page, err := c.Balances(ctx, q)
		if err != nil {
			return assetHint{}
		}
		others := slices.DeleteFunc(page.Balances, func(b api.Balance) bool { return b.Asset == api.AssetPOS || b.Amount == 0 })
		hint.others = append(hint.others, others...)
		hint.partial = page.Next != ""
		q.Cursor = page.Next
	}
	return hint
}

// write names the assets and the command for their statements, to which it adds flags. It never chooses among several
// assets, because it cannot know which issuer the user trusts.
func (h assetHint) write(w io.Writer, flags ...string) {
	if len(h.others) == 0 {
		return
	}
	name := "NAME"
	if len(h.others) == 1 {
		name = h.others[0].Asset
	}

	command := slices.Concat([]string{"posnet", "query", "statement", h.account.String(), "--asset", name}, flags)
	for _, line := range []string{
		"besides POS, the account has " + h.amounts(),
		"for a statement, run: " + terminal.Command(command...),
		"anyone can send an asset that looks like another; for its issuer, run: " +
			terminal.Command("posnet", "query", "asset", name),
	} {
		_ = cli.Printf(w, "posnet: hint: %s", line) // the command's own output is complete
	}
}

func (h assetHint) amounts() string {
	var amounts []string
	for i := range min(len(h.others), hintedAssets) {
		balance := &h.others[i]
		amounts = append(amounts, assets.UnitOfBalance(balance).Amount(balance.Amount))
	}

	switch more := len(h.others) - len(amounts); {
	case h.partial:
		amounts = append(amounts, fmt.Sprintf("and at least %d more that 'posnet query balances' lists", more))
	case more > 0:
		amounts = append(amounts, fmt.Sprintf("and %d more that 'posnet query balances' lists", more))
	}
	return strings.Join(amounts, ", ")
}
