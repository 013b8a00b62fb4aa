package query

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// balances is the output of the command.
type balances struct {
	Height   uint64        `json:"height"` // of the last page that was read
	Balances []api.Balance `json:"balances"`
}

func queryBalances(r *cli.Remote) *cobra.Command {
	return &cobra.Command{
		Use:   "balances ADDRESS|KEYFILE",
		Short: "The balances of an account, in POS and each asset",
		Long: `The balances of an account, in POS and each asset, in the order of their issue. An issuer's balance is minus the
outstanding amount. The JSON has amounts in base units, and each asset's decimals.

Anyone can issue an asset of any name and send it to any account. Trust an asset only by its ID, such as
EURB.812.3: 'posnet query asset' shows who has issued it.`,
		Example:     "  posnet query balances alice.pem\n  posnet query balances pos1… -o json",
		Annotations: map[string]string{cli.TimeoutPerRequest: "yes"},
		Args:        cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			addr, err := keyfile.ReadAddress(cmd, args[0])
			if err != nil {
				return err
			}
			return cli.Ask(r, cmd, func(ctx context.Context, c *client.Client) (*balances, error) {
				return readBalances(ctx, c, addr)
			}, showBalances)
		},
	}
}

func readBalances(ctx context.Context, c *client.Client, addr chain.Address) (*balances, error) {
	all := &balances{Balances: []api.Balance{}}
	q := api.BalanceQuery{Accounts: []chain.Address{addr}, Assets: []string{api.AllAssets}, Limit: api.MaxEntries}
	for {
		page, err := c.Balances(ctx, q)
		if err != nil {
			return nil, err
		}

		all.Height = page.Height
		all.Balances = append(all.Balances, page.Balances...)
		if page.Next == "" {
			return all, nil
		}
		q.Cursor = page.Next
	}
}

func showBalances(w io.Writer, all *balances) {
	cli.Row(w, "ASSET", "BALANCE")
	for i := range all.Balances {
		balance := &all.Balances[i]
		text := assets.UnitOfBalance(balance).Number(balance.Amount)
		cli.Row(w, balance.Asset, text+balanceRemark(balance.Amount, balance.Frozen))
	}
}

// balanceRemark returns what follows the amount of an unusual balance, or "".
func balanceRemark(amount api.SignedUnits, frozen bool) string {
	switch {
	case frozen:
		return " (frozen)"
	case amount < 0:
		return " (issued by this account)"
	}
	return ""
}
