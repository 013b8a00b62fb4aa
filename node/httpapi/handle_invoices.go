package httpapi

import (
	"fmt"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxInvoices is the most invoices of one request. It is part of the specification.
const maxInvoices = 256

var invoiceLimit = listLimit{most: maxInvoices, refusal: func() error {
	return fail(api.CodeBadRequest, fmt.Sprintf("invoices: list from 1 to %d invoices", maxInvoices))
}}

// ReadInvoices serves which of some invoices are paid, and whether a name owns them.
func (s *Server) ReadInvoices(c echo.Context) error {
	body, err := s.readSingleBody(c)
	if err != nil {
		return err
	}
	var q api.InvoiceQuery
	if err := decodeJSON(body, &q, invoiceLimit); err != nil {
		return err
	}
	if len(q.Invoices) == 0 {
		return invoiceLimit.refusal()
	}
	owner, err := ownerIn(&q)
	if err != nil {
		return err
	}
	if err := s.checkRate(c, (len(q.Invoices)-1)/perToken); err != nil {
		return err
	}

	out, err := s.backend.Chain().Invoices(c.Request().Context(), q.Invoices, owner)
	return respond(c, out, err)
}

// ownerIn returns the owner that a request asks about, or zero.
func ownerIn(q *api.InvoiceQuery) (chain.Tag, error) {
	if q.From == nil && q.Name == "" {
		return chain.Tag{}, nil
	}
	if q.From == nil || q.Name == "" {
		return chain.Tag{}, fail(api.CodeBadRequest, "send both `from` and `name`, or neither")
	}
	name, err := chain.ParseTag(q.Name)
	if err != nil {
		return chain.Tag{}, fail(api.CodeBadRequest, "`name` is the tag of the name, which has 32 hexadecimal digits")
	}
	return chain.InvoiceOwner(*q.From, name), nil
}

// GetInvoicePayment serves the transaction that first paid an invoice.
func (s *Server) GetInvoicePayment(c echo.Context) error {
	var invoice chain.Hash
	if err := invoice.UnmarshalText([]byte(pathParam(c, "invoice"))); err != nil {
		return fail(api.CodeBadParameter, "invoice: its hash is 64 hexadecimal digits")
	}

	ctx := c.Request().Context()
	read, err := s.backend.Chain().Invoices(ctx, []chain.Hash{invoice}, chain.Tag{})
	if err != nil {
		return err
	}
	height := read.Invoices[0].PaidAt
	if height == 0 || invoice.IsZero() { // that record marks the switch to version 4
		return fail(api.CodeNotFound, "the invoice has no record: it is unpaid, or was paid before protocol version 4")
	}

	block, err := s.backend.Chain().BlockAt(ctx, height)
	if err != nil {
		return err
	}
	out, err := paymentIn(block.Block, invoice)
	return respond(c, out, err)
}

// paymentIn finds the first transaction of a block that pays an invoice.
func paymentIn(block *chain.Block, invoice chain.Hash) (*api.InvoicePayment, error) {
	for _, raw := range block.Txs {
		signed, err := chain.DecodeTx(raw)
		if err != nil {
			return nil, err
		}

		var sum uint64
		name, _ := signed.Tx.ReadName()
		for _, payment := range signed.Tx.Payments() {
			if paid, ok := payment.Invoice(&name); ok && paid == invoice {
				sum += payment.Amount
			}
		}
		if sum > 0 {
			header := &block.Header
			return &api.InvoicePayment{
				Id: signed.Tx.ID(), Height: header.Height, Time: api.TimeOfMillis(header.Time), Amount: api.Units(sum),
			}, nil
		}
	}
	return nil, fmt.Errorf("block %d does not pay the invoice whose record names it", block.Header.Height)
}
