package payment

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/cmd/posnet/internal/review"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/terminal"
)

// The statuses of a file that no node has.
const (
	statusIncomplete = "incomplete" // approvals are missing
	statusComplete   = "complete"   // it can be sent
)

func (s *txFlags) showCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Show a transaction that waits for approvals in a file",
		Long: `Show the transaction in a file that --out has written: what it does, its fee and its expiry, all read from the bytes
that are signed. The node adds each asset's issuer and control, the approvals that are missing, and the outcome.

It needs no key, signs nothing and sends nothing. The exit code is 0 whatever the outcome is.`,
		Example: "  posnet tx show trade.json",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			file, err := readFile(args[0])
			if err != nil {
				return err
			}
			return s.with(cmd, nil, func(ctx context.Context, out *sender) error {
				t, err := out.ticketOfFile(ctx, file, args[0], outbox.Ticket{})
				if err != nil {
					return err
				}
				view, err := out.viewFile(ctx, t, file, args[0])
				if err != nil {
					return err
				}
				return out.showFile(view, nil)
			})
		},
	}
}

// fileView is a file with what the nodes know about it.
type fileView struct {
	Path string `json:"file"`
	Name string `json:"name,omitempty"`
	*review.Transaction
	GenesisHash chain.Hash      `json:"genesisHash"`
	Approvals   []approvalView  `json:"approvals"`
	Missing     []chain.Missing `json:"missing,omitempty"`
	Status      string          `json:"status"`
	Height      uint64          `json:"height,omitempty"` // of the block that used the ticket
	UsedBy      chain.Hash      `json:"usedBy,omitzero"`  // the transaction that used the ticket, if it is another
	Asset       string          `json:"asset,omitempty"`  // that a final issue has created
	PayAgain    bool            `json:"payAgain,omitempty"`

	file      *approval.File
	ticket    *ticket
	agreement chain.Agreement
}

type approvalView struct {
	Account chain.Address `json:"account"`
	Key     chain.Address `json:"key"`
	Void    bool          `json:"void,omitempty"` // it does not count any more
}

// viewFile asks the nodes about a file, and warns of what its signers may regret.
func (s *sender) viewFile(ctx context.Context, t *ticket, file *approval.File, path string) (*fileView, error) {
	described, err := review.Of(ctx, s.client, s.assets, &file.Tx)
	if err != nil {
		return nil, err
	}
	agreement, err := approval.ReadAgreement(ctx, s.client, &file.Tx)
	if err != nil {
		return nil, err
	}
	if t.onChain.UsedBy == nil {
		if err := s.warnOfRegrets(ctx, &file.Tx); err != nil {
			return nil, err
		}
	}

	view := &fileView{
		Path: path, Name: t.Name, Transaction: described, GenesisHash: file.Genesis,
		file: file, ticket: t, agreement: agreement,
	}
	view.update()
	return view, nil
}

func (s *sender) warnOfRegrets(ctx context.Context, tx *chain.Tx) error {
	warnings, err := review.Warnings(ctx, s.client, tx)
	for _, warning := range warnings {
		cli.Warn(s.cmd, warning)
	}
	return err
}

// update derives the approvals and the status from the file and its ticket.
func (v *fileView) update() {
	v.Missing = nil
	pending := v.ticket.onChain.Pending
	switch used := v.ticket.onChain.UsedBy; {
	case used != nil:
		v.setUsed(used)
	case pending != nil && pending.Id == v.ID:
		v.Status = api.OutcomePending
	case client.Expired(v.ticket.payer, v.ValidUntil):
		v.Status = api.OutcomeExpired
	default:
		v.Status = statusComplete
		v.Missing = v.file.Missing(v.agreement)
	}
	if len(v.Missing) > 0 {
		v.Status = statusIncomplete
	}

	v.Approvals = []approvalView{}
	for _, by := range signersOf(v.file) {
		void := v.Height == 0 && !v.agreement.Counts(by)
		v.Approvals = append(v.Approvals, approvalView{Account: by.Account, Key: by.Key, Void: void})
	}
}

func (v *fileView) setUsed(used *api.UsedBy) {
	v.Height = used.Height
	if used.Id != v.ID {
		v.UsedBy = used.Id
	}

	by := v.ticket.user(used)
	switch {
	case by != nil && sameEffect(by, &v.file.Tx):
		v.Status = api.OutcomeFinal
		if used.Transaction != nil {
			v.Asset = used.Transaction.Asset
		}
	case by != nil && settlement.CancelsTicket(by):
		v.Status = string(settlement.Cancelled)
	default:
		v.Status = api.OutcomeReplaced
	}
}

// showFile writes a file's view, and passes on the error that explains it.
func (s *sender) showFile(v *fileView, err error) error {
	return answered(cli.Render(s.cmd.OutOrStdout(), s.Output, v, showView), err)
}

func showView(w io.Writer, v *fileView) {
	showSigned(w, v)
	showState(w, v)
}

// showSigned writes what an approval of the file agrees to.
func showSigned(w io.Writer, v *fileView) {
	cli.Row(w, "file", v.Path)
	if v.Name != "" {
		cli.Row(w, "payment", v.Name)
	}
	v.Transaction.Show(w)
}

// showState writes who has approved the file, and what has become of it.
func showState(w io.Writer, v *fileView) {
	var approvals []string
	for _, a := range v.Approvals {
		text := fmt.Sprintf("%s for %s", a.Key, a.Account)
		if a.Void {
			text += " (void: the key does not count any more)"
		}
		approvals = append(approvals, text)
	}
	cli.Rows(w, "approved by", approvals...)
	for _, m := range v.Missing {
		showMissing(w, m)
	}

	cli.Row(w, "status", v.Status)
	if v.Height > 0 {
		cli.Row(w, "block", v.Height)
	}
	if !v.UsedBy.IsZero() {
		cli.Row(w, "ticket used by", v.UsedBy)
	}
	if v.Asset != "" {
		cli.Row(w, "asset", v.Asset)
	}
	if next := v.nextStep(); next != "" {
		cli.Row(w, "next", next)
	}
}

func showMissing(w io.Writer, m chain.Missing) {
	which := "keys"
	if m.New {
		which = "new keys"
	}
	lines := []string{fmt.Sprintf("%d of these %s for %s:", m.More, which, m.Account)}
	for _, key := range m.Keys {
		lines = append(lines, key.String())
	}
	cli.Rows(w, "missing", lines...)
}

// nextStep is the command that brings a file closer to being final, or "".
func (v *fileView) nextStep() string {
	approve := []string{"posnet", "tx", "approve", terminal.Path(v.Path)}
	switch v.Status {
	case statusIncomplete:
		return terminal.Command(append(approve, "--for", v.Missing[0].Account.String(), "--key-file", "KEY", "--wait")...)
	case statusComplete:
		return terminal.Command(append(approve, "--wait")...)
	}
	return ""
}
