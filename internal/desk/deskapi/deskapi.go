// Package deskapi is the HTTP interface of 'posnet desk': its paths and JSON, and the client of the command line.
// docs/desk-api.md describes the routes, and a test of package server compares it with the types here.
package deskapi

import (
	"fmt"

	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// The paths that begin the others.
const (
	RequestsPath = "/api/requests"
	RecordsPath  = "/api/records"
	pagesPath    = "/requests/"
)

// PagePath is the path of a request's page.
func PagePath(id chain.Hash) string { return pagesPath + id.String() }

// Rejected is the status of a request that was closed at the desk. The other statuses are those of package request.
const Rejected = "rejected"

// List is the open requests of a desk.
type List struct {
	GenesisHash chain.Hash `json:"genesisHash"`
	Requests    []Item     `json:"requests"`
	// Lost has all lost requests, the urgent ones first. Those that are open are in Requests too.
	Lost []Item `json:"lost,omitempty"`
	// Unchecked counts the closed requests that the desk has yet to check after a loss. Lost may lack some of them.
	Unchecked int `json:"unchecked,omitempty"`
}

// Records is a page of a desk's records.
type Records struct {
	GenesisHash chain.Hash `json:"genesisHash"`
	// Files are those of the records. A record that is replaced comes again.
	Files [][]byte `json:"files,omitempty"`
	// Cursor asks for the records after these. More means that there are some already.
	Cursor string `json:"cursor"`
	More   bool   `json:"more,omitempty"`
	// Damaged counts the records that the desk cannot read.
	Damaged int `json:"damaged,omitempty"`
}

// Item is the summary of a request.
type Item struct {
	ID           chain.Hash      `json:"id"`
	Name         string          `json:"name"`
	Link         string          `json:"link"` // a path from the desk, and a URL from a [Client]
	Sender       chain.Address   `json:"sender"`
	Rows         int             `json:"rows"`
	PaidRows     int             `json:"paidRows"`
	Status       string          `json:"status"`
	Missing      []chain.Missing `json:"missing"`
	ValidUntil   uint64          `json:"validUntil"`
	Cancellation bool            `json:"cancellation"`
	// Refusal is why the desk has not sent a complete request, or "". It may still be paid.
	Refusal string `json:"refusal,omitempty"`
	// RefusalCode is [CodeInvoicePaid] if that is the reason. It lasts, so the desk does not try again.
	RefusalCode string `json:"refusalCode,omitempty"`
	// Again has the rows, counted from 1, that are paid even if their invoice is.
	Again []int `json:"again,omitempty"`
	// Lost is set while the chain lacks what the request has done, and no person has decided about it.
	Lost *Loss `json:"lost,omitempty"`
	// SupersededBy is the request that has taken its name, or its unpaid rows. If the status is final nevertheless,
	// that request has made the same payments.
	SupersededBy chain.Hash `json:"supersededBy,omitzero"`
	// Warnings are those that only the desk can know. Only the answer to GET /api/requests/ID has them.
	Warnings []string `json:"warnings,omitempty"`
	// Notes are other facts for approvers, such as the control total. They come with the warnings.
	Notes []string `json:"notes,omitempty"`
	// Findings name the unpaid rows whose invoices are paid. They come with the warnings too.
	invoices.Findings
}

// Loss describes a lost request.
type Loss struct {
	// FirstHeight is the first lost height. It is 0 if the desk's nodes have published none.
	FirstHeight uint64 `json:"firstHeight"`
	// WasOpen means that the desk had not seen the request end, so it may never have been final.
	WasOpen bool `json:"wasOpen"`
	// Urgent is set for a cancellation, a freeze and a change of keys.
	Urgent bool `json:"urgent"`
	// Cancelled means that the request was cancelled, and that this was lost. The desk never sends it.
	Cancelled bool `json:"cancelled"`
}

// Where names the first lost height, for a message.
func (l Loss) Where() string {
	if l.FirstHeight == 0 {
		return "first lost height unknown"
	}
	return fmt.Sprintf("first lost height %d", l.FirstHeight)
}

// NameOf returns the name under which a desk lists a request.
func NameOf(r *request.Request) string {
	if r.IsCancellation() { // a nameless one may have only the ticket of a run's first deal
		return r.PaymentName()
	}
	return r.Name()
}

// ItemOf returns the summary of a request as the chain has it. A rejection and a refusal are for the desk to add.
func ItemOf(o *request.Opened) Item {
	r := o.Request()
	return Item{
		ID: r.ID(), Name: NameOf(r), Link: PagePath(r.ID()), Sender: r.Sender(), Rows: o.Rows, PaidRows: o.PaidRows,
		Status: o.Status, Missing: append([]chain.Missing{}, o.Missing...), ValidUntil: r.ValidUntil(),
		Cancellation: r.IsCancellation(), Again: r.AgainRows(),
	}
}

// CodeNameWaits is the code of a request that is refused because another one of its name is open.
const CodeNameWaits = "name_waits"

// CodeInvoicePaid is the code of a request or an approval that is refused because another name has paid one of its invoices.
const CodeInvoicePaid = string(chain.RefusedInvoicePaid)

// Error is an answer of the desk that is not a success.
type Error struct {
	Status  int    `json:"-"` // of HTTP
	Code    string `json:"code"`
	Message string `json:"message"`
	// InForm, if set, is what the desk's pages show in place of the message.
	InForm string `json:"-"`
	// Link is that of the other request, as with [CodeNameWaits]. It is a path from the desk, and a URL from a [Client].
	Link string `json:"link,omitempty"`
}

// Error is the message.
func (e *Error) Error() string { return e.Message }
