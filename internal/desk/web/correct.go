package web

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// correctionForm returns the form in which a clerk can correct a request, or "". It must be rejected, and its name unused.
func correctionForm(e *desk.Entry) string {
	isUnused := e.Opened.IsOpen() || e.Opened.Status == request.Expired
	switch {
	case e.Status != deskapi.Rejected || !isUnused || e.Name == "" || e.Rows == 0 || isExchange(&e.Opened.Request().Files()[0].Tx):
		return ""
	case e.Rows == 1:
		return "pay"
	}
	return "upload"
}

// correctionOf returns the fields of a form for the rejected request that the URL names, or nil. A link can fill in nothing else.
func (s *site) correctionOf(r *http.Request, name string) (url.Values, error) {
	var id chain.Hash
	if id.UnmarshalText([]byte(r.Form.Get("correct"))) != nil {
		return nil, nil //nolint:nilerr // the URL names none
	}
	e, err := s.desk.Get(r.Context(), id)
	if err != nil || correctionForm(e) != name {
		return nil, err
	}

	form := url.Values{"correct": {id.String()}, "account": {e.Sender.String()}, "name": {e.Opened.Request().PaymentName()}}
	rows := slices.Concat(e.Opened.Request().Payments()...)
	part := rows[0]
	if slices.ContainsFunc(rows, func(row chain.Part) bool { return row.Asset != part.Asset }) { // the file names them
		return form, nil
	}

	asset, err := amounts.NewCatalog(s.desk.Nodes()).Numbered(r.Context(), part.Asset)
	if err != nil {
		return nil, s.desk.Explain(r.Context(), err)
	}
	form.Set("asset", asset.Name)
	if name == "upload" { // the rows are corrected in their file
		return form, nil
	}

	amount := chain.FormatAmountFixed(part.Amount, asset.Decimals)
	if asset.Decimals == 3 { // 1.234 would be refused as ambiguous
		amount += "0"
	}

	book, _ := bookOf(r.Context())
	form.Set("to", part.To.String())
	if names := book.NamesOf(part.To); len(names) == 1 { // the request does not say which of several was typed
		form.Set("to", names[0])
	}
	form.Set("amount", amount)
	form.Set("memo", string(part.Memo))
	if len(e.Again) > 0 {
		form.Set("pay-again", "on")
	}
	return form, nil
}
