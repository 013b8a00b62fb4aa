package txcmd

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
)

func cancelCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cancel NAME|ID|FILE|LINK",
		Short: "Cancel a pending payment",
		Long: `Cancel a pending payment: a payment of the smallest amount of POS to yourself takes its place, with a higher
fee. Which of the two happens is certain only when one is final, so the command waits for that. The name of a payment
that was cancelled never pays again. If a recovery has undone the cancellation, this command sends it again.

The paying account cancels from any machine: give the payment's name or its file. A name that neither this machine nor the node
knows needs --ticket. A payment that a program has sent is named by its ID, which 'posnet query pool' shows.
If one key is not enough, --out writes the cancellation to a file for 'posnet tx approve'.

Where minFee is 0, an account without POS can cancel a name too, unless a node holds the payment: only a fee displaces that.

The name of a payroll stops all its unpaid deals, with one transaction. The command says if some deals were paid first: the payroll's
command with --dry-run then lists the unpaid rows. A payroll that a release up to 0.11.0 has begun is stopped by the name of its
next deal, such as suppliers#2, which this command tells you. On protocol version 3, cancelling a name takes two transactions.

With the file of a whole run, one approval cancels all its unpaid deals. With a link, or with --desk, the cancellation waits at that
desk. Rows that are paid before the cancellation is final stay paid: 'posnet tx show' lists them.

Exit codes:
  0  cancelled, or the rest of a payroll is (with --wait=false: the cancellation has begun)
  1  not cancelled, as when the payment is final
  3  the outcome is unknown`,
		Example: `  posnet tx cancel order-4711 --key-file alice.pem --wait
  posnet tx cancel invoice-17.json --for acme.pem --key-file alice.pem --out cancel-17.json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return cancelPayment(cmd, s, args[0]) },
	}
	cmd.Flags().BoolVar(&s.ticket, "ticket", false, "cancel the name even if no payment is known by it")
	return s.declare(cmd, flagUse{uses: slices.Concat(signerFlags, sendFlags, []string{"fee", "valid-until", "out", "desk"})})
}

func cancelPayment(cmd *cobra.Command, s *txFlags, label string) error {
	by, err := s.signer(cmd)
	if errors.Is(err, errNoKey) && isRequestLink(label) && s.out == "" {
		by, err = nil, nil // the cancellation waits unsigned
	}
	if err != nil {
		return err
	}
	if err := s.checkOut(); err != nil {
		return err
	}

	target := payer.Target{Label: label, AnyName: s.ticket, OwnOnly: s.account != ""}
	place, err := s.readTarget(cmd, &target)
	if err != nil {
		return exit(payer.Outbox{Dir: s.outbox}.Classify(err, payer.Subject{}))
	}

	subject := target.Subject(payer.Terms{ProposeAs: s.proposeAs()})
	if place != nil {
		subject = subject.MaybePaidElsewhere(true)
	}
	return connect(cmd, s.Remote, payer.Outbox{Dir: s.outbox}, subject, func(ctx context.Context, out *session) error {
		if place != nil {
			return out.cancelRequest(s, place, out.terms(s, by))
		}
		if s.desk != "" {
			return out.cancelAtDesk(ctx, s, target, out.terms(s, by))
		}

		return out.cancelTarget(ctx, s, target, out.terms(s, by))
	})
}

// cancelTarget cancels a name or a single file. With --out or --desk, it stores the request for that instead.
func (s *session) cancelTarget(ctx context.Context, flags *txFlags, target payer.Target, terms payer.Terms) error {
	terms = warningOnce(terms)
	result := s.engine.Cancel(ctx, target, terms)
	if result.Cancellation == nil {
		return s.show(result)
	}
	made, err := requests.OfCancellation(result.Cancellation)
	if err != nil {
		return err
	}
	return s.publish(flags, made, nil, terms)
}

// readTarget returns the place of a link or of a whole run, or nil. It lets the target read any other file.
func (s *txFlags) readTarget(cmd *cobra.Command, target *payer.Target) (*cosign.Place, error) {
	if isRequestLink(target.Label) {
		return s.followLink(cmd, target.Label, cosign.ClassifyDesk)
	}
	if !isFile(target.Label) {
		return nil, nil
	}

	sources, unread := cosign.Load(target.Label)
	if unread == nil && sources[0].IsRequest() {
		return cosign.InFile(sources[0])
	}
	target.ReadFile = func() (*approval.File, error) {
		if unread != nil {
			return nil, unread
		}
		return sources[0].File()
	}
	return nil, nil
}

// isRequestLink is stricter than [deskapi.IsLink], because a payment may have a URL as its name.
func isRequestLink(label string) bool {
	_, _, err := deskapi.SplitLink(label)
	return err == nil
}

// cancelAtDesk proposes a cancellation at the desk of --desk: of the request that waits there under the target's name,
// or else of the target's ticket.
func (s *session) cancelAtDesk(ctx context.Context, flags *txFlags, target payer.Target, terms payer.Terms) error {
	desk, err := deskAt(flags.desk)
	if err != nil {
		return err
	}
	isNamed := func(r *requests.Request) bool {
		return r.Name() == target.Label && !r.IsCancellation()
	}
	place, err := cosign.Find(ctx, desk, s.engine.Genesis(), terms.Signer.Account, target.Label, isNamed)
	if err != nil {
		return err
	}
	if place != nil {
		return s.cancelRequest(flags, place, terms)
	}
	return s.cancelTarget(ctx, flags, target, terms)
}

// isFile reports whether a text is the path of a file.
func isFile(text string) bool {
	info, err := os.Stat(text)
	return err == nil && !info.IsDir()
}
