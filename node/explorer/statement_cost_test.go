package explorer_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestEachPageOfALongMonthReadsOnlyItsPart(t *testing.T) {
	t.Parallel()
	const blocks, payments = 40, 40 // each payment has two entries
	w := newWorld(t, 25)
	w.periodRows = 200
	for block := range uint64(blocks) {
		payMany(t, w, block*payments+1, (block+1)*payments)
		w.Forge()
	}
	read := 0
	w.entries = func(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
		page, err := w.Solo.Entries(ctx, q)
		if err == nil {
			read += len(page.Entries)
		}
		return page, err
	}
	h := w.Serve(t, httpapi.Options{}).Handler()
	account := accountPath(w.Faucet.Public())

	view(h, account)
	if read > 100 {
		t.Errorf("the latest entries take %d", read)
	}

	var rows []string
	pages := 0
	read = 0
	for path := account + "?month=2026-01"; path != ""; pages++ {
		body := view(h, path).Body.String()
		page := entriesOn(body)
		if len(rows) > 0 && page[0] != strings.Replace(rows[len(rows)-1], "Brought", "Carried", 1) {
			t.Fatalf("%q follows %q", page[0], rows[len(rows)-1])
		}
		rows = append(rows, page...)
		path = linkTo(t, path, body, "Older →")
	}

	if mean := read / pages; mean > 1200 { // the distance to a checkpoint is random
		t.Errorf("a page reads %d of %d entries", mean, 2*blocks*payments)
	}

	rows = slices.DeleteFunc(rows, func(row string) bool { return strings.Contains(row, " forward|") })
	if len(rows) != 2*blocks*payments+2 || rows[len(rows)-1] != "2026-01-01 00:00|Opening balance||1,000" {
		t.Errorf("the pages have %d rows, and end with %q", len(rows), rows[len(rows)-1])
	}
}
