package query

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
)

// Invoices implements httpapi.Chain.
func (c *Chain) Invoices(_ context.Context, invoices []chain.Hash, owner chain.Tag) (*api.InvoiceBatch, error) {
	view, state, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()

	slots := make([]ledger.TicketOf, len(invoices))
	for i, invoice := range invoices {
		slots[i] = ledger.InvoiceSlot(invoice)
	}
	view.PreloadTickets(slots)

	out := &api.InvoiceBatch{Height: state.Height, Invoices: make([]api.Invoice, len(invoices))}
	for i, invoice := range invoices {
		record, err := ledger.ReadInvoice(state.State, invoice)
		if err != nil {
			return nil, err
		}
		out.Invoices[i].Invoice = invoice
		if record != nil {
			out.Invoices[i].PaidAt = record.Height
			out.Invoices[i].Owned = !owner.IsZero() && record.Owner == owner
		}
	}
	return out, nil
}

// checkInvoices refuses a transaction if one of its invoices has another owner. That never changes.
func checkInvoices(state ledger.Reader, tx *chain.Tx) error {
	_, err := ledger.CheckInvoices(state, tx, ledger.Claims(tx))
	return err
}
