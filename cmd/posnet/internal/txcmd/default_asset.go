package txcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// balancesPage is how many balances are read at a time. Strangers can give an account any number.
const balancesPage = 200

// refuseImpliedPOS fails if a payment is in POS only for lack of --asset, unless its account has no other asset.
func (s *session) refuseImpliedPOS(ctx context.Context, from chain.Address) error {
	if !s.impliesPOS {
		return nil
	}
	const remedy = "give --asset POS to pay POS, or name the asset with --asset or " + cli.AssetVariable

	query := api.BalanceQuery{Accounts: []chain.Address{from}, Assets: []string{api.AllAssets}, Limit: balancesPage}
	for {
		page, err := s.client.Balances(ctx, query)
		if err != nil {
			return fmt.Errorf("nothing was signed: no asset is named, and those of the account %s cannot be read: %v; %s",
				from, err, remedy)
		}
		others := slices.DeleteFunc(page.Balances, func(b api.Balance) bool { return b.Asset == api.AssetPOS || b.Amount == 0 })
		if len(others) > 0 {
			return fmt.Errorf("nothing was signed: no asset is named, and the account %s has %s: %s",
				from, review.Held{Balances: others}.Names(), remedy)
		}
		if query.Cursor = page.Next; page.Next == "" {
			return nil
		}
	}
}

// completeAssets makes --asset complete the assets of the account that signs.
func (s *txFlags) completeAssets(cmd *cobra.Command) {
	keyfile.CompleteAssets(cmd, s.Remote, func([]string) string {
		return cmp.Or(s.account, s.signerAddress, s.keyFile, os.Getenv("POSNET_SIGNER"))
	})
}
