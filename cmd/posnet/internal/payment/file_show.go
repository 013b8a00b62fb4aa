package payment

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/cmd/posnet/internal/payer"
)

func showCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show FILE [COPY ...]",
		Short: "Show a transaction that waits for approvals in a file",
		Long: `Show the transaction in a file that --out has written: what it does, its fee and its expiry, all read from the bytes
that are signed. The node adds each asset's issuer and control, the approvals that are missing, and the outcome.
With copies of the file, it shows their approvals together, and changes no file. It warns if the outbox has another
file for the same name.

It needs no key, signs nothing and sends nothing. The exit code is 0 whatever the outcome is.`,
		Example: "  posnet tx show trade.json",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return showFile(cmd, s, args) },
	}
	return s.declare(cmd, flagUse{uses: []string{"outbox"}})
}

func showFile(cmd *cobra.Command, flags *txFlags, paths []string) error {
	file, copies, err := cosign.ReadWithCopies(paths)
	if err != nil {
		return err
	}
	box := payer.Outbox{Dir: flags.outbox, ReadOnly: true}
	return connect(cmd, flags.Remote, box, payer.Subject{}, func(ctx context.Context, s *session) error {
		p, err := s.engine.Open(ctx, file, paths[0], "", s.terms(&txFlags{}, nil))
		if err != nil {
			return err
		}
		view, err := cosign.Describe(ctx, s.client, s.assets, s.book, p, paths[0])
		if err != nil {
			return err
		}
		if err := view.Merge(copies, s.warn); err != nil {
			return err
		}
		return cli.Render(cmd.OutOrStdout(), flags.Output, view, cosign.Show)
	})
}
