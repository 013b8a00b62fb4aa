package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	invoicesPerRead = 256
	readsAtOnce     = 8

	// paymentLookup bounds the search for an earlier payment, which only improves a message.
	paymentLookup = 3 * time.Second
)

// PaidInvoice is a payment whose invoice another name, or a nameless transaction, has paid.
type PaidInvoice struct {
	Tx      int // the index of its transaction among those that were checked
	Part    int // its index among the payments of that transaction
	Invoice chain.Hash
	PaidAt  uint64              // the height of the earlier payment
	Earlier *api.InvoicePayment // nil until [Client.FindEarlier] has found it
}

// When completes the words "was already paid".
func (p *PaidInvoice) When() string {
	if p.Earlier == nil {
		return fmt.Sprint("in block ", p.PaidAt)
	}
	return fmt.Sprintf("on %s, by transaction %s in block %d", p.Earlier.Time.UTC().Format(time.DateOnly), p.Earlier.Id, p.PaidAt)
}

// PaidInvoices returns, in order, the payments of some transactions whose invoices are paid, and do not belong to their name.
// The transactions have one sender and one name, on a chain of protocol version 4. Payments that again lists are left out.
//
// The chain refuses each such payment of a transaction with a name. A nameless one is refused only if a name owns the invoice.
func (c *Client) PaidInvoices(ctx context.Context, txs ...*chain.Tx) ([]PaidInvoice, error) {
	var claims []PaidInvoice
	var name chain.Name
	for i, tx := range txs {
		name, _ = tx.ReadName()
		for part, payment := range tx.Payments() {
			if invoice, ok := payment.Invoice(&name); ok && !name.PaysAgain(part) {
				claims = append(claims, PaidInvoice{Tx: i, Part: part, Invoice: invoice})
			}
		}
	}

	reads, ctx := errgroup.WithContext(ctx)
	reads.SetLimit(readsAtOnce)
	for some := range slices.Chunk(claims, invoicesPerRead) {
		reads.Go(func() error { return c.markPaid(ctx, some, txs[0].From, name.Tag) })
	}
	if err := reads.Wait(); err != nil {
		return nil, fmt.Errorf("read which invoices are paid: %w", err)
	}
	return slices.DeleteFunc(claims, func(p PaidInvoice) bool { return p.PaidAt == 0 }), nil
}

// markPaid sets PaidAt in those of some claims whose invoices are paid, and are not owned by a sender's name.
func (c *Client) markPaid(ctx context.Context, claims []PaidInvoice, from chain.Address, name chain.Tag) error {
	invoices := make([]chain.Hash, len(claims))
	for i := range claims {
		invoices[i] = claims[i].Invoice
	}
	read, err := c.Invoices(ctx, invoices, from, name)
	if err != nil {
		return err
	}

	for i, shown := range read.Invoices {
		if !shown.Owned {
			claims[i].PaidAt = shown.PaidAt
		}
	}
	return nil
}

// RefusedInvoice returns the payment of tx for whose invoice a node has refused it with err, or nil after any other error.
func RefusedInvoice(tx *chain.Tx, err error) *PaidInvoice {
	height, isPaid := PaidAt(err)
	if !isPaid {
		return nil
	}

	paid := &PaidInvoice{PaidAt: height}
	paid.Part, _ = RefusedPart(err)
	name, _ := tx.ReadName()
	if payments := tx.Payments(); paid.Part >= 0 && paid.Part < len(payments) {
		paid.Invoice, _ = payments[paid.Part].Invoice(&name)
	}
	return paid
}

// FindEarlier sets Earlier if a node has the block of the earlier payment.
func (c *Client) FindEarlier(ctx context.Context, paid *PaidInvoice) {
	ctx, cancel := context.WithTimeout(ctx, paymentLookup)
	defer cancel()

	if found, err := c.InvoicePayment(ctx, paid.Invoice); err == nil && found.Height == paid.PaidAt {
		paid.Earlier = found
	}
}
