// Package history has the records of the requests that have ended at a desk.
//
// A [Record] is kept by package store, and never deleted. It is replaced when the chain or a person changes the
// result, as after a loss. An [Index] has a [Summary] of each request in memory, so that a page reads only the files
// that it shows. It is made from the files at each start: desks share a directory without a lock, so they have no database.
package history

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// format is the version of a record's file.
const format = 1

// Record is what has become of a request.
type Record struct {
	Format int `json:"format"`
	store.Record
	// SavedAt tells the later of two versions in a backup. Releases up to 0.10.0 have written none.
	SavedAt time.Time `json:"savedAt,omitzero"`

	Name         string        `json:"name"`
	Sender       chain.Address `json:"sender"`
	Kind         chain.TxKind  `json:"kind"` // of the first transaction
	Cancellation bool          `json:"cancellation,omitempty"`

	// Status, Lost and SupersededBy are those of a [deskapi.Item]. A successor that was entered later is only in the index.
	Status       string        `json:"status"`
	Lost         *deskapi.Loss `json:"lost,omitempty"`
	SupersededBy chain.Hash    `json:"supersededBy,omitzero"`
	// Time is when the request got its status, as far as that is known.
	Time time.Time `json:"time"`

	Approvals []Approval `json:"approvals,omitempty"` // that the desk has stored
	Deals     []Deal     `json:"deals"`
	// Warnings are those that the request had when the desk stored an approval. Release 0.6.0 has written none.
	Warnings []review.Warning `json:"warnings,omitempty"`
	// Decimals has those of each asset in the payments.
	Decimals map[string]int `json:"decimals,omitempty"`
	// Names are those that the parties had in the address book. It is nil if the desk had no book.
	Names map[chain.Address]string `json:"names"`
}

// Approval is a key that has signed.
type Approval struct {
	chain.Signer
	Time time.Time `json:"time,omitzero"` // when the desk stored it; zero if that is unknown
}

// Deal is one transaction of a request, and what the chain has done with its ticket.
type Deal struct {
	ID       chain.Hash `json:"id"`
	Payments []Payment  `json:"payments,omitempty"`
	Status   string     `json:"status"` // of package request

	// Transaction has used the ticket, in the block at Height. It need not be the request's own.
	Transaction chain.Hash `json:"transaction,omitzero"`
	Height      uint64     `json:"height,omitempty"`
	request.Execution
	// Other is the request whose record counts that transaction, if it is not this one.
	Other chain.Hash `json:"other,omitzero"`
}

// IsPaid reports whether the deal is final, and counts for this request. A transaction counts for one request only.
func (d *Deal) IsPaid() bool { return d.Status == request.Final && d.Other.IsZero() }

// TimeOf returns the time by which the rows of a deal belong to a period: when they were paid, or else that of the record.
func (r *Record) TimeOf(deal *Deal) time.Time {
	if deal.IsPaid() && !deal.Time.IsZero() {
		return deal.Time
	}
	return r.Time
}

// Payment is a row.
type Payment struct {
	From   chain.Address `json:"from,omitzero"` // zero for the sender
	To     chain.Address `json:"to"`
	Asset  string        `json:"asset"`  // its ID
	Amount api.Units     `json:"amount"` // in base units
	Memo   string        `json:"memo,omitempty"`
}

// Unit returns the asset of a payment with its decimals.
func (r *Record) Unit(p Payment) assets.Unit {
	return assets.Unit{Asset: p.Asset, Decimals: r.Decimals[p.Asset]}
}

// Approvers returns the keys that the chain has for the paid deals, with the times at which the desk got their approvals.
func (r *Record) Approvers() (approvers []Approval) {
	for _, deal := range r.Deals {
		if !deal.IsPaid() {
			continue
		}
		for _, signer := range deal.Approvers {
			if approval := (Approval{signer, r.ApprovedAt(signer)}); !slices.Contains(approvers, approval) {
				approvers = append(approvers, approval)
			}
		}
	}
	return approvers
}

// ApprovedAt is when the desk stored the approval of a key, or zero.
func (r *Record) ApprovedAt(signer chain.Signer) time.Time {
	for _, a := range r.Approvals {
		if a.Signer == signer {
			return a.Time
		}
	}
	return time.Time{}
}
