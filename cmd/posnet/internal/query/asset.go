package query

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// assetAnswer is the output of the command.
type assetAnswer struct {
	*api.Asset
	Holders []api.Balance  `json:"holders,omitzero"` // nil without --holders
	Until   *api.Timestamp `json:"until,omitempty"`  // the amounts of Holders are those before this time; nil without --until
	// Provisional means that the chain has no block from Until on, as in a statement.
	Provisional bool `json:"provisional,omitempty"`
}

func queryAsset(r *cli.Remote) *cobra.Command {
	var holders holderFlags
	cmd := &cobra.Command{
		Use:   "asset ID",
		Short: "The issuer of an asset, its powers, and the outstanding amount",
		Long: `The issuer of an asset, what it can do to holdings, and the outstanding amount. Only that amount ever changes.

'posnet tx issue' and 'posnet query balances' print the ID. Anyone can issue an asset with the
same letters and description, so compare the issuer.

--holders reads all holdings of the chain, in pages. Payments that happen meanwhile may be counted twice, or not at all.
With --until the amounts are exact, and those with which the holders' statements close. The node must have all later
blocks. 'posnet archive balances' lists all assets at any time, and trusts no node.`,
		Example: "  posnet query asset EURB.812.3\n  posnet query asset EURB.812.3 --holders",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := amounts.ParseName(args[0])
			if err != nil {
				return fmt.Errorf("%w; %s", err, cli.FindAssetNames)
			}
			if name.ID == chain.POS {
				return errors.New("POS has no issuer: 'posnet query params' shows its supply")
			}
			until, err := holders.parse()
			if err != nil {
				return err
			}
			return cli.Ask(r, cmd, func(ctx context.Context, c *client.Client) (a assetAnswer, err error) {
				a.Asset, err = c.Asset(ctx, name.String(), false)
				if err == nil && holders.wanted {
					err = a.readHolders(ctx, c, until)
				}
				return a, err
			}, showAsset)
		},
	}
	holders.addTo(cmd)
	return cmd
}

func showAsset(w io.Writer, answer assetAnswer) {
	a := answer.Asset
	unit := assets.UnitOf(a)
	about := a.About
	if len(a.AboutHex) > 0 {
		about = string(a.AboutHex)
	}

	cli.Row(w, "asset", a.Asset)
	cli.Row(w, "issuer", a.Issuer)
	if about != "" {
		cli.Row(w, "about", strconv.Quote(about))
	}
	cli.Row(w, "outstanding", unit.Number(api.SignedUnits(a.Outstanding)))
	showTerms(w, &api.Issue{Name: a.Name, Decimals: a.Decimals, Limit: a.Limit, Control: a.Control})
	cli.Row(w, "at height", a.Height)
	if answer.Holders != nil {
		showHolders(w, unit, answer)
	}
}

// showTerms writes what never changes about an asset.
func showTerms(w io.Writer, terms *api.Issue) {
	limit := chain.FormatAmountFixed(uint64(terms.Limit), uint64(terms.Decimals))
	if uint64(terms.Limit) == chain.MaxSupply {
		limit += " (the largest possible)"
	}

	cli.Row(w, "limit", limit)
	cli.Row(w, "decimals", terms.Decimals)
	cli.Row(w, "control", fmt.Sprintf("%s: %s", terms.Control, assets.Powers(terms.Control)))
}
