package txcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/payer"
)

func resumeCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "resume [NAME|ID ...]",
		Short: "Resend payments whose outcome is unknown",
		Long: `Resend payments whose outcome is unknown, with the same signed bytes, and show the outcome. None is paid twice. Without
arguments: all that were begun on this machine. The answer in JSON is a list. The exit code is 3 if any outcome is unknown.

Files that wait for approval are listed too, and a payroll that is partly paid makes the exit code 3. For a name that another machine
has paid, give the account with --for, or its key.

Payments that a recovery has undone are only named: 'posnet tx lost' repeats them.

With the payer's key, a fee that is below the network's minimum or below --fee is raised, and a cancellation that was
interrupted is finished.`,
		Example: "  posnet tx resume --wait",
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, labels []string) error {
			if err := checkName(cmd, s.once); err != nil {
				return exit(payer.Outbox{Dir: s.outbox}.Classify(err, payer.Labelled(labels...)))
			}
			if s.once != "" && !slices.Contains(labels, s.once) {
				labels = append(labels, s.once)
			}
			return resume(cmd, s, labels)
		},
	}
	s.declare(cmd, flagUse{
		uses:    slices.Concat(signerFlags, sendFlags, []string{"once", "fee"}),
		refuses: []string{"out"},
		because: "it sends what was signed before",
	})
	cmd.Flag("once").Usage = "`name` of a payment to resume, like an argument"
	return s.withForce(cmd)
}

func resume(cmd *cobra.Command, s *txFlags, labels []string) error {
	box := payer.Outbox{Dir: s.outbox}
	return connect(cmd, s.Remote, box, payer.Labelled(labels...), func(ctx context.Context, out *session) error {
		by, err := s.signer(cmd)
		if err != nil && !errors.Is(err, errNoKey) {
			out.warn("%v", err)
		}

		if by == nil {
			warnNoEffect(cmd, "fee", "without the payer's key")
		}

		terms := out.terms(s, by)
		if s.account != "" {
			if terms.Account, err = keyfile.ReadAddress(cmd, s.account); err != nil {
				return fmt.Errorf("--for: %w", err)
			}
		}

		each, whole := out.engine.Resume(ctx, labels, terms)
		if len(labels) == 0 {
			out.warnOfLost()
		}
		all := make([]shown, 0, len(each))
		for _, result := range each {
			if result.Sent != nil {
				all = append(all, out.withEffect(result.Sent))
			}
		}
		nothingToShow := len(each) == 0 || len(all) == 0 && s.Output == "table"
		if whole.Err != nil && nothingToShow {
			return exit(whole)
		}
		return exitAfterOutput(cli.Render(cmd.OutOrStdout(), s.Output, all, showAll), whole)
	})
}

func showAll(w io.Writer, all []shown) {
	if len(all) == 0 {
		cli.Row(w, "no payment is unfinished")
	}
	for i, o := range all {
		if i > 0 {
			cli.Row(w)
		}
		showSent(w, o)
	}
}
