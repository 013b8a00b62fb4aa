package desk

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
)

// checkBeforeSending fails if an invoice of a complete request is paid. A single nameless payment, which cannot have again,
// passes if it was approved with that warning.
func (d *Desk) checkBeforeSending(ctx context.Context, o *request.Opened, record store.Record) error {
	found, err := o.FindPaidInvoices(ctx)
	if err == nil {
		err = found.InvoiceRefusal(invoices.Rows, audience.Form)
	}
	if err != nil {
		return d.Explain(ctx, err)
	}
	if len(found.PaidInvoices) == 0 {
		return nil
	}

	var seen []int
	for _, note := range d.config.Store.CopyNotes(record) {
		seen = append(seen, note.PaidRows...)
	}
	if !slices.ContainsFunc(found.PaidInvoices, func(p invoices.Paid) bool { return !slices.Contains(seen, p.Row) }) {
		return nil
	}
	return refuse(http.StatusUnprocessableEntity, deskapi.CodeInvoicePaid, "%s. No approver has seen that. To pay it a second time, "+
		"cancel this request, and enter it with “Pay again”", strings.Join(review.Texts(found.InvoiceWarnings(invoices.Rows)), "; "))
}

// checkUndecided refuses a command's copy of a request if its signature is the last, and nobody has decided about its file's
// warnings. The command checks that too, but cannot see another that signs at the same time.
func (d *Desk) checkUndecided(ctx context.Context, r *request.Request) error {
	waiting, err := d.Get(ctx, r.ID())
	if err != nil {
		if ErrorOf(err).Code == CodeNotFound {
			return nil
		}
		return err
	}
	if waiting.Status != request.Incomplete {
		return nil
	}
	if err := waiting.Opened.Merge(r); err != nil {
		return invalid(err)
	}
	if !waiting.Opened.IsSendable() {
		return nil
	}

	refusal := refuse(http.StatusConflict, CodeInvalid, "this signature would complete the request before anyone has "+
		"decided about the warnings of its file: approve it by its link, or repeat the command for the ways on")
	refusal.Link = waiting.Link
	return refusal
}

// NotCompared says if the rows of an open request name no invoices. Otherwise it is empty.
func (d *Desk) NotCompared(e *Entry) string {
	if e.Status != request.Incomplete || e.Rows <= 1 || len(e.Again) > 0 {
		return ""
	}
	for _, file := range e.Opened.Request().Files() {
		if len(invoices.Claimed(&file.Tx)) > 0 {
			return ""
		}
	}
	return "the rows have no memos, so they were not compared with the payments of other programs"
}
