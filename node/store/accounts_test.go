//go:build !race || full

package store

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim/disk"
)

func TestSortedPlacesAgreesWithAComparisonSort(t *testing.T) {
	t.Parallel()
	place := rapid.Map(rapid.SliceOfN(rapid.Byte(), len(Place{}), len(Place{})), func(b []byte) Place { return Place(b) })
	rapid.Check(t, func(t *rapid.T) {
		lists := rapid.SliceOf(rapid.SliceOf(place)).Draw(t, "lists")
		if got, want := SortedPlaces(lists...), slices.SortedFunc(slices.Values(slices.Concat(lists...)), Place.Compare); !slices.Equal(got, want) {
			t.Fatalf("got %x, want %x", got, want)
		}
	})
}

// manyEntries are enough entries to be ingested, of heights 1 to 3.
func manyEntries() (all []Place) {
	for i := range minIngestedEntries + 10 {
		who, d := chain.Address{byte(i), byte(i >> 8)}, Sent+Direction(i%2)
		if i < 10 {
			d = Forged
		}
		all = append(all, AccountTxOf(&who, d, TxLocation{Height: uint64(1 + i%3)}))
	}
	return SortedPlaces(all)
}

// indexAndCheck adds the entries unless the store has their height, and expects those of its blocks, and no leftover file.
func indexAndCheck(t *testing.T, s *Store, entries []Place) {
	t.Helper()
	names, listErr := s.fs.List(s.dir)
	upTo, err := s.AccountTxsUpTo()
	if err == nil && upTo < 3 {
		err = s.AddAccountTxs(entries, 3)
	}
	transfers, transfersErr := s.AccountTxs(Place{sentSpace}, Place{receivedSpace + 1}, len(entries), false)
	forged, forgedErr := s.AccountTxs(Place{forgedSpace}, Place{forgedSpace + 1}, len(entries), false)
	if err := errors.Join(listErr, err, transfersErr, forgedErr); err != nil {
		t.Fatal(err)
	}
	want := slices.DeleteFunc(slices.Clone(entries), func(p Place) bool { return p.Location().Height < s.Base() })
	if got := slices.Concat(transfers, forged); !slices.Equal(got, want) {
		t.Errorf("%d entries are stored, want %d", len(got), len(want))
	}
	if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, accountsSpill) }) {
		t.Errorf("a file is left among %q", names)
	}
}

func TestManyIndexEntriesSurviveACrashAtAnyPoint(t *testing.T) {
	t.Parallel()
	var armed atomic.Bool
	var crashes []*vfs.MemFS
	s := mustRun(t, crashBefore(vfs.NewCrashableMem(),
		func(_ int, op errorfs.Op) bool { return armed.Load() && op.Kind != errorfs.OpFileWrite },
		func(left *vfs.MemFS, _ string) { crashes = append(crashes, left) }), Options{}, 3)
	entries := manyEntries()
	armed.Store(true)
	indexAndCheck(t, s, entries)
	if ingested := s.db.Metrics().Ingest.Count; ingested != 1 {
		t.Errorf("%d ingestions, want 1", ingested)
	}
	armed.Store(false)
	mustClose(t, s)
	if len(crashes) == 0 {
		t.Fatal("no crash was recorded")
	}
	for _, left := range crashes {
		s := mustOpen(t, left, Options{})
		indexAndCheck(t, s, entries)
		mustClose(t, s)
	}
}

func TestManyIndexEntriesWaitForSpace(t *testing.T) {
	t.Parallel()
	d := disk.New()
	s := mustRun(t, d, Options{}, 3)
	defer mustClose(t, s)
	var freed atomic.Bool
	d.Watch(&disk.Watcher{Before: func(op disk.Op) error {
		if op.Kind == disk.Write && strings.Contains(op.Path, accountsSpill) && !freed.Load() {
			return syscall.ENOSPC
		}
		return nil
	}})
	if err := s.AddAccountTxs(manyEntries(), 3); !errors.Is(err, ErrNoSpace) {
		t.Fatalf("got %v, want %v", err, ErrNoSpace)
	}
	freed.Store(true)
	indexAndCheck(t, s, manyEntries())
}

func TestManyIndexEntriesFollowEarlierDeletions(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 3)
	defer mustClose(t, s)
	for base := range uint64(2) { // the deletion overlaps the table; then a block is gone too
		_, err := s.DropBlocks(base+1, History{
			Traces: func([]byte) (hash chain.Hash, ids []chain.Hash, err error) { return hash, nil, nil }, LocalKey: localKey,
		})
		if err := errors.Join(err, s.DropAccountTxs()); err != nil {
			t.Fatal(err)
		}
		indexAndCheck(t, s, manyEntries())
	}
}

func TestIndexEntriesAreNotIngestedOverAMemtable(t *testing.T) {
	t.Parallel()
	s, entries := mustRun(t, vfs.NewMem(), Options{}, 3), manyEntries()
	defer mustClose(t, s)
	if err := errors.Join(s.AddAccountTxs(entries[500:510], 1), s.AddAccountTxs(entries, 2)); err != nil || s.db.Metrics().Ingest.Count != 0 {
		t.Fatalf("%d ingestions before a flush, want none: %v", s.db.Metrics().Ingest.Count, err)
	}
	if err := s.db.Flush(); err != nil {
		t.Fatal(err)
	}
	before := s.db.Metrics().Ingest.Count // waits for the lock under which the flush is reported
	if indexAndCheck(t, s, entries); s.db.Metrics().Ingest.Count != before+1 {
		t.Error("no ingestion after a flush")
	}
}
