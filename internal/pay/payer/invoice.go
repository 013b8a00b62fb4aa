package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// InvoicePaidError is the refusal of a payment whose invoice another name, or a nameless transaction, has paid.
// [client.Code] gives invoice_paid for it.
type InvoicePaidError struct {
	client.PaidInvoice
	Payment chain.Part // with its effective memo
	// Where is what the message calls the payment, such as "line 7". It is "" for the only payment of a transaction.
	Where string
	// Fact says which invoice was paid, when, by which transaction and with which amount, as far as a node knows.
	Fact string
	// WaysOn has the remedies for the reader, as whole sentences.
	WaysOn string
}

func (e *InvoicePaidError) Error() string {
	if e.Where == "" {
		return e.Fact + ". " + e.WaysOn
	}
	return e.Where + ": " + e.Fact + ". " + e.WaysOn
}

// Unwrap gives the refusal as a node states it for a transaction with a name.
func (e *InvoicePaidError) Unwrap() error {
	details := map[string]any{api.DetailPart: e.Part, api.DetailPaidAt: e.PaidAt}
	return &client.Error{Code: string(chain.RefusedInvoicePaid), Message: e.Fact, Details: details}
}

func isInvoicePaid(err error) bool {
	_, isPaid := errors.AsType[*InvoicePaidError](err)
	return isPaid
}

// InvoicePaid describes a payment of tx that [client.Client.PaidInvoices] or [client.RefusedInvoice] has found. It asks the
// nodes for the earlier payment. The error carries no outcome.
func (e *Engine) InvoicePaid(ctx context.Context, tx *chain.Tx, paid client.PaidInvoice, reader audience.Audience) *InvoicePaidError {
	refusal := &InvoicePaidError{PaidInvoice: paid}
	payments := tx.Payments()
	if paid.Part < len(payments) {
		refusal.Payment = payments[paid.Part]
	}
	if len(payments) > 1 {
		refusal.Where = fmt.Sprint("payment ", paid.Part+1)
	}
	if refusal.Earlier == nil {
		e.config.Nodes.FindEarlier(ctx, &refusal.PaidInvoice)
	}

	payment := refusal.Payment
	invoice := fmt.Sprintf("the invoice %q of %s", payment.Memo, payment.To)
	if chain.Reference(payment.Memo).IsZero() {
		invoice = fmt.Sprintf("the invoice of %s whose number is the payment's name", payment.To)
	}
	refusal.Fact = invoice + " was already paid " + refusal.When()
	if earlier := refusal.Earlier; earlier != nil {
		refusal.Fact += ", with " + e.amountOf(chain.Part{Asset: payment.Asset, Amount: uint64(earlier.Amount)})
	}
	refusal.WaysOn = Remedies{Reader: reader}.WaysOn(tx, payment)
	return refusal
}

// invoiceRefusal returns the refusal of a transaction of the call because of a paid invoice. See [Remedies] for hasBegun.
func (c *call) invoiceRefusal(ctx context.Context, tx *chain.Tx, paid client.PaidInvoice, hasBegun bool) *InvoicePaidError {
	refusal := c.engine.InvoicePaid(ctx, tx, paid, c.order.Audience)
	isOfFile := c.order.Tx.From.IsZero() && !c.isResume
	remedies := Remedies{Reader: c.order.Audience, HasBegun: hasBegun, IsProposed: isOfFile, byInvoice: c.order.MarkAgain != nil}
	refusal.WaysOn = remedies.WaysOn(tx, refusal.Payment)
	if c.order.NamePart != nil {
		refusal.Where = c.order.NamePart(paid.Part)
	}
	return refusal
}

// refusePaidInvoices fails if the chain would refuse a transaction with the field because of a paid invoice. It is for one
// that is signed long before it is sent.
func (c *call) refusePaidInvoices(ctx context.Context, sender *api.Account, tx *chain.Tx) error {
	if len(tx.Name) == 0 || sender.Protocol < chain.Version4 {
		return nil
	}
	paid, err := c.nodes.PaidInvoices(ctx, tx)
	if err != nil || len(paid) == 0 {
		return err
	}
	return fmt.Errorf("nothing was signed: %w", c.invoiceRefusal(ctx, tx, paid[0], false))
}
