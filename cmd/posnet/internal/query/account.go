package query

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// account is the output of the command.
type account struct {
	*api.Account
	Verified string `json:"verified,omitempty"` // by which signatures; empty without --verify

	proven string // Verified for a table, which has no nonce
}

func queryAccount(r *cli.Remote) *cobra.Command {
	var verify bool
	var trusted trust
	var assetFlag string
	cmd := &cobra.Command{
		Use:   "account ADDRESS|KEYFILE",
		Short: "The POS, stake and keys of an account",
		Long: `Balance of POS and stake of an account, as the node reports them, and its keys if they were ever changed.
--asset adds its balance of that asset, and 'posnet query balances' shows all of them.

With --verify the balances and keys are proven, but not the stake: a Merkle proof leads from the account to the state root of a
block, more than two thirds of the stake signed that block, and the validators follow from the genesis. Name the genesis that
you trust with --genesis-hash or --genesis, unless the connection directory has its hash.
A recovered chain also needs the recovery file that you trust, with --recovery.`,
		Example: `  posnet query account pos1…
  posnet query account alice.pem --verify --genesis genesis.json
  posnet query account alice.pem --verify --asset EURB.812.3 --genesis genesis.json`,
		Annotations: map[string]string{cli.TimeoutPerRequest: "yes"},
		Args:        cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if trusted.recovery != "" && !verify {
				return errors.New("--recovery has no effect without --verify")
			}
			addr, err := keyfile.ReadAddress(cmd, args[0])
			if err != nil {
				return err
			}
			asset, err := amounts.ParseName(assetFlag)
			if err != nil {
				return fmt.Errorf("--asset: %w", r.OfferAssets(cmd, addr, err))
			}

			trusted.genesisHash = r.GenesisHash()
			if verify && trusted.genesis == "" && trusted.genesisHash.IsZero() {
				return errors.New("--verify needs --genesis-hash or --genesis from a source that you trust: " +
					"a node can prove anything about a chain of its own")
			}
			var hint assetHint
			request := func(ctx context.Context, c *client.Client) (a account, err error) {
				if verify {
					a, err = verifiedAccount(ctx, c, addr, asset, trusted)
				} else {
					a.Account, err = readAccount(ctx, c, addr, asset, false)
				}
				if err != nil {
					return a, cli.OfferAssets(ctx, c, addr, err)
				}
				if !cmd.Flags().Changed("asset") {
					hint = readAssetHint(ctx, c, r.Output, addr)
				}
				return a, nil
			}
			if err := cli.Ask(r, cmd, request, showAccount); err != nil {
				return err
			}
			hint.write(cmd.ErrOrStderr())
			return nil
		},
	}
	cmd.Flags().BoolVar(&verify, "verify", false, "prove the account against the validators' signatures")
	cmd.Flags().StringVar(&assetFlag, "asset", api.AssetPOS, "`ID` of an asset whose balance is shown too")
	flagvalue.RefuseEmpty(cmd.Flags().Lookup("asset"), "get only the balance of POS")
	cli.PathVar(cmd.Flags(), &trusted.genesis, "genesis", "", "genesis `file` to trust")
	flagvalue.RefuseEmpty(cmd.Flags().Lookup("genesis"), "trust the genesis of --genesis-hash")
	cli.PathVar(cmd.Flags(), &trusted.recovery, "recovery", "", "recovery `file` to trust")
	flagvalue.RefuseEmpty(cmd.Flags().Lookup("recovery"), "trust no recovery file")
	completeAssets(cmd, r)
	return cmd
}

// readAccount returns an account that has a holding if, and only if, the asset is not POS.
func readAccount(
	ctx context.Context, c *client.Client, addr chain.Address, asset chain.AssetName, proof bool,
) (*api.Account, error) {
	if asset.ID != chain.POS {
		return c.AccountWithAsset(ctx, addr, asset.String(), proof)
	}
	a, err := c.Account(ctx, addr, proof)
	if err != nil {
		return nil, err
	}
	a.Holding = nil // it would be shown as proven
	return a, nil
}

func showAccount(w io.Writer, a account) {
	cli.Row(w, "address", a.Address)
	cli.Row(w, "balance", cli.POS(a.Balance))
	if h := a.Holding; h != nil {
		amount := assets.Unit{Asset: h.Asset, Decimals: h.Decimals}.Amount(h.Amount)
		cli.Row(w, "holding", amount+balanceRemark(h.Amount, h.Frozen))
	}

	unproven := ""
	if a.Verified != "" {
		unproven = " (not proven)"
	}
	cli.Row(w, "bonded", cli.POS(a.Stake.Bonded)+unproven)
	if a.Stake.Earned > 0 {
		cli.Row(w, "earned", cli.POS(a.Stake.Earned)+unproven+", not collected yet")
	}
	if a.Stake.Leaving > 0 {
		cli.Row(w, "coming back", cli.POS(a.Stake.Leaving)+unproven+"; 'posnet query stake' shows when")
	}
	if a.Keys != nil && a.Keys.Serial > 0 {
		showKeys(w, a.Keys)
	}
	cli.Row(w, "at height", a.Height)
	if a.Verified != "" {
		cli.Row(w, "as of", cli.Time(a.BlockTime.Time))
		cli.Row(w, "verified", a.proven)
	}
}

func showKeys(w io.Writer, keys *api.Keys) {
	cli.Row(w, "keys", assets.Thresholds(keys))
	for _, key := range keys.Keys {
		cli.Row(w, "", key)
	}
}
