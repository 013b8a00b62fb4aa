package client

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// InvoicePaidError refuses a payment whose invoice has been paid under another name. An invoice is a payer, a payee, an
// asset and a memo, whatever the amount. A single payment without a memo has its name in place of one.
//
// If the payment is a further one, put its period or instalment into the memo. To pay the invoice again on purpose, set
// Again. The name stays free for either. [client.Code] of this error is invoice_paid.
type InvoicePaidError struct {
	Part   int    // the index of the refused payment in its deal, from 0
	Height uint64 // of the block that has paid the invoice

	// These describe the earlier payment. They are zero if no node has its block.
	ID     chain.Hash
	Time   time.Time
	Amount uint64 // in the asset's base units

	message string
}

// Error names the invoice and the earlier payment, and says how to go on.
func (e *InvoicePaidError) Error() string { return e.Unwrap().Error() }

// Unwrap returns the error as a node's refusal.
func (e *InvoicePaidError) Unwrap() error {
	return &client.Error{
		Status: http.StatusUnprocessableEntity, Code: string(chain.RefusedInvoicePaid), Message: e.message,
		Details: map[string]any{api.DetailPart: e.Part, api.DetailPaidAt: e.Height},
	}
}

// checkInvoices returns an [InvoicePaidError] if tx has the field, and the chain would refuse it for one of its invoices.
func (n *Network) checkInvoices(ctx context.Context, tx *chain.Tx) error {
	if isNameless(tx) {
		return nil
	}

	for {
		seen := n.survey.mark()
		paid, err := n.RetryingNode().PaidInvoices(ctx, tx)
		if err != nil || len(paid) == 0 {
			return err
		}
		if !n.survey.outdates(ctx, seen) {
			return n.invoicePaid(ctx, tx, &paid[0])
		}
	}
}

// invoicePaid returns the error for a payment of tx, with the earlier payment if a node shows it.
func (n *Network) invoicePaid(ctx context.Context, tx *chain.Tx, paid *client.PaidInvoice) error {
	e := &InvoicePaidError{Part: paid.Part, Height: paid.PaidAt}
	invoice, amount := "its invoice", ""

	if payments := tx.Payments(); paid.Part >= 0 && paid.Part < len(payments) {
		part := payments[paid.Part]
		invoice = describeInvoice(part, paid.Part, len(payments))

		n.node.FindEarlier(ctx, paid)
		if earlier := paid.Earlier; earlier != nil {
			e.ID, e.Time, e.Amount = earlier.Id, earlier.Time.Time, uint64(earlier.Amount)
			part.Amount = e.Amount
			_, text := n.describe(ctx, part)
			amount = ", with " + text
		}
	}

	e.message = fmt.Sprintf("%s was already paid %s%s: if this is a further payment, put its period or instalment into the memo; "+
		"to pay the invoice again on purpose, set Again", invoice, paid.When(), amount)
	return e
}

func describeInvoice(p chain.Part, index, parts int) string {
	text := fmt.Sprintf("the invoice %q of %s", p.Memo, p.To)
	if chain.Reference(p.Memo).IsZero() {
		text = fmt.Sprintf("the invoice of %s that its name spells", p.To)
	}
	if parts > 1 {
		return fmt.Sprintf("part %d: %s", index+1, text)
	}
	return text
}
