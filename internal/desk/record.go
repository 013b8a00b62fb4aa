package desk

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/request"
)

// sourceOf returns what package history needs of an entry.
func (d *Desk) sourceOf(e *Entry) *history.Source {
	book, _ := d.Book()
	return &history.Source{Item: e.Item, Opened: e.Opened, Stored: e.Record, Others: e.others, Book: book}
}

// RecordOf returns the record of a request as it would be written now.
func (d *Desk) RecordOf(ctx context.Context, e *Entry) (*history.Record, error) {
	record, err := d.history.Draft(ctx, amounts.NewCatalog(d.Nodes()), d.sourceOf(e))
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	return record, nil
}

// needsRecord reports whether the record of an entry is missing or outdated.
func (d *Desk) needsRecord(e *Entry) bool {
	s := d.history.Get(e.ID)
	if s == nil || !s.Recorded {
		return !e.IsOpen() || e.Record.Rejected != nil || e.Lost != nil
	}

	sameResult := s.Status == e.Status && s.PaidRows == e.ownRows() && s.SupersededBy == e.SupersededBy
	return !sameResult || s.Marks != history.MarksOf(e.Record) || (s.Lost == nil) != (e.Lost == nil)
}

// updateRecord makes the record of an entry agree with its marks and the chain. It follows the marks, so after a crash
// the two differ, and a round repeats it.
func (d *Desk) updateRecord(ctx context.Context, e *Entry) error {
	if !d.needsRecord(e) {
		return nil
	}
	record, err := d.RecordOf(ctx, e)
	if err != nil {
		return err
	}
	defer d.cache.forget(e.ID)
	return d.history.Save(record, e.Opened.Request().Marshal())
}

// recall completes the state of an entry from its record, if the nodes have pruned a block that it depends on.
func (d *Desk) recall(e *Entry) {
	if e.Opened.Count(request.Unknown) == 0 {
		return
	}
	record, err := d.history.Load(e.Record.ID)
	if err != nil || len(record.Deals) != len(e.Opened.Deals) {
		return // the result stays unknown
	}
	for i, deal := range record.Deals {
		e.Opened.Recall(i, deal.Transaction, deal.Status)
	}
}

// History returns up to limit matching records, the latest first, after it has skipped some.
func (d *Desk) History(ctx context.Context, q history.Query, skip, limit int) ([]history.Found, error) {
	if err := d.ping(ctx); err != nil { // without an answer, the desk would not know of a new loss
		return nil, d.Explain(ctx, err)
	}
	if _, _, err := d.cache.records(); err != nil { // finds what other desks have written
		return nil, d.storeFailed(err)
	}
	if _, err := d.history.Damaged(); err != nil {
		return nil, d.storeFailed(err)
	}
	return d.history.Search(q, skip, limit), nil
}

// Records returns a page of the records for a backup, see [history.Index.Export]. It needs no node.
func (d *Desk) Records(cursor string) (deskapi.Records, error) {
	page, err := d.history.Export(cursor)
	if err != nil {
		return page, d.storeFailed(err)
	}
	page.GenesisHash = d.Genesis()
	return page, nil
}

// Gaps is what the statement may have, and the records lack.
type Gaps struct {
	// Unrecorded has the requests that have paid more rows in the period than their records say, such as a run that is held up.
	Unrecorded []Unrecorded
	// Unknown counts the requests without a present record that are unreadable, or too many to check at once.
	Unknown int
	// Damaged counts the records that cannot be read.
	Damaged int
}

// Unrecorded is a request with the number of its rows that the records lack.
type Unrecorded struct {
	*Entry
	Lacking int
}

// IsEmpty reports whether the records have all payments of the desk.
func (g *Gaps) IsEmpty() bool { return len(g.Unrecorded) == 0 && g.Unknown == 0 && g.Damaged == 0 }

// HistoryGaps returns what a following call of [Desk.History] lacks at most, in the period of a query.
func (d *Desk) HistoryGaps(ctx context.Context, q history.Query) (*Gaps, error) {
	records, unreadable, err := d.cache.records()
	if err != nil {
		return nil, d.storeFailed(err)
	}
	gaps := &Gaps{Unknown: len(unreadable)}
	gaps.Damaged, _ = d.history.Damaged() // History reports the error

	closed := slices.DeleteFunc(closedOf(records), d.history.IsCurrent)
	checked := min(len(closed), d.limits.checks)
	gaps.Unknown += len(closed) - checked
	records = append(slices.DeleteFunc(records, isClosed), closed[:checked]...)
	together, err := d.readTogether(ctx, records)
	if err != nil {
		return nil, err
	}
	for _, record := range records {
		e, err := d.openListed(ctx, together, record)
		switch {
		case err != nil:
			return nil, err
		case e == nil:
			gaps.Unknown++
		case e.ownRows() > d.recordedRows(e):
			lacking, err := d.unrecordedRows(ctx, e, q)
			if err != nil {
				return nil, err
			}
			if lacking > 0 {
				gaps.Unrecorded = append(gaps.Unrecorded, Unrecorded{e, lacking})
			}
		}
	}
	return gaps, nil
}

// unrecordedRows counts the rows that a request has paid in a period, and that its record lacks.
func (d *Desk) unrecordedRows(ctx context.Context, e *Entry, q history.Query) (lacking int, _ error) {
	if q.Since.IsZero() && q.Until.IsZero() { // the times of the deals would take requests to the nodes
		return e.ownRows() - d.recordedRows(e), nil
	}
	draft, err := d.RecordOf(ctx, e)
	if err != nil {
		return 0, err
	}

	// The deals of a run become final in any order, so a count does not tell which of them the record has.
	recorded := d.history.Get(e.ID)
	for _, deal := range draft.Deals {
		isRecorded := recorded != nil && recorded.HasPaid(deal.Transaction)
		if deal.IsPaid() && !isRecorded && (deal.Time.IsZero() || q.Overlaps(deal.Time, deal.Time)) {
			lacking += len(deal.Payments)
		}
	}
	return lacking, nil
}

func (d *Desk) recordedRows(e *Entry) int {
	if s := d.history.Get(e.ID); s != nil {
		return s.PaidRows
	}
	return 0
}

// Index returns that of the desk's requests, which callers only read.
func (d *Desk) Index() *history.Index { return d.history }

// scan adds the records that the index lacks.
func (d *Desk) scan() error {
	return d.history.Scan(func(damage error) { d.config.Log.Warn("failed to read a record", "error", damage) })
}
