package desk

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// Versions of a name share its tickets, so the chain says the same about all of them. This file tells them apart.

// hasResult reports whether a deal's ticket was used by something other than a cancellation of it.
func hasResult(deal request.Deal) bool { return deal.Height > 0 && deal.Status != request.Cancelled }

// attribute finds the deals of an entry that count for another request, and the request that has superseded it. An entry
// that was rejected or had expired keeps that status. It asks no node.
func (d *Desk) attribute(e *Entry) {
	o := e.Opened
	version := history.VersionOf(e.Record, o.Request())
	var next chain.Hash
	if isStored := len(e.Record.Copies) > 0; isStored {
		next = idOf(d.history.Next(version))
	}

	e.others = make([]chain.Hash, len(o.Deals))
	var last chain.Hash // the other request of the last deal with a result
	for i, deal := range o.Deals {
		if hasResult(deal) {
			e.others[i] = d.otherOwner(e, deal, next)
			last = e.others[i]
		}
	}

	isRejected := e.Record.Rejected != nil
	switch {
	case o.Status == request.Final:
		e.SupersededBy = last
	case o.Status == request.Replaced || o.Status == request.Unknown:
		e.SupersededBy = cmp.Or(last, next)
	case isRejected || !o.IsOpen():
		e.SupersededBy = next
	}

	switch {
	case e.SupersededBy.IsZero() && o.Status == request.Cancelled:
		e.SupersededBy = idOf(d.history.Rest(version))
	case e.SupersededBy.IsZero() || e.Lost != nil:
	case isRejected:
		e.Status, e.PaidRows = deskapi.Rejected, e.ownRows()
	case d.hadExpired(e):
		e.Status, e.PaidRows = request.Expired, e.ownRows()
	}
}

func idOf(s *history.Summary) chain.Hash {
	if s == nil {
		return chain.Hash{}
	}
	return s.ID
}

// otherOwner returns the request for which the transaction of a deal counts, unless that is the entry. A transaction
// that no request has counts for the entry's next version, if there is one.
func (d *Desk) otherOwner(e *Entry, deal request.Deal, next chain.Hash) chain.Hash {
	owner := d.history.Owner(deal.Transaction())
	switch {
	case owner == nil && !deal.UsedBy.IsZero():
		return next
	case owner == nil || owner.ID == e.ID || owner.Cancellation != e.Cancellation:
		return chain.Hash{}
	}
	return owner.ID
}

// hadExpired reports whether a superseded request expired before its tickets were used.
func (d *Desk) hadExpired(e *Entry) bool {
	s := d.history.Get(e.ID)
	endedOtherwise := s != nil && s.Recorded && s.Lost == nil && s.Status != request.Expired && !request.IsOpen(s.Status)
	return e.Opened.HasExpired() && !endedOtherwise
}

// ownRows counts the rows that are paid, and count for this request.
func (e *Entry) ownRows() (rows int) {
	for i, deal := range e.Opened.Deals {
		if deal.Status == request.Final && e.others[i].IsZero() {
			rows += deal.Rows
		}
	}
	return rows
}

// learnOwners reads the directory if a request that another desk has just stored may have used a ticket of an entry.
func (d *Desk) learnOwners(e *Entry) error {
	mayBeOthers := func(deal request.Deal) bool {
		if !hasResult(deal) {
			return false
		}
		owner := d.history.Owner(deal.Transaction())
		return owner == nil || owner.Marks.Rejected
	}
	if !slices.ContainsFunc(e.Opened.Deals, mayBeOthers) {
		return nil
	}
	_, _, err := d.cache.records()
	return err
}
