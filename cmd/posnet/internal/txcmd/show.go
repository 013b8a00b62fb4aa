package txcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

func showCommand(s *txFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show FILE|LINK [COPY ...]",
		Short: "Show a pending request from a file or a desk",
		Long: `Show the transaction in a file that --out has written: what it does, its fee and its expiry, all read from the bytes
that are signed. The node adds each asset's issuer and control, the approvals that are missing, and the outcome.
With copies of the file, it shows their approvals together, and changes no file. It warns if this machine knows another
file for the same name.

A whole run is shown as its totals, and one line for each row. The request of a link is decoded on this machine. The
token is POSNET_DESK_TOKEN, and the desk must be named by --desk or in POSNET_DESKS.

It needs no key, signs nothing and sends nothing. The exit code is 0 whatever the outcome is.`,
		Example: "  posnet tx show trade.json",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return showArguments(cmd, s, args) },
	}
	return followsLinks(s.declare(cmd, flagUse{uses: []string{"outbox", "desk"}}))
}

func showArguments(cmd *cobra.Command, flags *txFlags, args []string) error {
	what, err := flags.readApprovable(cmd, args, func(err error) error { return err })
	if err != nil {
		return err
	}

	box := payer.Outbox{Dir: flags.outbox, ReadOnly: true}
	return connect(cmd, flags.Remote, box, payer.Subject{}, func(ctx context.Context, s *session) error {
		if err := what.open(ctx, s, opening{terms: s.terms(&txFlags{}, nil)}); err != nil {
			return err
		}
		return what.show(ctx)
	})
}

// lossOfName returns what a recovery has undone under a name of the outbox, or nil. A chain without a loss costs no request.
func (s *session) lossOfName(ctx context.Context, account chain.Address, name string) *payer.LossReport {
	if name == "" {
		return nil
	}
	losses, err := s.client.Losses(ctx)
	if err == nil && len(losses) == 0 {
		return nil
	}

	status, err := s.engine.Lookup(ctx, account, name)
	if err != nil {
		s.warn("cannot check whether a recovery has undone this: %v", err)
		return nil
	}
	return status.Report().Lost
}
