package desk

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/chain"
)

const (
	// roundInterval is the time between two looks at each request that waits. The last approval does not wait for it.
	roundInterval = 10 * time.Second
	// sweepInterval is the time between two looks at the other requests.
	sweepInterval = time.Hour
)

// Round is what a look at all waiting requests has found.
type Round struct {
	Open    map[string]int // requests, by status
	Refused int            // requests whose last attempt has failed
	Damaged int            // requests of which a file cannot be read, or that the nodes cannot describe
	// Err says why the round is incomplete: the nodes or the directory have failed.
	Err error
}

// Run sends complete requests, notes when a request ends, and deletes it 30 days later. It calls report after each round.
// It returns nil when the context ends, or an error when the directory is not safe any more.
func (d *Desk) Run(ctx context.Context, report func(Round)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer d.sender.running.Wait()
	defer cancel()

	w := newWatcher(d)
	next := time.NewTimer(0)
	defer next.Stop()
	for d.config.Store.Err() == nil {
		select {
		case <-ctx.Done():
			return nil
		case id := <-d.changed:
			w.lookAt(ctx, id)
		case <-next.C:
			if round := w.round(ctx); ctx.Err() == nil {
				report(round)
			}
			next.Reset(roundInterval)
		}
	}
	return d.config.Store.Err()
}

// wake makes [Desk.Run] look at a request soon.
func (d *Desk) wake(id chain.Hash) {
	select {
	case d.changed <- id:
	default: // the next round finds it
	}
}

// watcher is the state of [Desk.Run].
type watcher struct {
	desk    *Desk
	sweptAt time.Time
	warned  map[chain.Hash]bool // requests whose damage was logged since then
}

func newWatcher(d *Desk) *watcher { return &watcher{desk: d, warned: map[chain.Hash]bool{}} }

// round advances each request that may wait. After a sweep, it includes the rejected ones, which only the chain ends.
func (w *watcher) round(ctx context.Context) Round {
	d := w.desk
	round := Round{Open: map[string]int{}}
	if round.Err = d.ping(ctx); round.Err != nil {
		return round
	}

	sweeps := d.now().Sub(w.sweptAt) >= sweepInterval
	if sweeps {
		round.Err = w.sweep()
	}
	records, unreadable, err := d.cache.records()
	round.Err = errors.Join(round.Err, err)
	round.Damaged = len(unreadable)

	for _, record := range records {
		isDue := mayWait(record) || sweeps && record.Ended == nil
		if !isDue {
			continue
		}
		if err := w.advance(ctx, record.ID, &round); err != nil {
			round.Err = err
			break
		}
	}
	return round
}

// lookAt advances one request. The next round reports a failure.
func (w *watcher) lookAt(ctx context.Context, id chain.Hash) {
	_ = w.advance(ctx, id, &Round{Open: map[string]int{}})
}

// advance sends a request if it is complete, keeps its mark of the end true, and counts it. It fails if no node answers.
func (w *watcher) advance(ctx context.Context, id chain.Hash, round *Round) error {
	d := w.desk
	e, damage := w.read(ctx, id)
	if damage != nil {
		if err := d.ping(ctx); err != nil {
			return err
		}
		w.warnOnce(id, damage)
		round.Damaged++
	}
	if e == nil {
		return nil
	}

	if e.IsOpen() {
		round.Open[e.Status]++
	}
	if e.Refusal != "" {
		round.Refused++
	}

	isCancelling, err := w.isCancelling(ctx, e)
	if err != nil {
		round.Err = errors.Join(round.Err, err)
		return d.ping(ctx)
	}
	round.Err = errors.Join(round.Err, w.markEnd(e))

	if e.Opened.IsSendable() && e.Record.Rejected == nil && !isCancelling {
		d.sender.start(ctx, id, e.Opened)
	} else {
		d.sender.clearRefusal(id)
	}
	return nil
}

// isCancelling reports whether a request has a complete cancellation, against which the desk must not send it. If the
// chain has lost that, it is reopened first: after a crash, the request must not be open without it.
func (w *watcher) isCancelling(ctx context.Context, e *Entry) (bool, error) {
	mayBeSent := e.Opened.IsSendable() || e.Opened.IsOpen() && e.Record.Ended != nil
	if !mayBeSent || e.Cancellation {
		return false, nil
	}

	cancellation, err := w.desk.CancellationOf(ctx, e)
	if err != nil || cancellation == nil {
		return false, err
	}
	return cancellation.Opened.IsSendable(), w.markEnd(cancellation)
}

// read returns as much of a request as can be read, or nil, and what is wrong.
func (w *watcher) read(ctx context.Context, id chain.Hash) (*Entry, error) {
	record, err := w.desk.cache.record(id)
	if errors.Is(err, store.ErrNotFound) { // another desk has deleted it
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	copies, damage := w.desk.cache.copies(record)
	if len(copies) == 0 {
		return nil, damage
	}
	e, err := w.desk.open(ctx, record, copies)
	return e, errors.Join(damage, err)
}

func (w *watcher) warnOnce(id chain.Hash, damage error) {
	if !w.warned[id] {
		w.desk.config.Log.Warn("a request cannot be read in full", "id", id, "error", damage)
	}
	w.warned[id] = true
}

// markEnd makes the mark of an entry agree with the chain.
func (w *watcher) markEnd(e *Entry) error {
	d := w.desk
	switch isMarked := e.Record.Ended != nil; {
	case !e.Opened.IsOpen() && !isMarked:
		d.config.Log.Info("request ended", "id", e.ID, "name", e.Name, "request_status", e.Status, "paid_rows", e.PaidRows)
		return d.config.Store.End(e.ID, store.Mark{Time: d.now().UTC()})
	case e.Opened.IsOpen() && isMarked:
		d.config.Log.Warn("a request that had ended is open again", "id", e.ID, "name", e.Name, "request_status", e.Status)
		defer d.cache.reset()
		return d.config.Store.Reopen(e.ID)
	}
	return nil
}

// sweep deletes the requests that have ended long ago.
func (w *watcher) sweep() error {
	d := w.desk
	w.sweptAt = d.now()
	clear(w.warned)
	d.cache.reset()

	ids, failures := d.config.Store.IDs()
	for _, id := range ids {
		if d.now().Sub(w.endOf(id)) >= keepEnded {
			d.config.Log.Info("request deleted", "id", id)
			failures = errors.Join(failures, d.config.Store.Delete(id))
		}
	}
	return failures
}

// endOf is the latest time at which a request has ended, or will end.
func (w *watcher) endOf(id chain.Hash) time.Time {
	record, err := w.desk.config.Store.Load(id)
	switch {
	case errors.Is(err, store.ErrNotFound): // it is being created, or a crash has left it
		return w.desk.config.Store.ChangedAt(id)
	case err != nil:
		return w.desk.now()
	case record.Ended == nil: // it waits, or is damaged
		return record.Origin.Time.Add(maxValidity)
	}
	return record.Ended.Time
}
