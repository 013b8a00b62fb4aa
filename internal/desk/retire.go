package desk

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
)

// retire leaves only the record of each closed request but the latest, so that lists and rounds do not grow with the
// history. The latest keep their directories, in which other desks find them.
func (w *watcher) retire(closed []store.Record) (failures error) {
	d := w.desk
	closed = slices.DeleteFunc(slices.Clone(closed), func(record store.Record) bool { return !d.mayRetire(record) })

	for _, record := range closed[min(len(closed), d.limits.recent):] {
		saved, err := d.history.Load(record.ID)
		if err != nil || history.MarksOf(saved.Record) != history.MarksOf(record) {
			d.history.Forget(record.ID) // the next round writes the record again
		} else {
			failures = errors.Join(failures, d.config.Store.Retire(record.ID))
		}
		d.cache.forget(record.ID)
	}
	return failures
}

// mayRetire reports whether nothing needs the directory of a closed request.
func (d *Desk) mayRetire(record store.Record) bool {
	if !d.history.IsCurrent(record) || isUnchecked(record, d.lastSeen()) {
		return false
	}
	// A lost cancellation must outlast the request that it stops, and a dismissed request may still be paid.
	hadLoss := record.IsLost() || record.IsNameCancelled()
	return !hadLoss || d.now().Sub(leftAt(record)) >= maxValidity
}

// sweep does what is due each hour. It makes the desk read all again, so that it finds damage and what it has missed of
// other desks, and it removes the directories that a crash has left without a copy. It also deletes the unused values
// that a crash, a restore or an earlier release has left in a rejected request.
func (w *watcher) sweep() error {
	d := w.desk
	w.sweptAt = d.now()
	clear(w.warned)
	d.cache.reset()

	failures := d.scan()
	if len(w.unended) == 0 {
		w.unended = d.history.Unended()
	}

	ids, err := d.config.Store.IDs()
	for _, id := range ids {
		record, err := d.config.Store.Load(id)
		if err == nil && record.Rejected != nil {
			failures = errors.Join(failures, d.config.Store.DeleteUnused(id))
		}
		if errors.Is(err, store.ErrNotFound) && d.now().Sub(d.config.Store.ChangedAt(id)) >= maxValidity {
			failures = errors.Join(failures, d.config.Store.Delete(id))
		}
	}
	return errors.Join(failures, err)
}
