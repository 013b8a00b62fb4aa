package cosign

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// View is a file with what the nodes know about it.
type View struct {
	Path    string       `json:"file"`
	Name    string       `json:"name,omitempty"`
	Payroll *payrollDeal `json:"payroll,omitempty"`
	*review.Transaction
	GenesisHash chain.Hash     `json:"genesisHash"`
	Approvals   []approvalView `json:"approvals"`
	payer.Progress
	// Findings are set by [View.FindPaidInvoices].
	invoices.Findings
	// Lost is what the outbox knows of a loss under the file's name. Only 'posnet tx show' sets it.
	Lost *payer.LossReport `json:"lost,omitempty"`
	// LaterFile is [payer.Proposal.LaterFile]. Only 'posnet tx show' sets it.
	LaterFile string `json:"laterFile,omitempty"`

	proposal *payer.Proposal
	unstored []Copy // merged into the proposal, but not into the file at Path
}

// payrollDeal is the place of a file in a payroll.
type payrollDeal struct {
	Name string `json:"name"`
	Deal int    `json:"deal"` // counted from 1
}

type approvalView struct {
	Account chain.Address `json:"account"`
	Key     chain.Address `json:"key"`
	Void    bool          `json:"void,omitempty"` // it does not count any more
}

// Describe asks the nodes what a proposal does. path is that of its file.
func Describe(
	ctx context.Context, nodes *client.Client, catalog *amounts.Catalog, book *addressbook.Book, p *payer.Proposal, path string,
) (*View, error) {
	described, err := review.Of(ctx, nodes, catalog, book, &p.File.Tx)
	if err != nil {
		return nil, p.Classify(err)
	}

	view := &View{Path: path, Name: cmp.Or(p.Name(), p.Label()), Transaction: described, GenesisHash: p.File.Genesis, proposal: p}
	payroll, index, isDeal := settlement.PayrollOf(p.Name())
	isFirstDeal := p.Name() != "" && payer.PaymentNameOf(p.File) != p.Name()
	mayBeDeal := len(p.File.Tx.Name) == 0 || settlement.IsDealOfRun(&p.File.Tx)
	switch {
	case isFirstDeal && described.Cancellation:
		view.Name = payroll
	case isFirstDeal || (mayBeDeal && isDeal && index > 0):
		view.Payroll = &payrollDeal{Name: payroll, Deal: index + 1}
	}
	view.update()
	return view, nil
}

// FindPaidInvoices asks the chain about the invoices of a file that can still be paid. The findings also say if that has failed.
func (v *View) FindPaidInvoices(ctx context.Context, finder *invoices.Finder) (err error) {
	if v.Cancellation || !request.IsOpen(v.Status) {
		return nil
	}
	deal := invoices.Deal{Tx: &v.proposal.File.Tx, IsLater: v.Payroll != nil && v.Payroll.Deal > 1, InRun: v.Payroll != nil}
	for i := range deal.Tx.Payments() {
		deal.Rows = append(deal.Rows, i+1)
	}
	v.Findings, err = finder.FindPaid(ctx, []invoices.Deal{deal})
	return err
}

// update derives the approvals and the status from the file and its ticket.
func (v *View) update() {
	v.Progress = v.proposal.Progress()
	v.Approvals = []approvalView{}
	for _, by := range signersOf(v.proposal.File) {
		void := v.Height == 0 && !v.proposal.Agreement.Counts(by)
		v.Approvals = append(v.Approvals, approvalView{Account: by.Account, Key: by.Key, Void: void})
	}
}

// Show writes the whole view.
func Show(w io.Writer, v *View) {
	ShowSigned(w, v)
	ShowState(w, v)
}

// ShowSigned writes what an approval of the file agrees to.
func ShowSigned(w io.Writer, v *View) {
	cli.Row(w, "file", v.Path)
	showName(w, v)
	ShowFields(w, v.Fields())
	cli.Rows(w, "WARNING", review.Texts(v.InvoiceWarnings(invoices.Rows))...)
}

func showName(w io.Writer, v *View) {
	label := "name"
	if v.Cancellation {
		label = "cancels"
	}

	switch {
	case v.proposal.Name() != "":
		cli.Row(w, label, v.Name)
	case v.Kind != chain.TxKeys: // a change of keys needs no name
		cli.Row(w, label, withoutName(v.Nonce))
	}
	if v.Payroll != nil {
		cli.Row(w, "payroll", fmt.Sprintf("deal %d of %q", v.Payroll.Deal, v.Payroll.Name))
	}
}

// withoutName stands for the name of a file that has lost it. Only the ticket then tells which payment it makes or cancels.
func withoutName(ticket uint64) string {
	return fmt.Sprintf("(the file has no name, only its number %d)", ticket)
}

// ShowState writes who has approved the file, and what has become of it.
func ShowState(w io.Writer, v *View) {
	showApprovals(w, v.Approvals, v.Missing, v.Parties)
	cli.Row(w, "status", v.Status)
	showLoss(w, v.Lost)
	if v.Height > 0 {
		cli.Row(w, "block", v.Height)
	}
	if v.Earlier && !v.Cancellation {
		cli.Row(w, "note", review.PaidEarlier(v.Time))
	}
	if v.PartlyPaid {
		cli.Row(w, "not cancelled", paidFirst)
	}
	if !v.UsedBy.IsZero() {
		cli.Row(w, "name used by", v.UsedBy)
	}
	if v.Asset != "" {
		cli.Row(w, "asset", v.Asset)
	}
	if next := v.nextStep(); next != "" {
		cli.Row(w, "next", next)
	}
}

func showApprovals(w io.Writer, approvals []approvalView, missing []chain.Missing, parties review.Parties) {
	var lines []string
	for _, a := range approvals {
		text := fmt.Sprintf("%s for %s", parties.Label(a.Key), parties.Label(a.Account))
		if a.Void {
			text += " (void: the key does not count any more)"
		}
		lines = append(lines, text)
	}
	cli.Rows(w, "approved by", lines...)
	for _, m := range missing {
		showMissing(w, m, parties)
	}
}

func showMissing(w io.Writer, m chain.Missing, parties review.Parties) {
	which := "keys"
	if m.New {
		which = "new keys"
	}
	lines := []string{fmt.Sprintf("%d of these %s for %s:", m.More, which, parties.Label(m.Account))}
	for _, key := range m.Keys {
		lines = append(lines, parties.Label(key))
	}
	cli.Rows(w, "missing", lines...)
}

func (v *View) nextStep() string {
	if v.Lost != nil && v.Lost.Cancellation && !v.Cancellation {
		return cancelAgain
	}
	if v.IsInvoiceRefused() {
		return proposeAgain
	}
	if v.LaterFile != "" {
		return askAuthor(v.LaterFile)
	}

	paths := []string{terminal.Path(v.Path)}
	for _, other := range v.unstored {
		paths = append(paths, terminal.Path(other.path))
	}
	return approveCommand(v.Status, v.Missing, v.Approvals, paths)
}

// paidFirst is for the cancellation of a run that has begun.
const paidFirst = "some deals were paid first: 'posnet tx show' on the run, or its command with --dry-run, lists their rows"

// proposeAgain is the next step for a payment whose invoice is paid.
const proposeAgain = "the chain refuses a paid invoice: for a further payment, propose it anew with its period or instalment " +
	"in the memo, or with --again"

// askAuthor is the next step for a file that this machine refuses to approve, because it has signed a later one.
func askAuthor(later string) string {
	return fmt.Sprintf("this file is superseded by %s, which differs. Ask the author which is right: approve that file, "+
		"or this one with --insist", later)
}

// approveCommand is the command that brings a file or a link closer to being final, or "".
func approveCommand(status string, missing []chain.Missing, approvals []approvalView, paths []string) string {
	approve := append([]string{"posnet", "tx", "approve"}, paths...)
	switch status {
	case payer.StatusIncomplete:
		account := missing[0].Account
		hasOtherAccounts := slices.ContainsFunc(missing, func(m chain.Missing) bool { return m.Account != account }) ||
			slices.ContainsFunc(approvals, func(a approvalView) bool { return a.Account != account })
		if hasOtherAccounts {
			approve = append(approve, "--for", account.String())
		}
		return terminal.Command(append(approve, "--key-file", "KEY", "--wait")...)
	case payer.StatusComplete:
		return terminal.Command(append(approve, "--wait")...)
	}
	return ""
}
