package invoices

import (
	"context"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// maxIndexed bounds the memory of an index, at about 60 MiB. When it has so many payments, it forgets the older half.
const maxIndexed = 500_000

// Index has the latest payment of each invoice in memory, so that a lookup asks no node. It is safe for concurrent use,
// but only one goroutine may call [Index.Update].
type Index struct {
	newReader func() *Reader
	reader    *Reader // nil until the first update, and after the chain has lost what it has read
	limit     int     // maxIndexed, except in tests
	seed      maphash.Seed

	mu          sync.RWMutex
	payments    map[uint64]Payment // by the hash of their key
	isCurrent   bool               // the last update has reached the newest block
	missing     string             // that of the reader
	newest      time.Time          // of the payments
	forgotUntil time.Time
}

// NewIndex returns an empty index. It makes a reader whenever it has to begin.
func NewIndex(newReader func() *Reader) *Index {
	return &Index{newReader: newReader, limit: maxIndexed, seed: maphash.MakeSeed()}
}

// Update adds the payments since the last update. See [Reader.Read] for wait.
func (x *Index) Update(ctx context.Context, wait time.Duration) error {
	if x.reader == nil {
		x.reader = x.newReader()
	}
	if !x.isCurrent { // only this goroutine writes it
		wait = 0
	}
	err := x.reader.Read(ctx, wait, x.add)

	x.mu.Lock()
	defer x.mu.Unlock()
	x.isCurrent, x.missing = err == nil, x.reader.Missing()
	if code := client.Code(err); code == api.CodeCursorAhead || code == api.CodePruned {
		x.reader, x.payments, x.forgotUntil = nil, nil, time.Time{}
	}
	return err
}

func (x *Index) add(key Key, payment Payment) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.payments == nil {
		x.payments = map[uint64]Payment{}
	}
	x.payments[maphash.Comparable(x.seed, key)] = payment
	x.newest = payment.Time
	if len(x.payments) < x.limit {
		return
	}

	byAge := slices.SortedFunc(maps.Values(x.payments), func(a, b Payment) int { return a.Time.Compare(b.Time) })
	x.forgotUntil = byAge[(len(byAge)-1)/2].Time
	maps.DeleteFunc(x.payments, func(_ uint64, p Payment) bool { return !p.Time.After(x.forgotUntil) })
}

// Find returns the latest payment of an invoice. An index that has run for a while also has those before the [Period].
func (x *Index) Find(key Key) (_ Payment, found bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	payment, found := x.payments[maphash.Comparable(x.seed, key)]
	return payment, found
}

// Missing says which payments of the [Period] the index may lack. It is empty if it has them all.
func (x *Index) Missing() string {
	x.mu.RLock()
	defer x.mu.RUnlock()
	switch {
	case !x.isCurrent:
		return "the desk has not read all earlier payments yet, so it may miss one of the same invoice: look again in a moment"
	case !x.forgotUntil.IsZero() && x.newest.Sub(x.forgotUntil) < Period:
		return "the accounts have too many payments, so no row was compared with those up to " + x.forgotUntil.UTC().Format(time.DateOnly)
	}
	return x.missing
}
