package cosign

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// RejectionNote keeps a rejection from being taken for a cancellation.
const RejectionNote = "a rejection revokes no signature: keep the name for a corrected request, or run 'posnet tx cancel LINK'"

// RequestView is a request and its place.
type RequestView struct {
	File string `json:"file,omitempty"`
	Link string `json:"link,omitempty"`
	*request.Description
	// Refusal is the desk's account of why it could not send the request.
	Refusal string `json:"refusal,omitempty"`
	// Lost is what the desk or the outbox knows of a loss. A desk does not send a lost request by itself.
	Lost *payer.LossReport `json:"lost,omitempty"`
	// SupersededBy is the link of the request that has taken its place. What is paid of the name may be that one's.
	SupersededBy string `json:"supersededBy,omitempty"`
	// LaterFile is [request.Signing.LaterFile]. Only 'posnet tx show' sets it.
	LaterFile string `json:"laterFile,omitempty"`

	copyPaths           []string
	paidDeals, allDeals int // of the run that a cancellation stops
}

// View brings the description of the place's request up to date, and adds what the place knows.
func (p *Place) View(d *request.Description) *RequestView {
	d.Update()
	v := &RequestView{Description: d, copyPaths: p.copyPaths}
	v.paidDeals, v.allDeals = d.CancelledDeals()
	if p.Desk == nil {
		v.File = p.Path
	}
	if p.item == nil {
		return v
	}

	v.Link = p.Path
	if !p.item.SupersededBy.IsZero() {
		v.SupersededBy = p.Desk.Link(p.item.SupersededBy)
	}
	if d.IsSendable() {
		v.Refusal = p.item.Refusal
	}
	hasUnsentDeals := d.IsOpen() && d.Count(request.Incomplete, request.Complete) > 0
	if loss := p.item.Lost; loss != nil && hasUnsentDeals {
		v.Lost = &payer.LossReport{Cancellation: loss.Cancelled, FirstLostHeight: loss.FirstHeight}
	}
	if p.item.Status == deskapi.Rejected && (d.Status == request.Incomplete || d.Status == request.Complete) {
		d.Status = deskapi.Rejected
		d.Missing = nil
	}
	return v
}

// IsRun reports whether the request is several payments by its sender alone.
func (v *RequestView) IsRun() bool {
	othersPay := slices.ContainsFunc(v.Totals, func(t request.Total) bool { return t.Account != v.From })
	return v.Rows > 1 && !othersPay
}

// hasLostName reports whether another request of the desk has used the name. The chain reports the same result for
// both, which is right for a script that asks whether to pay, but would read as a second payment.
func (v *RequestView) hasLostName() bool {
	isUsed := v.Status == request.Final || v.Status == request.Replaced || v.Status == request.Unknown
	return isUsed && v.SupersededBy != ""
}

// ShowRequest writes the whole view.
func ShowRequest(w io.Writer, v *RequestView) {
	ShowRequestSigned(w, v)
	cli.Row(w)
	ShowRequestState(w, v)
}

// ShowRequestSigned writes what an approval of the request agrees to.
func ShowRequestSigned(w io.Writer, v *RequestView) {
	if v.File != "" {
		cli.Row(w, "file", v.File)
	}
	cli.Row(w, "request", v.ID)
	label, name := "name", v.Name
	if v.Cancellation {
		label, name = "cancels", v.PaymentName()
	}
	if name == "" && v.Transaction != nil {
		name = withoutName(v.Transaction.Nonce)
	}
	cli.Row(w, label, name)

	if v.Transaction != nil && !v.IsRun() {
		fields := v.Transaction.Fields()
		isShown := func(warning string) bool {
			return slices.ContainsFunc(fields, func(f review.Field) bool { return slices.Contains(f.Values, warning) })
		}
		ShowFields(w, fields)
		cli.Rows(w, "warning", slices.DeleteFunc(slices.Clone(v.Warnings), isShown)...)
		return
	}
	showSummary(w, v)
	showRows(w, v)
}

func showSummary(w io.Writer, v *RequestView) {
	if v.Cancellation {
		cli.Row(w, "kind", "cancellation")
	}
	cli.Row(w, "from", v.Label(v.From))
	switch {
	case !v.Cancellation:
		cli.Row(w, "payments", fmt.Sprintf("%d in %s", v.Rows, cli.Plural(len(v.Deals), "deal")))
	case v.allDeals > 1:
		cli.Row(w, "effect", fmt.Sprintf("uses up the names of all %d deals, except those that are paid first", v.allDeals))
	default:
		cli.Row(w, "effect", "uses up the name, unless it is paid first")
	}

	var totals []string
	for _, total := range v.Totals {
		text := total.Format(uint64(total.Amount))
		if total.Issuer == v.From {
			text += ", minted"
		}
		if total.Unpaid != total.Amount && !v.hasLostName() {
			text += ", of which " + total.Format(uint64(total.Unpaid)) + " are unpaid"
		}
		totals = append(totals, text)
	}
	cli.Rows(w, "total", totals...)
	for _, total := range v.Totals {
		if total.Asset != amounts.POS {
			cli.Rows(w, "asset", total.Name, "issued by "+v.Label(total.Issuer), assets.Powers(total.Control))
		}
	}

	cli.Row(w, "fee", cli.POS(v.Fee))
	cli.Row(w, "valid until", chain.FormatUntil(v.ValidUntil))
	cli.Rows(w, "warning", v.Warnings...)
	ShowFields(w, v.UnknownPayeeFields())
}

// showRows writes one line for each payment.
func showRows(w io.Writer, v *RequestView) {
	if len(v.Payments) == 0 {
		return
	}

	cli.Row(w)
	cli.Row(w, "ROW", "AMOUNT", "TO", "MEMO")
	for _, row := range v.Payments {
		number := strconv.Itoa(row.Number)
		if row.Paid && !v.hasLostName() {
			number += " (paid)"
		}
		if row.Again {
			number += " (again)"
		}
		memo := ""
		if row.Text != "" {
			memo = strconv.Quote(row.Text)
		}
		if v.Transaction != nil && slices.Contains(v.Transaction.InvoicedByName, row.Number) {
			memo = "(none: its invoice is the name)"
		}
		cli.Row(w, number, row.Formatted, v.Payee(row.From, row.To), memo)
	}
}

// ShowRequestState writes who has approved the request, and what has become of it.
func ShowRequestState(w io.Writer, v *RequestView) {
	approvals := make([]approvalView, len(v.Approvals))
	for i, a := range v.Approvals {
		approvals[i] = approvalView{Account: a.Account, Key: a.Key, Void: a.Void}
	}
	showApprovals(w, approvals, v.Missing, v.Parties)

	if v.hasLostName() {
		cli.Row(w, "status", "superseded")
		cli.Row(w, "superseded by", v.SupersededBy)
		cli.Row(w, "note", "that request has used the name, and shows what is paid")
		cli.Row(w, "link", v.Link)
		return
	}

	cli.Row(w, "status", v.Status)
	showLoss(w, v.Lost)
	switch {
	case v.IsRun():
		cli.Row(w, "paid", fmt.Sprintf("%d of %d rows", v.PaidRows, v.Rows))
	case v.Cancellation && v.Deals[0].PartlyPaid:
		cli.Row(w, "not cancelled", paidFirst)
	case v.Cancellation && v.paidDeals > 0 && v.allDeals > 1:
		cli.Row(w, "not cancelled",
			fmt.Sprintf("%d of %d deals are paid: 'posnet tx show' on the run lists their rows", v.paidDeals, v.allDeals))
	case len(v.Deals) == 1 && v.Deals[0].Height > 0:
		cli.Row(w, "block", v.Deals[0].Height)
	}
	if asset := v.Deals[0].Asset; asset != "" {
		cli.Row(w, "asset", asset)
	}
	if v.Status == deskapi.Rejected {
		cli.Row(w, "note", RejectionNote)
	}
	if v.SupersededBy != "" {
		cli.Row(w, "superseded by", v.SupersededBy)
	}
	if v.Refusal != "" {
		cli.Row(w, "the desk says", v.Refusal)
	}
	if v.Link != "" {
		cli.Row(w, "link", v.Link)
	}
	if next := v.nextStep(approvals); next != "" {
		cli.Row(w, "next", next)
	}
}

func (v *RequestView) nextStep(approvals []approvalView) string {
	switch {
	case v.Link == "" && v.File == "":
		return ""
	case v.Lost != nil && v.Lost.Cancellation && !v.Cancellation:
		return cancelAgain
	case v.IsOpen() && v.IsInvoiceRefused():
		return proposeAgain
	case v.Link != "" && v.IsSendable() && len(v.copyPaths) == 0 && v.Lost == nil:
		return "the desk sends it"
	case v.LaterFile != "" && request.IsOpen(v.Status):
		return askAuthor(v.LaterFile)
	}

	status := v.Status
	if status == request.Pending && v.Count(request.Complete) > 0 {
		status = request.Complete
	}
	paths := []string{cmp.Or(v.Link, terminal.Path(v.File))}
	for _, path := range v.copyPaths {
		paths = append(paths, terminal.Path(path))
	}
	return approveCommand(status, v.Missing, approvals, paths)
}
