package desk

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// Listing is the requests of a desk.
type Listing struct {
	Lost  []*Entry // open or not; the urgent ones first, and then the oldest
	Open  []*Entry // without the lost ones; the oldest first
	Ended []*Entry // or rejected; the latest first
	// Unreadable has the requests that are left out, because their files are damaged or the nodes cannot describe them.
	Unreadable []chain.Hash
	// Unchecked counts the closed requests that are left out, and that the desk has yet to check after a loss.
	Unchecked int
}

// List returns the lost and the open requests, and up to so many of those that have ended last.
func (d *Desk) List(ctx context.Context, ended int) (*Listing, error) {
	if err := d.ping(ctx); err != nil { // without an answer, the desk would not know of a new loss
		return nil, d.Explain(ctx, err)
	}
	records, unreadable, err := d.cache.records()
	if err != nil {
		return nil, d.storeFailed(err)
	}
	list := &Listing{Unreadable: unreadable}

	listed := slices.DeleteFunc(slices.Clone(records), isClosed)
	losses, checks := d.lastSeen(), 0
	for i, record := range closedOf(records) {
		mayBeLost := record.Rejected == nil && isUnchecked(record, losses)
		switch {
		case i < ended:
			listed = append(listed, record)
		case mayBeLost && checks < d.limits.checks:
			listed = append(listed, record)
			checks++
		case mayBeLost:
			list.Unchecked++
		}
	}

	together, err := d.readTogether(ctx, listed)
	if err != nil {
		return nil, err
	}
	for _, record := range listed {
		e, err := d.openListed(ctx, together, record)
		switch {
		case err != nil:
			return nil, err
		case e == nil:
			list.Unreadable = append(list.Unreadable, record.ID)
		case e.Lost != nil:
			list.Lost = append(list.Lost, e)
		case e.IsOpen():
			list.Open = append(list.Open, e)
		case len(list.Ended) < ended:
			list.Ended = append(list.Ended, e)
		}
	}

	slices.SortStableFunc(list.Open, byAge)
	slices.SortStableFunc(list.Lost, func(a, b *Entry) int { return cmp.Or(rankOfLost(a)-rankOfLost(b), byAge(a, b)) })
	markCancelled(list.Lost)
	return list, nil
}

func byAge(a, b *Entry) int { return a.Record.Origin.Time.Compare(b.Record.Origin.Time) }

// rankOfLost puts first what protects an account, and then the payments that must be cancelled again.
func rankOfLost(e *Entry) int {
	switch {
	case e.Lost.Urgent:
		return 0
	case e.Lost.Cancelled:
		return 1
	}
	return 2
}

// markCancelled marks the lost requests whose cancellation is lost too, if their own records do not say so.
func markCancelled(lost []*Entry) {
	for _, cancellation := range lost {
		if !cancellation.Cancellation {
			continue
		}
		r := cancellation.Opened.Request()
		for _, e := range lost {
			if !e.Cancellation && r.SharesName(e.Opened.Request()) {
				e.Lost.Cancelled = true
			}
		}
	}
}

// readTogether reads the tickets of the requests that a page lists.
func (d *Desk) readTogether(ctx context.Context, records []store.Record) (*request.Together, error) {
	var all []*request.Request
	for _, record := range records {
		copies, _ := d.cache.copies(record) // the rounds log the damage
		all = append(all, copies...)
	}
	together, err := d.tracker.ReadTogether(ctx, all)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	return together, nil
}

// openListed returns nil for a request that is unreadable, so that it hides no other. It fails if no node answers.
func (d *Desk) openListed(ctx context.Context, opener request.Opener, record store.Record) (*Entry, error) {
	copies, _ := d.cache.copies(record) // the rounds log it
	if len(copies) == 0 {
		return nil, nil
	}
	e, err := d.openWith(ctx, opener, record, copies)
	if err == nil {
		return e, nil
	}

	if explained := d.Explain(ctx, err); ErrorOf(explained).Code == CodeUnavailable {
		return nil, explained
	}
	return nil, nil
}

// mayWait reports whether a request is not rejected, and either lost or not known to have ended.
func mayWait(record store.Record) bool {
	return record.Rejected == nil && (record.Ended == nil || record.IsLost())
}

func isClosed(record store.Record) bool { return !mayWait(record) }

// closedOf returns the records that do not wait, the latest first.
func closedOf(records []store.Record) []store.Record {
	closed := slices.DeleteFunc(slices.Clone(records), mayWait)
	slices.SortStableFunc(closed, func(a, b store.Record) int { return leftAt(b).Compare(leftAt(a)) })
	return closed
}

// leftAt is when a request that does not wait has left the list.
func leftAt(record store.Record) time.Time {
	if record.Rejected != nil {
		return record.Rejected.Time
	}
	return record.Ended.Time
}

// CancellationOf returns the open cancellation of a request's name, or nil.
func (d *Desk) CancellationOf(ctx context.Context, e *Entry) (*Entry, error) {
	own := e.Opened.Request()
	return d.findOpen(ctx, e.Lost != nil, func(other *request.Request) bool {
		return other.ID() != own.ID() && other.IsCancellation() && other.SharesName(own)
	})
}

// findOpen returns an open request that isWanted accepts, or nil. It asks the nodes only about those. Of the closed
// requests it includes the unchecked ones, or with withClosed all.
func (d *Desk) findOpen(ctx context.Context, withClosed bool, isWanted func(*request.Request) bool) (*Entry, error) {
	records, _, err := d.cache.records()
	if err != nil {
		return nil, d.storeFailed(err)
	}

	losses := d.lastSeen()
	for _, record := range records {
		if isClosed(record) && !withClosed && !isUnchecked(record, losses) {
			continue
		}
		copies, _ := d.cache.copies(record) // one that is unreadable is never sent
		if !slices.ContainsFunc(copies, isWanted) {
			continue
		}
		e, err := d.open(ctx, record, copies)
		if err != nil {
			return nil, d.Explain(ctx, err)
		}
		if e.IsOpen() {
			return e, nil
		}
	}
	return nil, nil
}
