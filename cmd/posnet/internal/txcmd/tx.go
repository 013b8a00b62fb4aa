// Package txcmd is 'posnet tx', 'posnet notarise' and 'posnet query payment'. Each command turns its flags into an
// order, passes that to the engine in internal/pay/payer, and prints the result.
package txcmd

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// NewCommand returns posnet tx with its subcommands.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "tx",
		Short:   "Pay, approve, issue assets and stake",
		Long:    txDescription,
		Example: txExamples,
	}
	s := &txFlags{Remote: cli.AddRemoteFlags(cmd).AddAnswerFlags(cmd)}
	s.define(cmd.PersistentFlags())
	cli.AddAddressBookFlag(cmd.PersistentFlags())
	cli.GroupFlags(cmd, flagGroups)

	cli.AddGroup(cmd, "Pay",
		s.paying(s.withAgain(transferCommand(s))), s.paying(dealCommand(s)), s.paying(s.withAgain(faucetCommand(s))))
	cli.AddGroup(cmd, "Approve together",
		waitingCommand(s), showCommand(s), approveCommand(s), rejectCommand(s), s.paying(keysCommand(s)))
	cli.AddGroup(cmd, "Finish or stop a payment", resumeCommand(s), cancelCommand(s), lostCommand(s))
	cli.AddGroup(cmd, "Issue assets",
		s.paying(issueCommand(s)), s.paying(freezeCommand(s)), s.paying(unfreezeCommand(s)), s.paying(takeCommand(s)))
	cli.AddGroup(cmd, "Stake and govern",
		s.paying(s.withForce(stakeCommand(s))), s.paying(s.withForce(unstakeCommand(s))), s.paying(collectCommand(s)),
		s.paying(registerCommand(s)), enterCommand(s), s.paying(s.withForce(decideCommand(s))))
	return cmd
}

func transferCommand(s *txFlags) *cobra.Command {
	var asset string
	cmd := &cobra.Command{
		Use:   "transfer ADDRESS|KEYFILE AMOUNT|all",
		Short: "Pay an asset or POS to an account",
		Long: `Pay the asset of --asset, or else that of POSNET_ASSET. Without either, it pays POS if the account has no other
asset, and otherwise refuses. What an asset's issuer pays is minted, and what it receives is burnt.
The amount has at most as many decimals as the asset, and POS has six. The fee is always in POS.

The memo is the invoice's number; without one, the name of --once is. The chain refuses an invoice that another name has paid to
the same payee. Put the period or instalment into the memo of a payment that recurs, or give --again.

The amount all is the balance of POS, less the fee and the cost of the account's pending transactions. It does not include stake.`,
		Example: `  posnet tx transfer mill.pem 420.50 --asset EURB.812.3 --once invoice-15 --memo invoice-15 --key-file acme.pem --wait
  posnet tx transfer 'The mill' 420.50 --asset EURB.812.3 --once invoice-16 --memo invoice-16 --address-book book.csv \
    --key-file acme.pem --wait
  posnet tx transfer pos1… 70 --asset EURB.812.3 --once invoice-17 --memo invoice-17 --for acme.pem --key-file alice.pem \
    --out 17.json
  posnet tx transfer pos1… 1.5 --asset POS --once order-4711 --memo order-4711 --key-file alice.pem --wait
  posnet tx transfer pos1… all --asset POS --key-file alice.pem --wait`,
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: keyfile.CompleteFirstAccount,
		RunE: func(cmd *cobra.Command, args []string) error {
			isGiven := cmd.Flags().Changed("asset")
			if asset != api.AssetPOS {
				err := transferAsset(cmd, s, args[0], args[1], asset)
				if !isGiven && amounts.IsWrongName(err) {
					return fmt.Errorf("%s: %w", cli.AssetVariable, err)
				}
				return err
			}

			r := request{tx: chain.Tx{Kind: chain.TxTransfer}, impliesPOS: !isGiven && cli.DefaultAsset() == ""}
			if args[1] == "all" {
				return transferAll(cmd, s, args[0], r)
			}
			return s.payment(r)(cmd, args)
		},
	}
	cmd.Flags().StringVar(&asset, "asset", cmp.Or(cli.DefaultAsset(), api.AssetPOS),
		"`ID` of the asset, such as EURB.812.3; "+cli.AssetVariable+" sets the default")
	cmd.Flags().Lookup("asset").DefValue = api.AssetPOS // help never shows a variable's value
	s.completeAssets(cmd)
	return cmd
}

func stakeCommand(s *txFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "stake ADDRESS|KEYFILE POS",
		Short: "Bond POS to a registered validator",
		Long: `Bond POS to the registered validator with this address, your own or another's. It counts in the lottery some blocks
later (the network's setDelay); 'posnet query validators' shows when. Of what the validator's blocks earn you get your share:
'posnet query stake' shows it, and 'posnet tx collect' pays it out.`,
		Example: "  posnet tx stake pos1… 25 --key-file alice.pem --wait",
		Args:    cobra.ExactArgs(2),
		RunE:    s.payment(request{tx: chain.Tx{Kind: chain.TxStake}, fill: fillStake, changesSet: true}),
	}
}

func faucetCommand(s *txFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "faucet ADDRESS|KEYFILE POS",
		Short: "Fund an address from a network's faucet",
		Long: `Fund an address from a network's faucet account: an ordinary transfer, signed with the faucet's key. A devnet prints
where its faucet key is; a PoSNetwork NAME with spec.faucet keeps it in the Secret NAME-faucet. Name the key file with
--key-file or POSNET_FAUCET_KEY.`,
		Example: `  posnet tx faucet alice.pem 100 --key-file devnet/faucet.pem --wait
  # the faucet of a network on Kubernetes
  (umask 077; kubectl get secret demo-faucet -o jsonpath='{.data.account\.pem}' | base64 -d > faucet.pem)
  posnet tx faucet alice.pem 100 --key-file faucet.pem --wait`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if v := os.Getenv("POSNET_FAUCET_KEY"); v != "" && !cmd.Flags().Changed("key-file") {
				s.keySource = "POSNET_FAUCET_KEY"
				var err error
				if s.keyFile, err = cli.ExpandHome(v); err != nil {
					return fmt.Errorf("POSNET_FAUCET_KEY: %w", err)
				}
			}
			return s.payment(request{tx: chain.Tx{Kind: chain.TxTransfer}, fundsNewAddress: true})(cmd, args)
		},
	}
}

// payment runs a command whose arguments are an address and an amount, which complete r.
func (s *txFlags) payment(r request) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) (err error) {
		if r.tx.To, err = keyfile.ReadAddress(cmd, args[0]); err != nil {
			return err
		}
		if r.tx.Amount, err = chain.ParsePOS(args[1]); err != nil {
			return err
		}
		if r.signer, err = s.signer(cmd); err != nil {
			return err
		}
		return s.send(cmd, r)
	}
}
