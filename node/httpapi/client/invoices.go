package client

import (
	"context"
	"net/http"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Invoices returns the state of 1 to 256 invoices, in their order: see [chain.InvoiceOf]. Unless name is zero, it also
// says which of them that name of the sender from owns.
func (c *Client) Invoices(ctx context.Context, invoices []chain.Hash, from chain.Address, name chain.Tag) (*api.InvoiceBatch, error) {
	body := api.InvoiceQuery{Invoices: invoices}
	if !name.IsZero() {
		body.From, body.Name = &from, name.String()
	}

	var q question[api.InvoiceBatch] // unlike other requests with a body, it submits nothing
	q.ask = func(ctx context.Context, node *Client) (*api.InvoiceBatch, error) {
		out := new(api.InvoiceBatch)
		if err := node.request(ctx, http.MethodPost, "/invoices/read", nil, body, out); err != nil {
			return nil, err
		}
		if !slices.EqualFunc(out.Invoices, invoices, func(shown api.Invoice, asked chain.Hash) bool { return shown.Invoice == asked }) {
			return nil, &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: "read of invoices without the state of each"}
		}
		return out, nil
	}
	return q.answer(ctx, c)
}

// InvoicePayment returns the transaction that first paid an invoice. It waits for no node that is down.
func (c *Client) InvoicePayment(ctx context.Context, invoice chain.Hash) (*api.InvoicePayment, error) {
	q := newQuestion[api.InvoicePayment](http.MethodGet, "/invoices/"+invoice.String()+"/payment", nil, nil)
	q.acceptsPruned = true
	return q.answer(ctx, c)
}
