package payment

import (
	"context"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/cmd/posnet/internal/payer"
	"github.com/posnet/posnet/node/approval"
)

func cancelCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cancel NAME|ID|FILE",
		Short: "Stop a payment that still waits",
		Long: `Stop a payment that still waits: its nonce is used for a payment of the smallest amount to yourself, with a higher fee. Which
of the two happens is certain only when one is final: with --wait, or by 'posnet tx resume'. The name of a payment that was cancelled never
pays again.

A payment that a program has sent is named by its ID, which 'posnet query pool' shows. Another payment that has taken the
nonce meanwhile is not displaced, if the outbox or the node has it.

A transaction with a ticket is cancelled by its sender, from any machine: give its file, or its name. A name that neither the outbox
nor the node knows needs --ticket. If one key is not enough, --out writes the cancellation to a file for 'posnet tx approve'.
A payroll is cancelled by its name until its first deal is final, and afterwards by that of its next deal, such as wages#2.

Exit codes: 0 cancelled (without --wait: the cancellation has begun), 1 not cancelled, as when the payment is final, 3 outcome unknown.`,
		Example: `  posnet tx cancel order-4711 --key-file alice.pem --wait
  posnet tx cancel invoice-17.json --for acme.pem --key-file alice.pem --out cancel-17.json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return cancelPayment(cmd, s, args[0]) },
	}
	uses := slices.Concat(signerFlags, sendFlags, []string{"fee", "valid-until", "ticket", "out"})
	s.declare(cmd, flagUse{uses: uses})
	cmd.Flag("ticket").Usage = "use up the ticket of the name, even if no payment is known by it"
	return cmd
}

func cancelPayment(cmd *cobra.Command, s *txFlags, label string) error {
	by, err := s.signer(cmd)
	if err != nil {
		return err
	}
	if err := s.checkOut(); err != nil {
		return err
	}
	target := payer.Target{Label: label, AnyName: s.ticket, OwnOnly: s.account != ""}
	if isFile(label) {
		target.ReadFile = func() (*approval.File, error) { return cosign.Read(label) }
	}

	about := target.Subject(payer.Terms{ProposeAs: s.out})
	return connect(cmd, s.Remote, payer.Outbox{Dir: s.outbox}, about, func(ctx context.Context, out *session) error {
		result := out.engine.Cancel(ctx, target, out.terms(s, by))
		if result.Proposal != nil {
			return out.writeFile(ctx, result.Proposal, s.out)
		}
		return out.show(result)
	})
}

// isFile reports whether the argument of 'posnet tx cancel' names a file.
func isFile(label string) bool {
	info, err := os.Stat(label)
	return err == nil && !info.IsDir()
}
