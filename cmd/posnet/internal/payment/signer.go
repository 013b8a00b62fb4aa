package payment

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/cmd/posnet/internal/review"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

// signer signs for an account, with a key in this process or by a command.
type signer struct {
	address chain.Address   // of the key
	account chain.Address   // for which it signs
	key     keys.PrivateKey // zero if there is a command
	command string
}

var errNoKey = errors.New("no key to sign with: give --key-file FILE, or set POSNET_KEY_FILE (for a faucet, POSNET_FAUCET_KEY); " +
	"for a key that is elsewhere, give --signer and --signer-command")

// signer is the one that the flags name.
func (s *txFlags) signer(cmd *cobra.Command) (*signer, error) { return s.signerOr(cmd, s.keyFile) }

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
		return nil, err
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

// sign returns the encoding of a transaction with a verified signature for its sender.
func (s *sender) sign(ctx context.Context, by *signer, tx *chain.Tx) ([]byte, error) {
	ctx, sign := s.signing(ctx, by, tx.From, tx)
	return settlement.SignFor(ctx, s.hash, tx, by.address, sign)
}

// addApproval adds a verified approval for an account to a file.
func (s *sender) addApproval(ctx context.Context, file *approval.File, account chain.Address, by *signer) error {
	ctx, sign := s.signing(ctx, by, account, &file.Tx)
	return file.Sign(ctx, account, by.address, sign)
}

// signing returns the function that signs tx for an account, and the context in which to wait for it.
func (s *sender) signing(
	ctx context.Context, by *signer, account chain.Address, tx *chain.Tx,
) (context.Context, settlement.Signer) {
	if by.command == "" {
		return ctx, settlement.KeySigner(by.key)
	}

	// The command is stopped when ctx ends, and must be gone with its files before this process exits.
	return context.WithoutCancel(ctx), func(message []byte) ([]byte, error) {
		if err := s.describe(ctx, account, tx); err != nil {
			return nil, err
		}
		output, err := s.runSigner(ctx, by.command, message, chain.Encode(tx))
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err != nil {
			return nil, fmt.Errorf("--signer-command: %w", err)
		}
		return parseSignature(output)
	}
}

// describe shows what is about to be signed.
func (s *sender) describe(ctx context.Context, account chain.Address, tx *chain.Tx) error {
	if tx.Kind.Version() < chain.Version3 {
		s.describeInLine(tx)
		return nil
	}

	described, err := review.Of(ctx, s.client, s.assets, tx)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.cmd.ErrOrStderr(), "posnet: signing for %s on chain %s:\n", account, s.hash.Short())
	return cli.Render(s.cmd.ErrOrStderr(), "table", described, func(w io.Writer, t *review.Transaction) { t.Show(w) })
}

func (s *sender) describeInLine(tx *chain.Tx) {
	fmt.Fprintf(s.cmd.ErrOrStderr(), "posnet: signing a %s of %s POS from %s to %s: "+
		"memo %q, fee %s POS, nonce %d, valid until %s, chain %s\n",
		tx.Kind, chain.FormatPOS(tx.Amount), tx.From, tx.To, tx.Memo, chain.FormatPOS(tx.Fee), tx.Nonce,
		chain.FormatUntil(tx.ValidUntil), s.hash.Short())
}

const (
	// maxSignerOutput is how many bytes of the command's output are kept.
	maxSignerOutput = 4096
	// signerGrace is how long the children of the command may keep its output open after it has ended.
	signerGrace = time.Second
)

// runSigner runs a command in the shell and returns its output. The message is in a file, because OpenSSL refuses pipes.
func (s *sender) runSigner(ctx context.Context, command string, message, tx []byte) ([]byte, error) {
	dir, err := os.MkdirTemp("", "posnet-sign-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	messageFile, txFile := filepath.Join(dir, "message"), filepath.Join(dir, "tx")
	if err := errors.Join(os.WriteFile(messageFile, message, 0o600), os.WriteFile(txFile, tx, 0o600)); err != nil {
		return nil, err
	}

	shell := exec.CommandContext(ctx, "sh", "-c", command)
	if runtime.GOOS == "windows" {
		shell = exec.CommandContext(ctx, "powershell", "-NoProfile", "-Command", command)
	}
	output := &limitedBuffer{}
	shell.Env = append(os.Environ(), "POSNET_MESSAGE_FILE="+messageFile, "POSNET_TX_FILE="+txFile)
	shell.Stdin = s.cmd.InOrStdin()
	shell.Stdout = output
	shell.Stderr = io.MultiWriter(s.cmd.ErrOrStderr()) // through a pipe, so that a child that hangs cannot keep ours open
	shell.WaitDelay = signerGrace
	stopWithChildren(shell)

	if err := shell.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return nil, err
	}
	return output.kept, nil
}

// limitedBuffer discards what exceeds maxSignerOutput.
type limitedBuffer struct{ kept []byte }

func (b *limitedBuffer) Write(p []byte) (int, error) {
	room := maxSignerOutput - len(b.kept)
	b.kept = append(b.kept, p[:min(len(p), room)]...)
	return len(p), nil
}

// parseSignature reads 64 bytes that are raw, hexadecimal or base64. The error does not quote the output, which may be a
// secret that the command printed by mistake.
func parseSignature(output []byte) ([]byte, error) {
	if len(output) == keys.SignatureSize {
		return output, nil
	}

	text := string(bytes.Join(bytes.Fields(output), nil))
	unpadded := strings.TrimRight(text, "=")
	for _, decode := range []func(string) ([]byte, error){
		hex.DecodeString, base64.RawStdEncoding.DecodeString, base64.RawURLEncoding.DecodeString,
	} {
		signature, err := decode(unpadded)
		if err == nil && len(signature) == keys.SignatureSize {
			return signature, nil
		}
	}
	return nil, fmt.Errorf("--signer-command printed %d bytes that are not a signature: print its %d bytes raw, in hexadecimal or in base64",
		len(output), keys.SignatureSize)
}
