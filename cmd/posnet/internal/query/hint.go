package query

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// assetHint tells someone who was shown a balance of POS about the account's other assets. Its zero value says nothing.
type assetHint struct {
	account chain.Address
	others  review.Held
}

// readAssetHint returns no hint for JSON, which programs read. A hint never fails a command.
func readAssetHint(ctx context.Context, c *client.Client, output string, account chain.Address) assetHint {
	if output == "json" {
		return assetHint{}
	}
	return assetHint{account: account, others: review.ReadHeld(ctx, c, account)}
}

// write names the assets and the command for their statements, to which it adds flags. It never chooses among several
// assets, because it cannot know which issuer the user trusts.
func (h assetHint) write(w io.Writer, flags ...string) {
	if len(h.others.Balances) == 0 {
		return
	}
	id := "ID"
	if len(h.others.Balances) == 1 {
		id = h.others.Balances[0].Asset
	}

	command := slices.Concat([]string{"posnet", "query", "statement", h.account.String(), "--asset", id}, flags)
	for _, line := range []string{
		"besides POS, the account has " + h.others.List(amountOf),
		"for a statement, run: " + terminal.Command(command...),
		"anyone can send an asset that looks like another; for its issuer, run: " +
			terminal.Command("posnet", "query", "asset", id),
	} {
		_ = cli.Printf(w, "posnet: hint: %s", line) // the command's own output is complete
	}
}

func amountOf(balance *api.Balance) string {
	return assets.UnitOfBalance(balance).Amount(balance.Amount)
}

// completeAssets makes --asset complete the assets of the account in a command's first argument.
func completeAssets(cmd *cobra.Command, r *cli.Remote) {
	keyfile.CompleteAssets(cmd, r, func(args []string) string {
		if len(args) == 0 {
			return ""
		}
		return args[0]
	})
}
