package txcmd

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// txFlags holds the values of the flags that commands share. Each command declares those that it uses.
type txFlags struct {
	*cli.Remote
	keyFile       string
	keySource     string // what names the key without --key-file, if not POSNET_KEY_FILE
	signerAddress string
	signerCommand string
	memoHex       string
	fee           string
	memo          string
	nonce         uint64
	validUntil    payer.Expiry
	wait          bool // as given: see waits
	waits         bool // for what the command sends, also by default
	insist        bool
	force         bool
	once          string
	outbox        string
	account       string // of --for
	ticket        bool   // of 'posnet tx cancel' and 'posnet notarise'
	again         bool   // of a command with one payment
	out           string
	desk          string // the URL, checked

	shared *pflag.FlagSet // their definitions
}

// define adds the shared flags to 'posnet tx', hidden. As released, every subcommand parses all of them, also before its
// own name.
func (s *txFlags) define(f *pflag.FlagSet) {
	s.shared = pflag.NewFlagSet("", pflag.ContinueOnError)
	s.addPaymentFlags(s.shared)
	s.addSignerFlags(s.shared)
	s.addApprovalFlags(s.shared)
	s.shared.VisitAll(func(flag *pflag.Flag) { flag.Hidden = true })
	f.AddFlagSet(s.shared)
}

func (s *txFlags) addPaymentFlags(f *pflag.FlagSet) {
	cli.PathVarFromEnv(f, &s.keyFile, "key-file", "POSNET_KEY_FILE", "account key `file` that pays and signs (PKCS#8 PEM)")
	f.StringVar(&s.fee, "fee", "", "fee in `POS` (default: the least the network takes)")
	f.StringVar(&s.memo, "memo", "", "a public note on the chain, at most 128 bytes")
	f.StringVar(&s.memoHex, "memo-hex", "", "a memo that is not text, in hexadecimal `digits`")
	f.Uint64Var(&s.nonce, "nonce", 0, "nonce to use, without --once (default: the account's next)")
	f.Func("valid-until", "how long it may wait for a block: a `time` such as 2h, or the last height; 0: unlimited, if it has no name "+
		"(default: an hour, or 20000 to 53000 blocks where the chain knows no times)",
		func(text string) error { return setExpiry(&s.validUntil, text) })
	f.StringVar(&s.once, "once", "", "`name` of this payment, such as order-4711: the same command again shows its outcome, and never pays twice; letter case counts")
	f.BoolVarP(&s.wait, "wait", "w", false, "wait until it is final (default: true, except for a new transaction without --once)")
	f.BoolVar(&s.insist, "insist", false, "pay although an equal payment without a name is pending, the name was used in another "+
		"letter case, or a later file has corrected this one")
	s.addOutboxFlag(f, "`directory` for signed transactions, until their outcome is known (default: posnet/outbox in XDG_STATE_HOME, or in ~/.local/state)")
}

// addOutboxFlag adds --outbox. It must not be empty: the default outbox lacks the names that were paid with another one.
func (s *txFlags) addOutboxFlag(f *pflag.FlagSet, usage string) {
	cli.PathVar(f, &s.outbox, "outbox", "", usage)
	flagvalue.RefuseEmpty(f.Lookup("outbox"), "use the default outbox")
}

// addSignerFlags adds the flags for a key that is elsewhere.
func (s *txFlags) addSignerFlags(f *pflag.FlagSet) {
	f.StringVar(&s.signerAddress, "signer", "",
		"`address` of the key that --signer-command signs with, or its public key file (default: POSNET_SIGNER)")
	f.StringVar(&s.signerCommand, "signer-command", "",
		"shell `command` that signs the file $POSNET_MESSAGE_FILE with Ed25519 and prints the signature (default: POSNET_SIGNER_COMMAND)")
}

// addApprovalFlags adds the flags for accounts with several keys.
func (s *txFlags) addApprovalFlags(f *pflag.FlagSet) {
	f.StringVar(&s.account, "for", "", "`address` or key file of the account for which the key signs (default: the key's own)")
	cli.PathVar(f, &s.out, "out", "", "send nothing, and write the signed transaction to this new `file` for 'posnet tx approve'")
	f.Func("desk", "send nothing, and let it wait for approvals at the desk with this `URL`; needs POSNET_DESK_TOKEN, but no key",
		func(text string) (err error) {
			s.desk, err = deskapi.BaseURL(text)
			return err
		})
	flagvalue.RefuseEmpty(f.Lookup("for"), "sign for the key's own account")
	flagvalue.RefuseEmpty(f.Lookup("out"), "send the transaction")
}

// withForce adds --force to a command that may send a change of the validator set.
func (s *txFlags) withForce(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVar(&s.force, "force", false,
		"send it even if the validators that are online would lose their quorum, which halts the chain")
	return cmd
}

// withAgain adds --again to a command that makes one payment.
func (s *txFlags) withAgain(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVar(&s.again, "again", false, "pay although this payee was already paid with this memo; needs --once")
	return cmd
}

// memoBytes is the memo of --memo or --memo-hex.
func (s *txFlags) memoBytes() ([]byte, error) {
	if s.memoHex == "" {
		memo, err := chain.TextMemo(s.memo)
		if err != nil {
			return nil, fmt.Errorf("--%w: use a terminal with a UTF-8 locale, convert it with iconv, or give its bytes with --memo-hex", err)
		}
		return memo, nil
	}
	if s.memo != "" {
		return nil, errors.New("give --memo or --memo-hex, not both")
	}

	memo, err := hex.DecodeString(s.memoHex)
	if err != nil {
		return nil, errors.New("--memo-hex: write two hexadecimal digits for each byte")
	}
	return memo, nil
}

// proposeAs is where a new transaction waits for approvals, or "" if it is sent.
func (s *txFlags) proposeAs() string { return cmp.Or(s.out, s.desk) }

func (s *txFlags) proposes() bool { return s.proposeAs() != "" }

// checkOut refuses flags that contradict --out, and a file that exists.
func (s *txFlags) checkOut() error {
	if s.out == "" {
		return nil
	}
	if s.desk != "" {
		return errors.New("give --out or --desk, not both")
	}
	if s.wait {
		return errors.New("--out sends nothing, so there is nothing to --wait for: 'posnet tx approve FILE --wait' sends the file")
	}
	if _, err := os.Lstat(s.out); err == nil {
		return payer.AsRefused(fmt.Errorf("%s exists and is never overwritten, as it may hold approvals: "+
			"continue with 'posnet tx approve', or choose another name with --out", s.out))
	}
	return nil
}

// setExpiry reads a height, a time, or how long from now.
func setExpiry(u *payer.Expiry, s string) (err error) {
	*u = payer.Expiry{Given: true}
	u.At, err = strconv.ParseUint(s, 10, 64)
	if err == nil {
		return nil
	}
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		u.At = uint64(max(t.UnixMilli(), chain.FirstTime))
		return nil
	}
	u.After, err = chain.ParseDuration(s)
	if err != nil || u.After == 0 {
		return fmt.Errorf("write a height, a time from now such as 2h or 7d, or one like 2026-12-24T18:00:00Z; 0: unlimited")
	}
	return nil
}
