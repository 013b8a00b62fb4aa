package txcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func freezeCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "freeze ADDRESS|KEYFILE",
		Short: "Stop an account from paying or receiving your asset",
		Long: `Freeze an account's holding of an asset that you issued with --control freeze or allowlist. The holding can then neither
pay nor receive, and only 'posnet tx take' moves it.`,
		Example: "  posnet tx freeze mill.pem --asset EURB.812.3 --key-file bank.pem --wait",
		Args:    cobra.ExactArgs(1),
	}
	return s.controlling(cmd, chain.TxFreeze, func(asset amounts.Asset, _ []string) ([]byte, error) {
		return chain.FreezePayload(asset.ID, true), nil
	})
}

func unfreezeCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "unfreeze ADDRESS|KEYFILE",
		Short: "Let an account pay and receive your asset",
		Long: `Unfreeze an account's holding of an asset that you issued. With --control allowlist, every holding starts frozen, and this
admits the account.`,
		Example: "  posnet tx unfreeze mill.pem --asset EURB.812.3 --key-file bank.pem --wait",
		Args:    cobra.ExactArgs(1),
	}
	return s.controlling(cmd, chain.TxFreeze, func(asset amounts.Asset, _ []string) ([]byte, error) {
		return chain.FreezePayload(asset.ID, false), nil
	})
}

func takeCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "take ADDRESS|KEYFILE AMOUNT",
		Short: "Take your asset back from an account",
		Long: `Move exactly this amount from an account's holding, frozen or not, back to the issuer, which burns it. The asset must be
one that you issued with --control freeze or allowlist. Freeze the holding first, or the account can move it away.`,
		Example: "  posnet tx take mill.pem 20 --asset EURB.812.3 --key-file bank.pem --wait",
		Args:    cobra.ExactArgs(2),
	}
	return s.controlling(cmd, chain.TxTake, func(asset amounts.Asset, args []string) ([]byte, error) {
		amount, err := asset.Parse(args[1])
		return chain.TakePayload(asset.ID, amount), err
	})
}

// controlling completes a command with which an issuer acts on the holding of its first argument.
func (s *txFlags) controlling(
	cmd *cobra.Command, kind chain.TxKind, payload func(amounts.Asset, []string) ([]byte, error),
) *cobra.Command {
	var name string
	cmd.Flags().StringVar(&name, "asset", "", "`ID` of the asset, such as EURB.812.3")
	s.completeAssets(cmd)
	cmd.ValidArgsFunction = keyfile.CompleteFirstAccount

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if name == "" {
			return errors.New("name the asset with --asset, such as --asset EURB.812.3")
		}
		holder, err := keyfile.ReadAddress(cmd, args[0])
		if err != nil {
			return err
		}
		signer, err := s.signer(cmd)
		if err != nil {
			return err
		}

		prepare := func(ctx context.Context, s *session, tx *chain.Tx) error {
			asset, err := s.assets.Named(ctx, name)
			if err != nil {
				return cli.OfferAssets(ctx, s.client, tx.From, err)
			}
			if err := checkControl(asset, tx.From, holder); err != nil {
				return err
			}
			tx.Payload, err = payload(asset, args)
			return err
		}
		return s.send(cmd, request{signer: signer, tx: chain.Tx{Kind: kind, To: holder}, prepare: prepare})
	}
	return cmd
}

// checkControl refuses what the chain would refuse only after people have approved it.
func checkControl(asset amounts.Asset, by, holder chain.Address) error {
	switch {
	case asset.ID == chain.POS:
		return errors.New("POS have no issuer: they cannot be frozen or taken")
	case asset.Control == api.ControlNone:
		return fmt.Errorf("%s was issued with --control none: it cannot be frozen or taken", asset.Name)
	case by != asset.Issuer:
		return fmt.Errorf("only the issuer of %s can freeze or take it, which is %s and not %s: "+
			"give its key, or one of its keys with --for", asset.Name, asset.Issuer, by)
	case holder == asset.Issuer:
		return fmt.Errorf("%s is the issuer of %s, and has no holding", holder, asset.Name)
	}
	return nil
}
