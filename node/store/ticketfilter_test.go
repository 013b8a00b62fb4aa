package store

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/ledger"
)

func invoiceNumber(i int) []byte { return ledger.InvoiceKey(sum("invoice", i)) }

// paidInvoices are the records of the invoices from one number to below another.
func paidInvoices(from, to int) (records []KV) {
	for i := from; i < to; i++ {
		records = append(records, KV{Key: invoiceNumber(i), Value: []byte("paid")})
	}
	slices.SortFunc(records, func(a, b KV) int { return bytes.Compare(a.Key, b.Key) })
	return records
}

// blockReads counts the blocks of the database that were asked for, cached or not.
func blockReads(s *Store) int64 {
	cache := s.db.Metrics().BlockCache
	return cache.Hits + cache.Misses
}

// wantPaidBelow checks that the invoices below a number are paid, and that next to none of a thousand others is read.
func wantPaidBelow(t *testing.T, s *Store, paid int) {
	t.Helper()
	must(t, s.Settle(t.Context())) // a read of a memtable would not be counted
	for i := range paid {
		if _, err := s.State(invoiceNumber(i)); err != nil {
			t.Fatalf("paid invoice %d: %v", i, err)
		}
	}

	read := 0
	for i := paid; i < paid+1000; i++ {
		before := blockReads(s)
		if _, err := s.State(invoiceNumber(i)); !errors.Is(err, ErrNotFound) {
			t.Fatalf("unpaid invoice %d: %v", i, err)
		}
		if blockReads(s) > before {
			read++
		}
	}
	if read > 10 {
		t.Errorf("%d of 1000 unpaid invoices were read from the database", read)
	}
}

func TestAnUnpaidInvoiceIsNotReadFromTheDatabase(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := mustOpen(t, fs, Options{})
	mustInitialize(t, s, paidInvoices(0, 100))
	mustCommitState(t, s, 1, paidInvoices(100, 1000))
	wantPaidBelow(t, s, 1000)
	mustClose(t, s)

	s = mustOpen(t, fs, Options{})
	defer mustClose(t, s)
	must(t, s.CountRecords(t.Context()))
	must(t, s.FilterTickets(t.Context()))
	mustCommitState(t, s, 2, paidInvoices(1000, 1100))
	wantPaidBelow(t, s, 1100)
}

func TestAFullFilterIsMadeAgainWithinItsLimit(t *testing.T) {
	t.Parallel()
	const limit = 4 << 10
	s := mustOpen(t, vfs.NewMem(), Options{TicketFilterBytes: limit})
	defer mustClose(t, s)
	mustInitialize(t, s, paidInvoices(0, 1))
	s.state.filter.shrink(filterBlockBytes)
	mustCommitState(t, s, 1, paidInvoices(1, 1000))

	must(t, s.CountRecords(t.Context()))
	must(t, s.FilterTickets(t.Context()))
	wantPaidBelow(t, s, 1000)

	largest := s.state.filter
	mustCommitState(t, s, 2, paidInvoices(1000, 3000))
	must(t, s.FilterTickets(t.Context()))
	if s.state.filter != largest || largest.bytes() != limit {
		t.Errorf("the filter has %d bytes, want %d; it was made again: %t", largest.bytes(), limit, s.state.filter != largest)
	}
}

// interrupting is a context that acts when it is first asked whether it has ended.
type interrupting struct {
	context.Context
	act func()
}

func (c *interrupting) Err() error {
	if act := c.act; act != nil {
		c.act = nil
		act()
	}
	return c.Context.Err()
}

func TestAFilterHasWhatIsPaidWhileItIsMadeAndIsNotUsedUnfinished(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{})
	defer mustClose(t, s)
	mustInitialize(t, s, paidInvoices(0, 100))
	must(t, s.CountRecords(t.Context()))
	s.state.filter = nil // as after a start

	ctx, cancel := context.WithCancel(t.Context())
	if err := s.FilterTickets(&interrupting{ctx, cancel}); !errors.Is(err, context.Canceled) || s.state.filter != nil {
		t.Fatalf("a cancelled call gave %v, and left a filter: %t", err, s.state.filter != nil)
	}

	pay := func() { mustCommitState(t, s, 1, paidInvoices(100, 200)) }
	must(t, s.FilterTickets(&interrupting{t.Context(), pay}))
	wantPaidBelow(t, s, 200)
}

// The default limit has 26 bits for each of five million records.
func TestAShrunkFilterKeepsItsKeysAndLetsFewOthersThrough(t *testing.T) {
	t.Parallel()
	const filterBytes, keys, others = 64 << 10, 20_000, 50_000
	f := newTicketFilter(4*filterBytes, 0)
	for i := range keys {
		f.add(hashTicket(invoiceNumber(i)))
	}
	f.shrink(filterBytes)

	through := 0
	for i := range keys + others {
		switch lacks := f.lacks(invoiceNumber(i), 0); {
		case i < keys && lacks:
			t.Fatalf("key %d is lost", i)
		case i >= keys && !lacks:
			through++
		}
	}
	if through > others/2000 {
		t.Errorf("%d of %d other keys get through", through, others)
	}
}
