package pruning

import (
	"crypto/sha256"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// noisy is a store with blocks of 64 KiB that do not compress.
func noisy(t *testing.T, dir string, height uint64) *store.Store {
	t.Helper()
	s, err := store.Open(vfs.Default, filepath.Join(dir, "db"), store.Options{MemTableBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	noise := rand.NewChaCha8([32]byte{})
	last := tree.NoVersion
	for h := range height + 1 {
		key, value := []byte("k"), chain.Uint64(h)
		_, change, err := s.Tree().Apply(last, h, []tree.Update{{Key: sha256.Sum256(key), ValueHash: sha256.Sum256(value)}})
		if err != nil {
			t.Fatal(err)
		}
		last = h
		state := []store.KV{{Key: key, Value: value}}
		if h == 0 {
			err = s.Initialize(store.Genesis{Hash: chain.Hash{1}, Bytes: []byte("g"), State: state, Tree: change})
		} else {
			block := make([]byte, 64<<10)
			_, _ = noise.Read(block)
			err = s.Commit(store.Commit{Height: h, BlockHash: chain.Sum(value), Block: block, Certificate: []byte("c"), State: state, Tree: change})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestNoBlockIsRemovedWhileTheSpaceOfTheStateIsReclaimed(t *testing.T) {
	t.Parallel()
	const top, keep = 40, 10
	dir := t.TempDir()
	db := noisy(t, dir, top)
	p := &Pruner{
		Dir: dir, Store: db, Metrics: metrics.New(), Log: slog.New(slog.DiscardHandler),
		Keep: func() (uint64, bool) { return keep, true }, Size: func() uint64 { return 1 << 20 },
		Height: func() uint64 { return top }, Pinned: func() uint64 { return 0 },
	}

	p.freeing.Lock()
	if err := p.check(t.Context()); err != nil || db.Base() != 1 || p.Usage() == nil {
		t.Errorf("meanwhile the blocks begin at %d, and the usage is %v (%v); want 1, and a usage", db.Base(), p.Usage(), err)
	}
	p.freeing.Unlock()

	if err := p.check(t.Context()); err != nil || db.Base() == 1 {
		t.Errorf("afterwards no block is removed either (%v)", err)
	}
	if err := db.Close(); err != nil {
		t.Error(err)
	}
}

// A state that is offered keeps the room of dropped blocks from the disk. That must not look as if more blocks had to go.
func TestAStateOnOfferCostsNoBlocks(t *testing.T) {
	t.Parallel()
	const top, keep = 400, 100
	dir := t.TempDir()
	db := noisy(t, dir, top)
	offered := snapshot.NewSource(snapshot.SourceConfig{Store: db})
	if _, err := offered.Offer(); err != nil || offered.Oldest() != top {
		t.Fatalf("the state of %d is offered: %v", offered.Oldest(), err)
	}
	used, _, _ := DiskSpace(dir)
	p := &Pruner{
		Dir: dir, Store: db, Metrics: metrics.New(), Log: slog.New(slog.DiscardHandler),
		Keep: func() (uint64, bool) { return keep, true }, Size: func() uint64 { return used / 72 * 100 },
		Height: func() uint64 { return top }, Pinned: offered.Oldest,
	}
	look := func() uint64 {
		t.Helper()
		if err := p.makeRoom(t.Context(), p.measure()); err != nil {
			t.Fatal(err)
		}
		return db.Base()
	}
	first := look()
	if first < 10 || first > top/2 {
		t.Fatalf("on a disk that is 72 %% full the blocks begin at %d", first)
	}
	for range 5 {
		if now := look(); now != first {
			t.Fatalf("while a state was offered the blocks went up to %d, then up to %d", first, now)
		}
	}
	offered.Close()
	if now := look(); now != first || p.pinned.bytes != 0 {
		t.Errorf("once it was released they went up to %d, and %d bytes are owed", now, p.pinned.bytes)
	}
	if err := db.Close(); err != nil {
		t.Error(err)
	}
}
