package txcmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/cosign"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// NewQueryCommand returns 'posnet query payment', which uses the remote flags of its parent.
func NewQueryCommand(remote *cli.Remote) *cobra.Command {
	s := &txFlags{Remote: remote}
	cmd := &cobra.Command{
		Use:   "payment PAYER NAME",
		Short: "The status of a named payment",
		Long: `Show what has become of the payment or payroll that an account has made with --once NAME. PAYER is its address or key file.
It signs nothing, so it needs no private key.

The status is unused, waiting for approval, pending, partly paid, paid, cancelled, lost or unknown. The chain knows the paid names, also
when their blocks are pruned, and whether the rest of a partly paid payroll is cancelled. Only the paying machine knows files that wait for
approval, what a recovery has lost, and names that an older release has paid without a ticket. A payroll that a release up to 0.11.0 has
begun is unknown, and the answer says how far it has come. NAME#2 is a name of its own: if it is unused, a note describes that deal of NAME.

The exit code is 0 whatever the status is.`,
		Example: `  posnet query payment pos1… invoice-17
  posnet query payment acme.pem suppliers-2027-01 -o json`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			account, err := keyfile.ReadAddress(cmd, args[0])
			if err != nil {
				return err
			}
			if _, err := chain.TicketFor(chain.Hash{}, args[1]); err != nil {
				return err
			}

			box := payer.Outbox{Dir: s.outbox, ReadOnly: true}
			return connect(cmd, remote, box, payer.Subject{}, func(ctx context.Context, out *session) error {
				return out.queryPayment(ctx, account, args[1])
			})
		},
	}
	s.addOutboxFlag(cmd.Flags(), "`directory` with this machine's records of payments (default: that of 'posnet tx')")
	cli.AddAddressBookFlag(cmd.Flags())
	return cmd
}

// nameView is the answer of 'posnet query payment'.
type nameView struct {
	payer.Report
	Time *api.Time `json:"time,omitempty"` // of the block
	// Transaction is what a single payment does.
	Transaction *review.Transaction `json:"transaction,omitempty"`
	// Next says what to do about a loss.
	Next string `json:"next,omitempty"`

	// Deal is the deal of a run that messages call by this name, if the name itself is unused.
	Deal *payer.Report `json:"deal,omitempty"`
}

func (s *session) queryPayment(ctx context.Context, account chain.Address, name string) error {
	status, err := s.engine.Lookup(ctx, account, name)
	if err != nil {
		return err
	}

	view := nameView{Report: status.Report()}
	if view.Status == payer.NameUnused {
		if view.Deal, err = s.engine.LookupDeal(ctx, account, name); err != nil {
			return err
		}
	}
	view.Time = s.engine.BlockTime(ctx, view.Height)
	if view.Tx != nil && view.Payroll == nil {
		view.Transaction, err = review.Of(ctx, s.client, s.assets, s.book, view.Tx)
		if err != nil && view.Lost == nil { // the asset of a lost payment may be lost too
			return err
		}
	}
	if view.Transaction != nil {
		s.addKeyFiles(&view.Transaction.Parties)
	}
	if view.Lost != nil {
		view.Next = adviceOnLoss(view) + ". To list all that is lost: " + s.engine.LostCommand()
	}
	return cli.Render(s.stdout, s.remote.Output, view, showName)
}

func showName(w io.Writer, v nameView) {
	cli.Row(w, "name", v.Name)
	cli.Row(w, "status", v.Status)
	if v.Reason != "" {
		cli.Row(w, "reason", v.Reason)
	}
	if v.Deal != nil {
		cli.Row(w, "note", fmt.Sprintf("no payment has this name, but the deal of the payroll %q that messages call so is %s",
			v.Deal.DealOf, v.Deal.Status))
	}
	if v.Stopped {
		cli.Row(w, "note", "the other deals are cancelled: the payroll's command with --dry-run lists the unpaid rows")
	}
	if v.Time != nil {
		cli.Row(w, "time", v.Time)
	}
	if v.Height > 0 {
		cli.Row(w, "block", v.Height)
	}
	if v.Lost != nil {
		showLossReport(w, v.Lost)
		cli.Row(w, "next", v.Next)
	}
	cli.Rows(w, "file", v.Files...)
	if v.Payroll != nil {
		showPayrollReport(w, v.Payroll)
	}

	switch {
	case v.Transaction != nil:
		cosign.ShowFields(w, v.Transaction.Fields())
	case !v.ID.IsZero():
		cli.Row(w, "transaction", v.ID)
	case v.Status == payer.NameUnused:
		cli.Row(w, "note", "the account must be the payer's. Another machine may have a file for the name, "+
			"or have paid it in a way that the chain does not record: see --help")
	}
}

func adviceOnLoss(v nameView) string {
	isSingle := v.Tx != nil && v.Payroll == nil
	switch {
	case v.Lost.Cancellation:
		return "the cancellation is lost, so the payment can happen: repeat 'posnet tx cancel'"
	case isSingle && v.Transaction == nil:
		return "it has not happened, and its asset may be lost too. If so, cancel it, and use the new asset under a new name"
	case isSingle && v.Tx.Kind != chain.TxTransfer && v.Tx.Kind != chain.TxDeal:
		return "it is not in effect: repeat its command"
	}
	return "the payee has not been paid: repeat the payment's command, or cancel it"
}

func showLossReport(w io.Writer, lost *payer.LossReport) {
	if lost.Height > 0 {
		cli.Row(w, "was in block", lost.Height)
	}
	if lost.FirstLostHeight > 0 {
		cli.Row(w, "first lost height", lost.FirstLostHeight)
	}
}

func showPayrollReport(w io.Writer, r *payer.PayrollReport) {
	switch {
	case r.PaidRows != nil && r.Rows > 0:
		cli.Row(w, "paid", fmt.Sprintf("%d of %d rows", *r.PaidRows, r.Rows))
	case r.PaidRows != nil:
		cli.Row(w, "paid", fmt.Sprintf("%d rows", *r.PaidRows))
	}
	if r.UnpaidDeals > 0 {
		cli.Row(w, "unpaid deals", r.UnpaidDeals)
	}
	if r.NextDeal != "" {
		cli.Row(w, "next deal", fmt.Sprintf("%s is %s", r.NextDeal, r.NextStatus))
	}
	if r.Rows == 0 && r.NextStatus == payer.NameUnused {
		cli.Row(w, "note", "only the payroll's file shows whether it has more rows: check it with 'posnet tx deal --dry-run'")
	}
}
