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
