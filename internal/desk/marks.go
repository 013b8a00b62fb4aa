package desk

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// Mark is what the list says about the warnings of an open request.
type Mark int

// The marks.
const (
	NoWarnings Mark = iota
	HasWarnings
	// NotChecked is the mark of a long run that has had no warning. Only its page shows whether it has one now.
	NotChecked
)

// isLong reports whether a request has too many rows to check for each view of the list. It keeps the warnings of its last check.
func (e *Entry) isLong() bool { return e.Rows > chain.MaxParts }

// checkedRuns has the last check of each long run. Only the list reads it.
type checkedRuns struct {
	mu   sync.Mutex
	byID map[chain.Hash]checkedRun
}

type checkedRun struct {
	isWarned bool
	rows     map[history.RowKey]bool // that were unpaid
}

// noteCheck keeps the result of a long run's check, and forgets the runs that have ended.
func (d *Desk) noteCheck(ctx context.Context, e *Entry, isWarned bool) error {
	if !e.isLong() {
		return nil
	}
	rows, err := d.rowsToPay(ctx, amounts.NewCatalog(d.Nodes()), e)
	if err != nil {
		return err
	}
	checked := checkedRun{isWarned: isWarned, rows: make(map[history.RowKey]bool, len(rows))}
	for _, row := range rows {
		checked.rows[row.Key()] = true
	}

	d.checked.mu.Lock()
	defer d.checked.mu.Unlock()
	maps.DeleteFunc(d.checked.byID, func(id chain.Hash, _ checkedRun) bool {
		s := d.history.Get(id)
		return s == nil || s.Recorded
	})
	for id, other := range d.checked.byID {
		isShared := func(row history.Row) bool { return other.rows[row.Key()] }
		if id != e.ID && isWarned && slices.ContainsFunc(rows, isShared) {
			d.checked.byID[id] = checkedRun{isWarned: true, rows: other.rows}
		}
	}
	d.checked.byID[e.ID] = checked
	return nil
}

// Marks says which of all open requests have a warning about their payments. It reads each request once, and their payees
// together, whereas [Desk.Warnings] compares one with all others.
func (d *Desk) Marks(ctx context.Context, catalog *amounts.Catalog, book *addressbook.Book, open []*Entry) (map[chain.Hash]Mark, error) {
	marks, long := d.marksOfLongRuns(open)
	short := slices.DeleteFunc(slices.Clone(open), (*Entry).isLong)

	requestedBy := map[history.RowKey]*Entry{}
	for _, e := range short {
		rows, err := d.rowsToPay(ctx, catalog, e)
		if err != nil {
			return nil, err
		}
		cautions := d.recordedCautions(e, rows, rows, book)
		if len(e.Again)+len(e.FileWarnings())+len(cautions) > 0 {
			marks[e.ID] = HasWarnings
		}

		for _, row := range rows {
			key := row.Key()
			if other := requestedBy[key]; other != nil {
				marks[e.ID], marks[other.ID] = HasWarnings, HasWarnings
			}
			requestedBy[key] = e
			for id, run := range long {
				if run.rows[key] {
					marks[e.ID], marks[id] = HasWarnings, HasWarnings
				}
			}
		}
	}

	// The rest takes requests to the nodes.
	unmarked := slices.DeleteFunc(short, func(e *Entry) bool { return marks[e.ID] == HasWarnings || e.Status != request.Incomplete })
	var rows []review.Row
	var opened []*request.Opened
	for _, e := range unmarked {
		rows, opened = append(rows, e.Opened.UnpaidRows()...), append(opened, e.Opened)
	}
	hasPaidInvoice, unread := request.WithPaidInvoices(ctx, d.Nodes().TryingOnce(), opened)
	reviewer := review.NewListReviewer(ctx, d.Nodes(), catalog, rows)
	for _, e := range unmarked {
		described, err := e.Opened.DescribeWith(ctx, book, reviewer)
		mayBePaid := hasPaidInvoice[e.ID] || (unread != nil && e.Rows > 0)
		if mayBePaid || err != nil || len(describedWarnings(e, described, book)) > 0 { // its page shows the error
			marks[e.ID] = HasWarnings
		}
	}
	return marks, nil
}

// marksOfLongRuns also returns the checks that they have had.
func (d *Desk) marksOfLongRuns(open []*Entry) (marks map[chain.Hash]Mark, checks map[chain.Hash]checkedRun) {
	marks, checks = map[chain.Hash]Mark{}, map[chain.Hash]checkedRun{}
	d.checked.mu.Lock()
	defer d.checked.mu.Unlock()
	for _, e := range open {
		if !e.isLong() {
			continue
		}
		checks[e.ID], marks[e.ID] = d.checked.byID[e.ID], NotChecked
		if checks[e.ID].isWarned || len(e.Again)+len(e.FileWarnings()) > 0 {
			marks[e.ID] = HasWarnings
		}
	}
	return marks, checks
}
