package txcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payer"
	requests "github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/terminal"
)

func cancelCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cancel NAME|ID|FILE|LINK",
		Short: "Cancel a pending payment",
		Long: `Cancel a pending payment: a payment of the smallest amount of POS to yourself takes its place, with a higher
fee. Which of the two happens is certain only when one is final: with --wait, or by 'posnet tx resume'. The name of a payment
that was cancelled never pays again. If a recovery has undone the cancellation, this command sends it again.

The paying account cancels from any machine: give the payment's name or its file. A name that neither this machine nor the node
knows needs --ticket. A payment that a program has sent is named by its ID, which 'posnet query pool' shows.
If one key is not enough, --out writes the cancellation to a file for 'posnet tx approve'.

Where minFee is 0, an account without POS can cancel a name too, unless a node holds the payment: only a fee displaces that.

A payroll is cancelled by its name until its first deal is final, and afterwards by that of its next deal, such as suppliers#2.
Cancelling NAME also uses up NAME#1, for a second fee, so that the chain refuses every copy of a payroll's approval file.
That takes a second approval: --out stop.json also writes a file such as stop-1a2b3c4d.json, and --desk makes a second request.
The answer in JSON lists them in "others".

With the file of a whole run, one approval cancels all its unpaid deals. With a link, or with --desk, the cancellation waits at that
desk. Rows that are paid before the cancellation is final stay paid: 'posnet tx show' lists them.

Exit codes:
  0  cancelled (without --wait: the cancellation has begun)
  1  not cancelled, as when the payment is final
  3  the outcome is unknown`,
		Example: `  posnet tx cancel order-4711 --key-file alice.pem --wait
  posnet tx cancel invoice-17.json --for acme.pem --key-file alice.pem --out cancel-17.json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return cancelPayment(cmd, s, args[0]) },
	}
	uses := slices.Concat(signerFlags, sendFlags, []string{"fee", "valid-until", "ticket", "out", "desk"})
	s.declare(cmd, flagUse{uses: uses})
	cmd.Flag("ticket").Usage = "cancel the name even if no payment is known by it"
	return cmd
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

		return out.showCancellation(ctx, out.engine.Cancel(ctx, target, out.terms(s, by)), s.out)
	})
}

// showCancellation shows a result, and signs its proposals into files: the first at a path, and the others beside it.
func (s *session) showCancellation(ctx context.Context, result payer.Result, path string) error {
	extension := filepath.Ext(path)
	var others []cosign.OtherCancellation
	for _, other := range result.Others {
		beside := fmt.Sprintf("%s-%.8s%s", strings.TrimSuffix(path, extension), other.File.Tx.ID(), extension)
		if _, err := s.createFile(ctx, other, beside); err != nil {
			return err
		}
		s.warnOfOtherTicket(other, "have "+terminal.Path(beside)+" approved")
		others = append(others, cosign.OtherCancellation{Name: other.Name(), File: beside})
	}

	if result.Proposal != nil {
		return s.writeFile(ctx, result.Proposal, path, others...)
	}
	return s.show(result, others...)
}

func (s *session) warnOfOtherTicket(cancellation *payer.Proposal, remedy string) {
	s.warn("until the name %q is cancelled too, an approval file that has lost that name can be paid: %s",
		cancellation.Name(), remedy)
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
		return settlement.VisibleName(r.Name()) == settlement.VisibleName(target.Label) && !r.IsCancellation()
	}
	place, err := cosign.Find(ctx, desk, s.engine.Genesis(), terms.Signer.Account, target.Label, isNamed)
	if err != nil {
		return err
	}
	if place != nil {
		return s.cancelRequest(flags, place, terms)
	}

	result := s.engine.Cancel(ctx, target, terms)
	if result.Proposal == nil {
		return s.show(result, s.depositOthers(flags, result.Others, desk, terms)...)
	}
	made, err := requests.New(result.Proposal.Name(), result.Proposal.File)
	if err != nil {
		return err
	}
	r, err := s.deposit(flags, made, desk, terms)
	if err != nil {
		return err
	}

	outcome := r.settle(terms, terms.Wait)
	r.others = s.depositOthers(flags, result.Others, desk, terms)
	return r.report(outcome, cosign.ShowRequest)
}

// depositOthers stores the cancellations of a name's remaining tickets at a desk.
func (s *session) depositOthers(
	flags *txFlags, others []*payer.Proposal, desk *deskapi.Client, terms payer.Terms,
) (all []cosign.OtherCancellation) {
	for _, other := range others {
		var r *openRequest
		made, err := requests.New(other.Name(), other.File)
		if err == nil {
			r, err = s.deposit(flags, made, desk, terms)
		}

		if err != nil {
			s.warnOfOtherTicket(other, "repeat this command later: "+err.Error())
			all = append(all, cosign.OtherCancellation{Name: other.Name(), Error: err.Error()})
		} else {
			s.warnOfOtherTicket(other, "have "+r.place.Path+" approved")
			all = append(all, cosign.OtherCancellation{Name: other.Name(), Link: r.place.Path})
		}
	}
	return all
}

// isFile reports whether a text is the path of a file.
func isFile(text string) bool {
	info, err := os.Stat(text)
	return err == nil && !info.IsDir()
}
