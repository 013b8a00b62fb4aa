package txcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/internal/pay/payer"
)

func showCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show FILE|LINK [COPY ...]",
		Short: "Show what waits for approvals in a file or at a desk",
		Long: `Show the transaction in a file that --out has written: what it does, its fee and its expiry, all read from the bytes
that are signed. The node adds each asset's issuer and control, the approvals that are missing, and the outcome.
With copies of the file, it shows their approvals together, and changes no file. It warns if the outbox has another
file for the same name.

A whole run is shown as its totals, and one line for each row. The request of a link is decoded on this machine. The
token is POSNET_DESK_TOKEN, and the desk must be named by --desk or in POSNET_DESKS.

It needs no key, signs nothing and sends nothing. The exit code is 0 whatever the outcome is.`,
		Example: "  posnet tx show trade.json",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return showFile(cmd, s, args) },
	}
	return followsLinks(s.declare(cmd, flagUse{uses: []string{"outbox", "desk"}}))
}

func showFile(cmd *cobra.Command, flags *txFlags, paths []string) error {
	place, sources, err := flags.readArguments(cmd, paths, func(err error) error { return err })
	if err != nil {
		return err
	}
	box := payer.Outbox{Dir: flags.outbox, ReadOnly: true}
	if place != nil {
		return connect(cmd, flags.Remote, box, payer.Subject{}, func(_ context.Context, s *session) error { return s.showRequest(place) })
	}

	file, copies, err := cosign.ReadWithCopies(sources)
	if err != nil {
		return err
	}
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

func (s *session) showRequest(place *cosign.Place) error {
	r, err := s.openRequest(place)
	if err != nil {
		return err
	}
	// Preparing warns of the other files that the outbox has for the name.
	if _, err := r.Prepare(s.cmd.Context(), place.Path, "", warningOnce(s.terms(&txFlags{}, nil))); err != nil {
		return err
	}
	return cli.Render(s.cmd.OutOrStdout(), s.remote.Output, r.view(), cosign.ShowRequest)
}
