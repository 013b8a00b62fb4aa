package desk

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// Listing is the requests of a desk.
type Listing struct {
	Open  []*Entry // the oldest first
	Ended []*Entry // or rejected; the latest first
	// Unreadable has the requests that are left out, because their files are damaged or the nodes cannot describe them.
	Unreadable []chain.Hash
}

// List returns the open requests, and up to so many of those that have ended last.
func (d *Desk) List(ctx context.Context, ended int) (*Listing, error) {
	records, unreadable, err := d.cache.records()
	if err != nil {
		return nil, d.storeFailed(err)
	}
	list := &Listing{Unreadable: unreadable}

	for _, record := range withLatestEnded(records, ended) {
		e, err := d.openListed(ctx, record)
		switch {
		case err != nil:
			return nil, err
		case e == nil:
			list.Unreadable = append(list.Unreadable, record.ID)
		case e.IsOpen():
			list.Open = append(list.Open, e)
		case len(list.Ended) < ended:
			list.Ended = append(list.Ended, e)
		}
	}

	slices.SortStableFunc(list.Open, func(a, b *Entry) int { return a.Record.Origin.Time.Compare(b.Record.Origin.Time) })
	return list, nil
}

// openListed returns nil for a request that is unreadable, so that it hides no other. It fails if no node answers.
func (d *Desk) openListed(ctx context.Context, record store.Record) (*Entry, error) {
	copies, _ := d.cache.copies(record) // the rounds log it
	if len(copies) == 0 {
		return nil, nil
	}
	e, err := d.open(ctx, record, copies)
	if err == nil {
		return e, nil
	}

	if explained := d.Explain(ctx, err); ErrorOf(explained).Code == CodeUnavailable {
		return nil, explained
	}
	return nil, nil
}

// mayWait reports whether a request is neither rejected nor known to have ended.
func mayWait(record store.Record) bool { return record.Rejected == nil && record.Ended == nil }

// withLatestEnded returns the records that may wait, and then the latest of the others.
func withLatestEnded(records []store.Record, ended int) []store.Record {
	var waiting, others []store.Record
	for _, record := range records {
		if mayWait(record) {
			waiting = append(waiting, record)
		} else {
			others = append(others, record)
		}
	}

	slices.SortStableFunc(others, func(a, b store.Record) int { return leftAt(b).Compare(leftAt(a)) })
	return append(waiting, others[:min(ended, len(others))]...)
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
	ended := 0
	if e.Record.Ended != nil { // a restored chain may have lost the cancellation that has ended it
		ended = math.MaxInt
	}

	own := e.Opened.Request()
	return d.findOpen(ctx, ended, func(other *request.Request) bool {
		return other.ID() != own.ID() && other.IsCancellation() && other.SharesName(own)
	})
}

// findOpen returns an open request that isWanted accepts, or nil. It asks the nodes only about those. It includes up to
// so many of the requests that are marked as ended.
func (d *Desk) findOpen(ctx context.Context, ended int, isWanted func(*request.Request) bool) (*Entry, error) {
	records, _, err := d.cache.records()
	if err != nil {
		return nil, d.storeFailed(err)
	}

	for _, record := range withLatestEnded(records, ended) {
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
