package payment

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func (s *txFlags) approve() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "approve FILE",
		Short: "Approve the transaction in a file, and send it when it is complete",
		Long: `Show the transaction in a file that --out has written, ask at a terminal, and add your approval to the file if it is needed.
Approvals by keys that do not count any more are dropped. A complete file is sent, which needs no key.

--for names the account for which you approve. If that gives in a deal of another account, only the other can cancel the deal, and it can
wait to send it. So a deal that is valid for more than two hours is refused, unless --valid-until covers its expiry.

With --once NAME, a later file with another sender or ticket is refused under that name, so that you do not give twice.

Exit codes: 0 final (without --wait: approved, and sent if complete), 1 refused or cancelled, 3 outcome unknown or, with --wait,
approvals are missing, 4 expired.`,
		Example: `  posnet tx approve trade.json --key-file mill.pem --once trade-1 --wait
  posnet tx approve invoice-17.json --for acme.pem --key-file carol.pem --wait`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := refuseFlags(cmd, "the file has the transaction", "out", "fee", "memo", "memo-hex", "nonce"); err != nil {
				return err
			}
			file, err := readFile(args[0])
			if err != nil {
				return err
			}
			signer, err := s.signer(cmd)
			if err != nil && !errors.Is(err, errNoKey) {
				return err
			}

			s.byTicket = true
			s.keepsName = s.once != ""
			return s.with(cmd, s.named(), func(ctx context.Context, out *sender) error {
				return out.approveFile(ctx, file, args[0], signer)
			})
		},
	}
	cmd.Flags().BoolVarP(&s.yes, "yes", "y", false, "do not ask at a terminal")
	return cmd
}

// refuseFlags fails if one of the flags is given.
func refuseFlags(cmd *cobra.Command, why string, names ...string) error {
	for _, name := range names {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("%q takes no --%s: %s", cmd.CommandPath(), name, why)
		}
	}
	return nil
}

// approveFile shows a file, adds the approval of a signer, which may be nil, and sends the file if it is complete.
func (s *sender) approveFile(ctx context.Context, file *approval.File, path string, by *signer) error {
	t, err := s.ticketToApprove(ctx, file, path, by)
	if err != nil {
		return err
	}
	view, err := s.viewFile(ctx, t, file, path)
	if err != nil {
		return s.ticketFailed(t, err)
	}
	if err := s.showBeforeSigning(view); err != nil {
		return s.ticketFailed(t, err)
	}

	if view.Status == statusIncomplete || view.Status == statusComplete {
		if err := s.consent(view, by); err != nil {
			return s.ticketFailed(t, err)
		}

		// The time that a person took to read does not count.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(s.cmd.Context(), s.Timeout, fmt.Errorf("no answer within --timeout %s", s.Timeout))
		defer cancel()
		if err := s.signFile(ctx, view, by); err != nil {
			return s.ticketFailed(t, err)
		}
	}

	outcome := s.settleFile(ctx, view)
	if s.Output == "json" && view.Status == statusComplete {
		return outcome // it was not accepted, and the error is the answer
	}
	return answered(cli.Render(s.cmd.OutOrStdout(), s.Output, view, showState), outcome)
}

// ticketToApprove reads the state of a file's ticket, and refuses a file that the name of --once does not belong to.
func (s *sender) ticketToApprove(ctx context.Context, file *approval.File, path string, by *signer) (*ticket, error) {
	named := outbox.Ticket{Name: s.once, Account: file.Tx.From}
	if by != nil {
		named.Account = by.account
	}
	t, err := s.ticketOfFile(ctx, file, path, named)
	if err != nil || s.once == "" {
		return t, err
	}

	// The account may also have paid the name itself, from any machine.
	own, err := chain.TicketFor(s.hash, s.once)
	if err != nil || t.Account == t.From && t.Nonce == own {
		return t, err
	}
	state, err := s.client.Ticket(ctx, t.Account, own, false)
	if err != nil {
		return nil, s.ticketFailed(t, err)
	}
	if state.Status != api.TicketUnused {
		return nil, certain(fmt.Errorf("the name %s was given to another transaction of %s, whose ticket is %s",
			s.once, t.Account, state.Status))
	}
	return t, nil
}

// showBeforeSigning writes what the file does. It goes to standard error if the answer is JSON, or a question follows
// that a redirected answer would leave without its subject.
func (s *sender) showBeforeSigning(view *fileView) error {
	var to []io.Writer
	if s.Output == "table" {
		to = append(to, s.cmd.OutOrStdout())
	}
	if s.asks() && (s.Output != "table" || !isTerminal(s.stdout)) {
		to = append(to, s.cmd.ErrOrStderr())
	}
	return cli.Render(io.MultiWriter(to...), "table", view, func(w io.Writer, v *fileView) {
		showSigned(w, v)
		cli.Row(w)
	})
}

// settleFile sends a complete file, and updates its view. The error has the command's exit code.
func (s *sender) settleFile(ctx context.Context, view *fileView) error {
	t, tx := view.ticket, &view.file.Tx
	signed := &chain.SignedTx{Tx: *tx, Approvals: view.file.Approvals}
	pending := t.pending()

	switch {
	case t.onChain.UsedBy != nil:
		_, err := s.reportUsed(t, t.onChain.UsedBy, doesSameAs(tx))
		return err
	case view.Status == api.OutcomePending:
		signed = pending
	case view.Status == api.OutcomeExpired && pending != nil:
		return unknown(fmt.Errorf("%s has expired, but transaction %s waits with its ticket", view.Path, pending.Tx.ID()))
	case view.Status == api.OutcomeExpired:
		view.PayAgain = true
		return expiredError(t)
	case view.Status == statusIncomplete && s.wait:
		return unknown(fmt.Errorf("%s is not sent yet: %s", view.Path, listMissing(view.Missing)))
	case view.Status == statusIncomplete:
		return nil
	}

	if err := s.guardUnsent(ctx, t, tx); err != nil {
		return err
	}
	sent, err := s.follow(ctx, t, signed, doesSameAs(tx), s.wait)
	if sent != nil {
		view.setSent(sent)
	}
	if t.refused {
		s.warn("%s can still be sent, and become final, until %s; only %s can prevent that, with 'posnet tx cancel'",
			view.Path, chain.FormatUntil(tx.ValidUntil), tx.From)
	}
	return err
}

func (v *fileView) setSent(sent *cli.Sent) {
	v.Status = sent.Status
	v.Height = sent.Height
	v.Asset = sent.Asset
	v.PayAgain = sent.PayAgain
	if sent.ID != v.ID {
		v.UsedBy = sent.ID
	}
}
