//go:build !race || full

package store

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
)

// Whatever is dropped when, and however often the store is opened again: what stays is whole, and nothing leads to what is gone.
func TestDroppedBlocksLeaveNoTrace(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		fs := vfs.NewMem()
		opts := Options{MemTableBytes: 64 << 10, TreeBufferHeights: 3}
		s, err := Open(fs, "data", opts)
		must(t, errors.Join(err, initialize(s)))
		for tip := uint64(0); tip < 30; {
			for range rapid.IntRange(1, 20).Draw(t, "blocks") {
				tip++
				must(t, commitNext(s, tip))
			}
			below := rapid.Uint64Range(0, tip+3).Draw(t, "below")
			was := s.Base()
			bytes, err := s.DropBlocks(below, scripted)
			must(t, err)
			if want := max(was, min(below, tip)); s.Base() != want || (bytes > 0) != (want > was) {
				t.Fatalf("after dropping below %d of %d the first block is %d, want %d; %d bytes", below, tip, s.Base(), want, bytes)
			}
			must(t, check(s))
			if rapid.Bool().Draw(t, "free") {
				must(t, s.FreeDropped(context.Background()))
			}
			if rapid.Bool().Draw(t, "again") {
				must(t, s.Close())
				s, err = Open(fs, "data", opts)
				must(t, err)
			}
			must(t, check(s))
		}
		must(t, s.Close())
	})
}

func TestAViewKeepsWhatIsDroppedMeanwhile(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 9)
	defer mustClose(t, s)
	v, err := s.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	if _, err := s.DropBlocks(6, scripted); err != nil {
		t.Fatal(err)
	}
	if b, err := v.Block(2); err != nil || !bytes.Equal(b, block(2)) {
		t.Errorf("block 2 in a view from before: %v", err)
	}
	if _, err := s.Block(2); !errors.Is(err, ErrNotFound) {
		t.Errorf("block 2 now: %v", err)
	}
}

// unreadable finds no traces but the node-local records.
var unreadable = History{
	Traces:   func([]byte) (hash chain.Hash, ids []chain.Hash, err error) { return hash, nil, errors.New("unread") },
	LocalKey: localKey,
}

// The room of dropped blocks comes back, of those in files of their own and of those in tables.
func TestDroppedBlocksMakeRoom(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1 << 10, 64 << 10} {
		noise := rand.NewChaCha8([32]byte{})
		s := mustRun(t, vfs.NewMem(), Options{MemTableBytes: 256 << 10}, 0)
		for h := uint64(1); h <= 4<<20/uint64(size); h++ {
			c, err := next(s, h)
			if err != nil {
				t.Fatal(err)
			}
			c.Block = make([]byte, size)
			_, _ = noise.Read(c.Block) // what does not compress
			if err := s.Commit(c); err != nil {
				t.Fatal(err)
			}
		}
		live := func() uint64 { // without files that are about to be deleted
			m := s.db.Metrics()
			return m.Table.Local.LiveSize + m.BlobFiles.LiveSize
		}
		if err := s.db.Flush(); err != nil {
			t.Fatal(err)
		}
		before := live()
		tip, _ := s.Tip()
		for s.Base() < tip.Height*3/4 {
			if _, err := s.DropBlocks(tip.Height*3/4, unreadable); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.FreeDropped(context.Background()); err != nil {
			t.Fatal(err)
		}
		if after := live(); before < 7<<19 || after > before/2 {
			t.Errorf("blocks of %d bytes: %d KiB on the disk, after three quarters of them were dropped %d", size, before>>10, after>>10)
		}
		mustClose(t, s)
	}
}
