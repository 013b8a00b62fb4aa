package cli

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// AssetVariable names the asset of payments and statements for which neither a flag nor a file names one. Fees, stake,
// the faucet and an issuer's commands never use it.
const AssetVariable = "POSNET_ASSET"

// DefaultAsset is the value of [AssetVariable], or "".
func DefaultAsset() string { return strings.TrimSpace(os.Getenv(AssetVariable)) }

// FindAssetNames is the advice for a wrong name of an asset, if no account's assets are known.
const FindAssetNames = "'posnet query balances ACCOUNT' lists the IDs of an account's assets"

// OfferAssets adds the assets of an account to the error of a wrong name, and returns any other error as it is. No
// command chooses one by its letters, because anyone can send an account an asset with the same.
func OfferAssets(ctx context.Context, nodes *client.Client, account chain.Address, err error) error {
	if !amounts.IsWrongName(err) {
		return err
	}
	names := review.ReadHeld(ctx, nodes, account).Names()
	if names == "" {
		return fmt.Errorf("%w; %s", err, FindAssetNames)
	}
	return fmt.Errorf("%w; the account has %s ('posnet query asset ID' shows an issuer)", err, names)
}

// OfferAssets is [OfferAssets] for a command without a connection.
func (r *Remote) OfferAssets(cmd *cobra.Command, account chain.Address, err error) error {
	if !amounts.IsWrongName(err) {
		return err
	}
	nodes, ctx, done, dialErr := r.Dial(cmd)
	if dialErr != nil {
		return err
	}
	defer done()
	return OfferAssets(ctx, nodes, account, err)
}
