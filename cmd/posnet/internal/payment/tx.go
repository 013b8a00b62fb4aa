// Package payment is 'posnet tx' and 'posnet notarise': it signs transactions, keeps them in an outbox until their outcome is known, and
// sends each at most once.
package payment

import (
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/flagvalue"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// txFlags are the flags of every command that sends a transaction.
type txFlags struct {
	*cli.Remote
	keyFile       string
	signerAddress string
	signerCommand string
	memoHex       string
	fee           string
	memo          string
	nonce         uint64
	validUntil    until
	wait          bool
	force         bool
	once          string
	outbox        string
	account       string // of --for
	ticket        bool
	out           string
	yes           bool

	byTicket       bool // the command asks for a ticket, so that the chain knows its outcome and it needs no outbox
	keepsName      bool // it needs an outbox even so
	ignoresTickets bool // its name gets an ordinary nonce even if the name's ticket is used

	dialled     bool       // the command line was valid, and the nodes were asked
	connectedTo chain.Hash // the genesis hash of the nodes, once it is known
	hasVersion3 bool       // the chain is known to have protocol version 3
	ticketRead  bool       // a node has reported the state of the ticket
}

// NewCommand returns posnet tx with its subcommands.
func NewCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "tx",
		Short: "Sign and send transactions",
		Long: `Build a transaction, sign it with a key on this machine, and send it to a node. The key never leaves this process.
For a key that is elsewhere, as in a KMS or an HSM, give --signer and --signer-command instead of --key-file.

The nonce and the fee are found out by asking the node. Amounts are in POS with at most six decimals. A key file
can be given in place of its address.

From protocol version 3 on, accounts can issue assets and have several keys. --for names the account for which a key signs. If one key
is not enough, --out writes the transaction to a file, which the others sign with 'posnet tx approve'. With --ticket, the chain itself
pays the name of --once only once, from any machine. --for, --out and the kinds of version 3 imply it for a transaction with a name.

Signed transactions are kept on this machine until their outcome is known, so that a lost answer loses no payment: 'posnet tx resume'
asks again. Exit codes: 0 final (without --wait: accepted), 1 refused, not sent or cancelled, 3 outcome unknown,
4 it did not happen and cannot any more, so pay again.`,
		Example: `  posnet tx faucet alice.pem 100 --key-file faucet.pem --wait
  posnet tx transfer pos1… 1.5 --key-file alice.pem --wait --once order-4711`,
	}
	s := &txFlags{Remote: cli.AddRemoteFlags(cmd).AddAnswerFlags(cmd)}
	f := cmd.PersistentFlags()
	cli.PathVar(f, &s.keyFile, "key-file", os.Getenv("POSNET_KEY_FILE"), "account key `file` that pays and signs (PKCS#8 PEM)")
	f.StringVar(&s.fee, "fee", "", "fee in `POS` (default: the least the network takes)")
	f.StringVar(&s.memo, "memo", "", "a public note on the chain, at most 128 bytes")
	f.StringVar(&s.memoHex, "memo-hex", "", "a memo that is not text, in hexadecimal `digits`")
	f.Uint64Var(&s.nonce, "nonce", 0, "nonce to use (default: the account's next)")
	f.Func("valid-until", "how long it may wait for a block: a `time` such as 2h, or the last height; 0: unlimited (default: an hour, or 20000 to 53000 blocks where the chain knows no times)", s.validUntil.set)
	f.StringVar(&s.once, "once", "", "`name` of this payment, such as order-4711: the same command again shows its outcome, and never pays twice")
	f.BoolVarP(&s.wait, "wait", "w", false, "wait until it is final")
	s.addOutboxFlag(f, "`directory` for signed transactions, until their outcome is known (default: posnet/outbox in XDG_STATE_HOME, or in ~/.local/state)")
	s.addSignerFlags(f)
	s.addApprovalFlags(f)

	for _, paying := range []*cobra.Command{
		s.transfer(), s.collect(), s.register(), s.faucet(),
		s.withForce(s.stake()), s.withForce(s.unstake()), s.withForce(s.enter()), s.withForce(s.decide()),
		s.issue(), s.deal(), s.keys(), s.freeze(), s.unfreeze(), s.take(), s.withForce(s.approve()),
	} {
		paying.RunE = s.paying(paying.RunE)
		cmd.AddCommand(paying)
	}
	cmd.AddCommand(s.withForce(s.resume()), s.cancel(), s.showCommand())
	return cmd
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

// addApprovalFlags adds the flags for tickets and for accounts with several keys.
func (s *txFlags) addApprovalFlags(f *pflag.FlagSet) {
	f.BoolVar(&s.ticket, "ticket", false, "let the chain pay the name of --once only once, from any machine and without an outbox")
	f.StringVar(&s.account, "for", "", "`address` or key file of the account for which the key signs (default: the key's own)")
	cli.PathVar(f, &s.out, "out", "", "send nothing, and write the signed transaction to this new `file` for 'posnet tx approve'")
	flagvalue.RefuseEmpty(f.Lookup("for"), "sign for the key's own account")
	flagvalue.RefuseEmpty(f.Lookup("out"), "send the transaction")
}

// paying wraps a command that makes a payment: it checks the name, and decides the exit code of errors.
func (s *txFlags) paying(run func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		var err error
		switch {
		case cmd.Flags().Changed("once") && strings.TrimSpace(s.once) == "":
			err = errors.New("--once is empty: give the name of the payment, such as order-4711, or leave the flag out")
		case isFlag(cmd, s.once):
			err = fmt.Errorf("--once is followed by the flag %s: give the name of the payment; a shell variable may be empty", s.once)
		case !utf8.ValidString(s.once):
			err = fmt.Errorf("--once %q is not UTF-8 text", s.once)
		default:
			err = run(cmd, args)
		}
		return s.withExitCode(err, s.named())
	}
}

// isFlag reports whether an argument is one of the command's flags.
func isFlag(cmd *cobra.Command, arg string) bool {
	arg, _, _ = strings.Cut(arg, "=")
	if name, ok := strings.CutPrefix(arg, "--"); ok {
		return cmd.Flags().Lookup(name) != nil
	}
	return len(arg) == 2 && arg[0] == '-' && cmd.Flags().ShorthandLookup(arg[1:]) != nil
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

func (s *txFlags) transfer() *cobra.Command {
	var asset string
	cmd := &cobra.Command{
		Use:   "transfer ADDRESS|KEYFILE AMOUNT|all",
		Short: "Send POS or another asset to an address",
		Long: `Send POS to an address, or with --asset another asset. What its issuer sends is minted, and what it receives is burnt.

The amount all is the balance of POS, less the fee and the cost of the account's pending transactions. It does not include stake.`,
		Example: `  posnet tx transfer pos1… 1.5 --key-file alice.pem --wait
  posnet tx transfer pos1… all --key-file alice.pem --wait
  posnet tx transfer pos1… 70 --asset EURB.812.3 --once invoice-17 --for acme.pem --key-file alice.pem --out 17.json`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case asset != api.AssetPOS:
				return s.transferAsset(cmd, args[0], args[1], asset)
			case args[1] == "all":
				return s.transferAll(cmd, args[0])
			}
			return s.payment(request{tx: chain.Tx{Kind: chain.TxTransfer}})(cmd, args)
		},
	}
	cmd.Flags().StringVar(&asset, "asset", api.AssetPOS, "full `name` of the asset, such as EURB.812.3")
	return cmd
}

func (s *txFlags) stake() *cobra.Command {
	return &cobra.Command{
		Use:   "stake ADDRESS|KEYFILE POS",
		Short: "Bond POS to a registered validator",
		Long: `Bond POS to the registered validator with this address, your own or another's. It counts in the lottery some blocks
later (the network's setDelay); 'posnet query validators' shows when. Of what the validator's blocks earn you get your share:
'posnet query stake' shows it, and 'posnet tx collect' pays it out.`,
		Example: "  posnet tx stake pos1… 25 --key-file alice.pem --wait",
		Args:    cobra.ExactArgs(2),
		RunE:    s.payment(request{tx: chain.Tx{Kind: chain.TxStake}, fill: warnOfStake, changesSet: true}),
	}
}

func (s *txFlags) faucet() *cobra.Command {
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
				var err error
				if s.keyFile, err = cli.ExpandHome(v); err != nil {
					return fmt.Errorf("POSNET_FAUCET_KEY: %w", err)
				}
			}
			return s.payment(request{tx: chain.Tx{Kind: chain.TxTransfer}})(cmd, args)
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

// until is a flag for how long a transaction is valid: a height, a time, or how long from now.
type until struct {
	given  bool
	number uint64        // a height, or Unix milliseconds; 0: no limit
	after  time.Duration // from now; 0: see number
}

func (u *until) set(s string) (err error) {
	*u = until{given: true}
	u.number, err = strconv.ParseUint(s, 10, 64)
	if err == nil {
		return nil
	}
	if t, err := time.Parse(time.RFC3339, s); err == nil {
		u.number = uint64(max(t.UnixMilli(), chain.FirstTime))
		return nil
	}
	u.after, err = chain.ParseDuration(s)
	if err != nil || u.after == 0 {
		return fmt.Errorf("write a height, a time from now such as 2h or 7d, or one like 2026-12-24T18:00:00Z; 0: unlimited")
	}
	return nil
}

// of is the validUntil of a transaction that the owner of an account signs now.
func (u *until) of(a *api.Account) (uint64, error) {
	switch {
	case !u.given:
		return client.Expiry(a), nil
	case a.Protocol < 2 && (u.after > 0 || u.number >= chain.FirstTime):
		return 0, fmt.Errorf("--valid-until: this network has protocol version 1, which knows no times: give a height; the last is %d", a.Height)
	case u.after > 0:
		return client.Until(a, u.after), nil
	}
	return u.number, nil
}

// limited is [until.of] for a transaction that must expire.
func (u *until) limited(a *api.Account) (uint64, error) {
	validUntil, err := u.of(a)
	if err == nil && validUntil == 0 {
		return 0, errors.New("--valid-until 0: a transaction with a ticket, or of a kind of protocol version 3, must expire")
	}
	return validUntil, err
}
