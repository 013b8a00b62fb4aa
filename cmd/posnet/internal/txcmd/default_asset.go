package txcmd

import (
	"cmp"
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// assetVariable names the asset of payments for which neither a flag nor a file names one. Fees, stake, the faucet and
// an issuer's commands never use it.
const assetVariable = "POSNET_ASSET"

// defaultAsset is the value of [assetVariable], or "".
func defaultAsset() string { return strings.TrimSpace(os.Getenv(assetVariable)) }

// warnOfImpliedPOS warns if a payment is in POS only for lack of --asset, and its account has another asset.
func (s *session) warnOfImpliedPOS(ctx context.Context, from chain.Address) {
	if !s.impliesPOS {
		return
	}
	s.impliesPOS = false // a payment may be signed again
	if names := review.ReadHeld(ctx, s.client, from).Names(); names != "" {
		s.warn("this pays POS, although the account has %s. To pay an asset, give --asset or set %s; "+
			"--asset POS omits this warning", names, assetVariable)
	}
}

// completeAssets makes --asset complete the assets of the account that signs.
func (s *txFlags) completeAssets(cmd *cobra.Command) {
	keyfile.CompleteAssets(cmd, s.Remote, func([]string) string {
		return cmp.Or(s.account, s.signerAddress, s.keyFile, os.Getenv("POSNET_SIGNER"))
	})
}
