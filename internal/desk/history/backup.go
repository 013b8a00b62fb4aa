package history

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
)

// pageBytes ends a page of [Index.Export]. The record that reaches it is still a part of that page.
const pageBytes = 1 << 20

// Export returns the records that were written since the cursor of an earlier page. With any other cursor, as after a
// restart of the desk, it begins with the first.
func (x *Index) Export(cursor string) (deskapi.Records, error) {
	damaged, err := x.Damaged()
	if err != nil {
		return deskapi.Records{}, err
	}

	page, size := deskapi.Records{Damaged: damaged}, 0
	next, ids := x.changesSince(cursor)
	listed := map[chain.Hash]bool{}
	for _, id := range ids {
		if size >= pageBytes {
			page.More = true
			break
		}
		if listed[id] { // it was written again before this call, as after a loss
			next++
			continue
		}
		listed[id] = true

		file, err := x.export(id)
		if err != nil && !errors.Is(err, store.ErrDamaged) && !errors.Is(err, store.ErrNotFound) {
			return deskapi.Records{}, err
		}

		next++
		if err != nil {
			x.Forget(id) // the next scan counts it, unless the desk writes it again
			continue
		}
		page.Files = append(page.Files, file)
		size += len(file)
	}
	page.Cursor = fmt.Sprintf("%s.%d", x.run, next)
	return page, nil
}

// changesSince returns the position of a cursor, and the records from there on.
func (x *Index) changesSince(cursor string) (int, []chain.Hash) {
	x.mu.RLock()
	defer x.mu.RUnlock()

	digits, isOurs := strings.CutPrefix(cursor, x.run+".")
	position, err := strconv.Atoi(digits)
	if !isOurs || err != nil || position < 0 || position > len(x.changes) {
		position = 0
	}
	return position, x.changes[position:] // the list only grows
}

// export returns the file of a record, without the values of unused columns that earlier releases have left in it.
// Auditors hold the keys of a backup, and nothing is ever deleted from it.
func (x *Index) export(id chain.Hash) ([]byte, error) {
	r, text, err := load(x.store, id)
	if err != nil {
		return nil, err
	}

	r.Origin.RemoveValues()
	r.Origin.Groups = nil
	for i, warning := range r.Warnings {
		r.Warnings[i].Text = payroll.WithoutValues(warning.Text)
	}
	return store.EncodeRecord(r, text)
}

// Import stores a file of [Index.Export], unless the store has that record in the same or a later version. It reports
// whether the record was missing. No desk may use the store meanwhile.
func Import(s *store.Store, file []byte) (wasMissing bool, _ error) {
	r := new(Record)
	text, ok := store.DecodeRecord(file, r)
	if !ok {
		return false, errors.New("it is no record of a desk")
	}
	if err := r.checkFormat(); err != nil {
		return false, err
	}

	stored, _, err := load(s, r.ID)
	wasMissing = errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrDamaged)
	if !wasMissing && (err != nil || !r.SavedAt.After(stored.SavedAt)) {
		return false, err
	}
	return wasMissing, s.SaveRecord(r.ID, r, text)
}
