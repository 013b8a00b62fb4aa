package desk_test

import (
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// copyRecord adds retired records like that of a paid request, each with its own name, transaction and row.
func (o *office) copyRecord(e *desk.Entry, count int) {
	o.t.Helper()
	text := e.Opened.Request().Marshal()
	record, err := o.Index().Load(e.ID)
	o.must(err)

	for range count {
		o.copied++
		record.ID = chain.Sum(binary.AppendUvarint(nil, o.copied))
		record.Name = fmt.Sprint("supplier-invoice-", o.copied)
		record.Time = record.Time.Add(-time.Minute)
		deal := &record.Deals[0]
		deal.ID, deal.Transaction = record.ID, record.ID
		deal.Payments[0].Amount = api.Units(1000 + o.copied)
		o.must(o.Index().Save(record, text))
	}
}

// countingFS counts the names that it lists.
type countingFS struct {
	vfs.FS
	work *atomic.Int64
}

func (c countingFS) List(dir string) ([]string, error) {
	names, err := c.FS.List(dir)
	c.work.Add(int64(len(names)))
	return names, err
}

// pagesToTime returns the paths of the pages that must not get slower with the history, and a paid request.
func (o *office) pagesToTime() (map[string]string, *desk.Entry) {
	paid := o.pay(o.propose("paid"))
	return map[string]string{"list": "/", "history": "/history", "paid": paid.Link, "open": o.propose("open").Link}, paid
}

func TestPagesDoNoMoreWorkWithManyRecords(t *testing.T) {
	t.Parallel()
	many := 100_000
	if testing.Short() {
		many = 1000
	}

	o := newOffice(t)
	var work atomic.Int64
	disk := countingFS{work: &work, FS: errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(errorfs.Op) error {
		work.Add(1)
		return nil
	}))}
	o.Desk = o.newDesk(disk, "/data")
	pages, paid := o.pagesToTime()

	// The work is operations on files, names in directories, and requests to the node.
	measure := func() map[string]int64 {
		o.settle()
		done := map[string]int64{}
		for name, path := range pages {
			o.page("GET", path) // fills the caches
			before := work.Load() + o.asked.Load()
			o.page("GET", path)
			done[name] = work.Load() + o.asked.Load() - before
		}
		return done
	}
	o.copyRecord(paid, 99)
	few := measure()
	o.copyRecord(paid, many-100)
	for name, done := range measure() {
		if done > few[name] {
			t.Errorf("the page %q takes %d steps with %d records, and %d with 100", name, done, many, few[name])
		}
	}
}
