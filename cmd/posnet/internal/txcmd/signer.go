package txcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/internal/pay/signing"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// signer signs for an account, with a key in this process or by a command.
type signer struct {
	address chain.Address   // of the key; zero if there is none
	account chain.Address   // for which it signs
	key     keys.PrivateKey // zero if there is a command
	command string
}

var errNoKey = errors.New("no key to sign with: give --key-file FILE, or set POSNET_KEY_FILE (for a faucet, POSNET_FAUCET_KEY); " +
	"for a key that is elsewhere, give --signer and --signer-command")

// signer is the one that the flags name. A proposal at a desk needs no key, only the account.
func (s *txFlags) signer(cmd *cobra.Command) (*signer, error) {
	by, err := s.signerOr(cmd, s.keyFile)
	switch {
	case s.desk == "" || !errors.Is(err, errNoKey):
		return by, err
	case s.account == "":
		return nil, fmt.Errorf("%w; to propose without a key, give --for ACCOUNT", err)
	}
	return s.withoutKey(cmd)
}

// withoutKey is a signer that has only the account of --for.
func (s *txFlags) withoutKey(cmd *cobra.Command) (*signer, error) {
	account, err := keyfile.ReadAddress(cmd, s.account)
	if err != nil {
		return nil, fmt.Errorf("--for: %w", err)
	}
	return &signer{account: account}, nil
}

// signerOr is [txFlags.keyOr] for the account of --for, or else for the key's own.
func (s *txFlags) signerOr(cmd *cobra.Command, keyFile string) (*signer, error) {
	by, err := s.keyOr(cmd, keyFile)
	if err != nil {
		return nil, err
	}

	by.account = by.address
	if s.account != "" {
		if by.account, err = keyfile.ReadAddress(cmd, s.account); err != nil {
			return nil, fmt.Errorf("--for: %w", err)
		}
	}
	return by, nil
}

// keyOr is the signer command, if there is one, or else the key in a file. A flag takes precedence over a variable.
func (s *txFlags) keyOr(cmd *cobra.Command, keyFile string) (*signer, error) {
	flags := cmd.Flags()
	byFlag := flags.Changed("signer") || flags.Changed("signer-command")
	byVariable := os.Getenv("POSNET_SIGNER_COMMAND") != "" && !flags.Changed("key-file")

	switch {
	case byFlag && flags.Changed("key-file"):
		return nil, errors.New("give --key-file, or --signer with --signer-command, not both")
	case byFlag || byVariable:
		return s.commandSigner(cmd)
	case keyFile == "":
		return nil, errNoKey
	}

	key, err := cli.LoadKey(cmd, keyFile)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", cli.FlagOrVariable(flags, "key-file", cmp.Or(s.keySource, "POSNET_KEY_FILE")), err)
	}
	return &signer{address: key.Public(), key: key}, nil
}

func (s *txFlags) commandSigner(cmd *cobra.Command) (*signer, error) {
	name := cmp.Or(s.signerAddress, os.Getenv("POSNET_SIGNER"))
	command := cmp.Or(s.signerCommand, os.Getenv("POSNET_SIGNER_COMMAND"))
	if name == "" || strings.TrimSpace(command) == "" {
		return nil, errors.New("a key that is elsewhere needs both --signer ADDRESS and --signer-command COMMAND")
	}

	address, err := keyfile.ReadAddress(cmd, name)
	if err != nil {
		return nil, fmt.Errorf("--signer: %w", err)
	}
	return &signer{address: address, command: command}, nil
}

// bind returns the engine's form of a signer, which may be nil. What a command signs is shown first.
func (s *session) bind(by *signer) *payer.Signer {
	if by == nil {
		return nil
	}
	if by.address.IsZero() {
		refuse := func(context.Context, chain.Address, *chain.Tx, []byte) ([]byte, error) { return nil, errNoKey }
		return &payer.Signer{Account: by.account, Sign: refuse}
	}
	if by.command == "" {
		return payer.KeySigner(by.key, by.account)
	}

	command := signing.Command{Line: by.command, Key: by.address, Stdin: s.cmd.InOrStdin(), Stderr: s.cmd.ErrOrStderr()}
	sign := func(ctx context.Context, account chain.Address, tx *chain.Tx, message []byte) ([]byte, error) {
		if err := s.describe(ctx, account, tx); err != nil {
			return nil, err
		}
		return command.Sign(ctx, message, chain.Encode(tx))
	}
	return &payer.Signer{Key: by.address, Account: by.account, Sign: sign}
}

// describe shows what is about to be signed.
func (s *session) describe(ctx context.Context, account chain.Address, tx *chain.Tx) error {
	if s.signsRun {
		return cli.Printf(s.cmd.ErrOrStderr(), "posnet: signing transaction %s of the run for %s on chain %s",
			tx.ID(), account, s.engine.Genesis().Short())
	}
	if tx.Kind.Version() < chain.Version3 && !review.IsCancellation(tx) {
		s.describeInLine(tx)
		return nil
	}

	described, err := review.Of(ctx, s.client, s.assets, s.book, tx)
	if err != nil {
		return err
	}
	s.addKeyFiles(&described.Parties)
	fmt.Fprintf(s.cmd.ErrOrStderr(), "posnet: signing for %s on chain %s:\n", account, s.engine.Genesis().Short())
	return cli.Render(s.cmd.ErrOrStderr(), "table", described.Fields(), cosign.ShowFields)
}

func (s *session) describeInLine(tx *chain.Tx) {
	parties := s.partiesOf(tx)
	_ = cli.Printf(s.cmd.ErrOrStderr(), "posnet: signing a %s of %s POS from %s to %s: memo %q, fee %s POS, valid until %s, chain %s",
		tx.Kind, chain.FormatPOS(tx.Amount), parties.Label(tx.From), parties.Recipient(tx.Kind, tx.From, tx.To),
		tx.Memo, chain.FormatPOS(tx.Fee), chain.FormatUntil(tx.ValidUntil), s.engine.Genesis().Short())
}
