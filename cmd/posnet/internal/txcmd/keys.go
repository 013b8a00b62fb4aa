package txcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// keysFlags are the flags of 'posnet tx keys'.
type keysFlags struct {
	need, admin uint64
	feeFrom     string
}

func keysCommand(s *txFlags) *cobra.Command {
	var flags keysFlags
	cmd := &cobra.Command{
		Use:   "keys ADDRESS|KEYFILE ...",
		Short: "Replace the keys that may sign for an account",
		Long: `Replace the keys that may sign for an account by these, at most 8. The account keeps its address. Its own key counts only if it is
listed. --need of the keys must approve a payment. --admin of them must approve a change of keys, an issue, minting, freezing, taking,
a registration or a decision.

The present keys and the new ones must both approve the change, each as many as administer the account. So write it to a file with
--out, and let the others run 'posnet tx approve FILE'. With fewer than --admin keys left, the keys can never change again.`,
		Example: `  posnet tx keys alice.pem bob.pem carol.pem --need 2 --key-file acme.pem --out keys.json
  posnet tx keys alice.pem bob.pem dave.pem --need 2 --for acme.pem --key-file alice.pem --out replace.json`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := flags.newKeys(cmd, args)
			if err != nil {
				return err
			}
			signer, err := s.signer(cmd)
			if err != nil {
				return err
			}

			r := request{signer: signer, tx: chain.Tx{Kind: chain.TxKeys, To: signer.account}, prepare: withNextSerial(keys)}
			if flags.feeFrom != "" {
				if r.tx.From, err = keyfile.ReadAddress(cmd, flags.feeFrom); err != nil {
					return fmt.Errorf("--fee-from: %w", err)
				}
			}
			return s.send(cmd, r)
		},
	}

	f := cmd.Flags()
	f.Uint64Var(&flags.need, "need", 0, "how many `keys` must approve a payment; required with several keys")
	f.Uint64Var(&flags.admin, "admin", 0, "how many `keys` must approve to administer (default: a majority, and at least --need)")
	f.StringVar(&flags.feeFrom, "fee-from", "",
		"`address` or key file of another account that pays the fee, such as after a thief has emptied this one")
	flagvalue.RefuseEmpty(f.Lookup("fee-from"), "let the account pay its own fee")
	return cmd
}

// newKeys reads the keys of the arguments, and their thresholds.
func (f keysFlags) newKeys(cmd *cobra.Command, args []string) (chain.Keys, error) {
	listed := make([]chain.Address, len(args))
	for i, arg := range args {
		var err error
		if listed[i], err = keyfile.ReadAddress(cmd, arg); err != nil {
			return chain.Keys{}, err
		}
	}

	count := uint64(len(listed))
	if !cmd.Flags().Changed("need") {
		if count > 1 {
			return chain.Keys{}, errors.New("say how many of the keys must approve a payment, such as --need 2")
		}
		f.need = 1
	}
	if !cmd.Flags().Changed("admin") {
		f.admin = max(count/2+1, f.need)
	}
	if f.need < 1 || f.need > f.admin || f.admin > count {
		return chain.Keys{}, fmt.Errorf("--need %d and --admin %d do not fit %d keys: "+
			"--need is at least 1, and --admin is from --need to the number of keys", f.need, f.admin, count)
	}
	return chain.NewKeys(f.need, f.admin, listed...)
}

// withNextSerial prepares a change of keys that follows the account's last one.
func withNextSerial(keys chain.Keys) func(context.Context, *session, *chain.Tx) error {
	return func(ctx context.Context, s *session, tx *chain.Tx) error {
		account, err := s.client.Account(ctx, tx.To, false)
		if err != nil {
			return err
		}
		tx.Payload = chain.KeysPayload(account.CurrentKeys().Serial+1, keys)
		return nil
	}
}
