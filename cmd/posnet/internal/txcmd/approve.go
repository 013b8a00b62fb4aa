package txcmd

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
)

func approveCommand(s *txFlags) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "approve FILE|LINK [COPY ...]",
		Short: "Approve a request, and send it if it has all approvals",
		Long: `Show the transaction or the whole run in a file that --out has written, ask at a terminal, and add your approval
to the file if it is needed. Approvals by keys that do not count any more are dropped. A complete file is sent, which needs no key.
The command waits until it is final, unless you give --wait=false. It always waits for a run.

With a link, the request is decoded on this machine, and your approval is stored at the desk. The desk sends a complete request,
and with --wait this command does too. The token is POSNET_DESK_TOKEN, and the desk must be named by --desk or in POSNET_DESKS.

Copies of the file that others have approved in parallel are merged first. That needs no key either.

You approve for the account that lists your key; if several do, --for chooses. If your account pays in a deal of another,
only the other can cancel the deal, and it can wait to send it. So a deal that is valid for more than two hours is refused,
unless --valid-until covers its expiry.

In another account's deal, --once ORDER refuses the file unless the chain lets you deliver that order only once: each of your
payments must have ORDER as its memo, and must not be marked to be paid again, and the file must not be a deal of a run. Your account
must not have used the name, and this machine then keeps it for that file. In your own, the file must be the payment of that name.
If this machine has since signed another file for the same name, the file is refused unless you give --insist.
If a payment's file has lost its name, the sender's approvers must give it with --once.

Exit codes:
  0  final; or approved, and others or the desk must continue; or pending, with --wait=false
  1  refused or cancelled
  3  the outcome is unknown, or a run is partly paid
  4  expired

If you give --wait explicitly, only final is 0, and missing approvals are 3.`,
		Example: `  posnet tx approve trade.json --key-file mill.pem --once trade-1 --wait
  posnet tx approve invoice-17.json --key-file carol.pem --wait
  posnet tx approve invoice-17.json from-bob.json from-carol.json --wait
  posnet tx approve https://desk.example.com/requests/5f1c… --key-file carol.pem --wait`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return approveArguments(cmd, s, args, yes) },
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask at a terminal")
	s.declare(cmd, flagUse{
		uses:    slices.Concat(signerFlags, sendFlags, []string{"once", "valid-until", "desk", "insist"}),
		refuses: []string{"out", "fee", "memo", "memo-hex", "nonce"},
		because: "the file has the transaction",
	})
	cmd.Flag("for").Usage = "`address` or key file of the account for which you approve (default: the one that lists the key)"
	return s.named(s.withForce(followsLinks(cmd)))
}

func approveArguments(cmd *cobra.Command, s *txFlags, args []string, yes bool) error {
	what, err := s.readApprovable(cmd, args, payer.Undecided) // also a request that the desk has deleted may be paid
	if err != nil {
		return err
	}

	signer, err := s.signerOr(cmd, s.keyFile)
	if err != nil && !errors.Is(err, errNoKey) {
		return err
	}

	asked, done := findPerson(cmd, append([]string{s.keyFile, s.account, s.signerAddress}, args...))
	defer done()
	if yes {
		asked = nil
	}

	box := payer.Outbox{Dir: s.outbox}
	subject := payer.Named(s.once).MaybePaidElsewhere(true)
	return connect(cmd, s.Remote, box, subject, func(ctx context.Context, out *session) error {
		if signer != nil && s.account == "" {
			signer.account = out.accountOfKey(ctx, what.firstTx(), signer.address)
		}
		warnOfApproveFlags(cmd, what.firstTx(), signer)

		if err := what.open(ctx, out, opening{terms: out.terms(s, signer), name: s.once, approves: true}); err != nil {
			return err
		}
		return approver{session: out, by: signer, person: asked}.approve(ctx, what)
	})
}

// accountOfKey is the default of --for: the only account that must approve tx and lists the key. If there are none or
// several, it is the key's own, which approving refuses unless it is among them.
func (s *session) accountOfKey(ctx context.Context, tx *chain.Tx, key chain.Address) chain.Address {
	agreement, err := approval.ReadAgreement(ctx, s.client, tx)
	if err != nil { // opening the file reads it again, and gives the error an outcome
		return key
	}
	if accounts := payer.AccountsListing(agreement, key); len(accounts) == 1 {
		return accounts[0]
	}
	return key
}

// approver is the dialogue of 'posnet tx approve'.
type approver struct {
	*session
	by     *signer // may be nil
	person *person // nil if the command does not ask
}

// approve shows a file or a request, asks, adds the signer's approval, and sends what is complete.
func (a approver) approve(ctx context.Context, what approvable) error {
	if err := a.showBeforeSigning(what.showSigned); err != nil {
		return what.classify(err)
	}
	pending := what.pendingConsent()
	if pending == nil {
		return what.conclude(ctx)
	}
	if err := a.consent(pending); err != nil {
		return what.classify(err)
	}

	ctx, cancel := a.stepContext() // the time that a person took to read does not count
	defer cancel()
	if err := what.approve(ctx); err != nil {
		return err
	}
	return what.conclude(ctx)
}

// showBeforeSigning writes what is approved. A person who is asked sees it also if the answer is JSON or redirected.
func (a approver) showBeforeSigning(show func(io.Writer)) error {
	var to []io.Writer
	if a.remote.Output == "table" {
		to = append(to, a.cmd.OutOrStdout())
	}
	if a.person != nil && (a.remote.Output != "table" || !isTerminal(a.stdout)) {
		to = append(to, a.person.questions)
	}
	for _, out := range to {
		err := cli.Render(out, "table", show, func(w io.Writer, show func(io.Writer)) {
			show(w)
			cli.Row(w)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
