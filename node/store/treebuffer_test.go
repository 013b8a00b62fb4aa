//go:build !race || full

package store

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/ledger/tree"
)

// However little may stay in memory: what is not on the disk does, every account has its proof, and the count is right.
func TestTheTreeInMemoryKeepsToItsLimit(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		opts := Options{
			TreeCacheBytes:    rapid.SampledFrom([]int64{1, 3_000, 6_000, 12_000, 1 << 20}).Draw(t, "bytes in memory"),
			TreeBufferBytes:   rapid.SampledFrom([]int64{4_000, 1 << 20}).Draw(t, "bytes of a generation"),
			TreeBufferHeights: rapid.Uint64Range(1, 6).Draw(t, "heights of a generation"),
			TreeBufferSeed:    rapid.Uint64().Draw(t, "seed"),
			TreeFileBytes:     rapid.SampledFrom([]int64{1, 10_000}).Draw(t, "bytes of one that has files"),
		}
		s, err := Open(vfs.NewMem(), "data", opts)
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		}()
		if err := initialize(s); err != nil {
			t.Fatal(err)
		}
		for h := range rapid.Uint64Range(1, 25).Draw(t, "heights") {
			if err := commitNext(s, h+1); err != nil {
				t.Fatal(err)
			}
			if err := checkMemory(s, h+1); err != nil {
				t.Fatalf("height %d: %v", h+1, err)
			}
		}
	})
}

func checkMemory(s *Store, height uint64) error {
	state, root := content(height)
	v, err := viewProvingAll(s)
	if err != nil {
		return err
	}
	defer v.Close()
	if err := checkProofs(v.Prove, state, root); err != nil {
		return err
	}

	b := s.buffer
	first := b.written + 1
	if b.closed != nil {
		first = b.closed.last + 1
	}
	if open := len(b.flat.Since(first)); open != b.open.left {
		return fmt.Errorf("the open generation has %d nodes, and %d are counted", open, b.open.left)
	}

	const maxNodeBytes = 15*88 + 16*64 // forks and leaves
	unwritten := int64(1+len(b.flat.Since(b.written+1))) * maxNodeBytes
	if bytes := b.flat.Bytes(); bytes > max(b.cacheBytes, unwritten) {
		return fmt.Errorf("%d bytes are in memory, with a limit of %d and at most %d unwritten", bytes, b.cacheBytes, unwritten)
	}
	return nil
}

// A large state is read as blocks need it, and leaves the memory again.
func TestATreeLargerThanItsCacheIsLoadedOnDemand(t *testing.T) {
	t.Parallel()
	const limit = 180 << 10 // a third of the tree
	s := mustOpen(t, vfs.NewMem(), Options{TreeCacheBytes: limit, TreeBufferHeights: 2})
	defer mustClose(t, s)
	whole := tree.NewFlat(nil)

	for h := range uint64(100) {
		kvs := wide(h)
		if h > 0 {
			kvs = kvs[10*(h-1) : 10*h]
		}
		want, delta, err := whole.Apply(h-1, h, updates(kvs))
		if err == nil {
			_, err = whole.Commit(delta)
		}
		if err == nil {
			_, delta, err = s.Tree().Apply(h-1, h, updates(kvs))
		}
		if err == nil && h == 0 {
			err = s.Initialize(Genesis{Hash: genesisHash, State: kvs, Tree: delta})
		} else if err == nil {
			err = s.Commit(Commit{Height: h, BlockHash: blockHash(h), State: kvs, Tree: delta})
		}

		if err != nil || s.Root() != want {
			t.Fatalf("height %d: root %s (%v), want %x", h, s.Root(), err, want)
		}
		if bytes := s.buffer.flat.Bytes(); h > 0 && bytes > limit {
			t.Fatalf("height %d: %d of the tree's %d bytes are in memory", h, bytes, whole.Bytes())
		}
	}
}

// The tree is changed in place, so a delta of another block must be refused before anything is written.
func TestACommitWithAnOutdatedDeltaWritesNothing(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 2)
	defer mustClose(t, s)
	rival, err := next(s, 3)
	if err := errors.Join(err, commitNext(s, 3)); err != nil {
		t.Fatal(err)
	}

	rival.Height = 4
	if err := s.Commit(rival); !errors.Is(err, tree.ErrVersion) {
		t.Errorf("got %v, want %v", err, tree.ErrVersion)
	}
	if err := errors.Join(check(s), commitNext(s, 4), check(s)); err != nil {
		t.Error(err)
	}
}

// A node that starts again and again has not ever more to make of its tree.
func TestRestartsWithinAGenerationDoNotPutOffWriting(t *testing.T) {
	t.Parallel()
	for i := range 8 {
		blocks, files, name := []uint64{1, 2, 5, 9}[i/2], int64(i%2), []string{"", " with files"}[i%2] // blocks between two starts
		t.Run(fmt.Sprint(blocks, name), func(t *testing.T) {
			t.Parallel()
			fs, opts := vfs.NewCrashableMem(), Options{TreeBufferHeights: 10, TreeFileBytes: files}
			s, commit := hot(t, fs, opts)
			for h := uint64(0); h < 80; {
				for range blocks {
					h++
					commit(s, h)
				}
				crashed := fs.CrashClone(vfs.CrashCloneCfg{}) // an end in order writes everything
				mustClose(t, s)
				fs = crashed
				s = mustOpen(t, fs, opts)
				if behind := h - s.buffer.written; behind > generationsInMemory*opts.TreeBufferHeights+partsOfGeneration+blocks {
					t.Fatalf("at height %d, with a start every %d blocks, the tree of %d blocks is not written", h, blocks, behind)
				}
			}
			mustClose(t, s)
		})
	}
}

// However few versions are kept, what is stale goes at last: its record comes after the version that made it so.
func TestPruningCloseToTheTipLeavesNothing(t *testing.T) {
	t.Parallel()
	for keep := range uint64(6) {
		t.Run(fmt.Sprint(keep), func(t *testing.T) {
			t.Parallel()
			s, commit := hot(t, vfs.NewMem(), Options{TreeBufferHeights: 4})
			defer mustClose(t, s)
			for h := uint64(1); h <= 200; h++ {
				commit(s, h)
				for more := true; more; {
					var err error
					if more, err = s.Prune(keep); err != nil {
						t.Fatal(err)
					}
				}
				if n := count(t, s, treeSpace); n > 200 {
					t.Fatalf("%d nodes of a tree of 21 accounts are stored at height %d", n, h)
				}
			}
		})
	}
}

// No commit has much of a long generation to write, and the whole of it is written before the next ends.
func TestALongGenerationIsWrittenInManyParts(t *testing.T) {
	t.Parallel()
	const heights = 32
	s, commit := hot(t, vfs.NewMem(), Options{TreeBufferHeights: heights})
	defer mustClose(t, s)
	parts := 0
	for h := uint64(1); h <= 10*heights; h++ {
		s.buffer.closeFull() // as the commit does first
		if p, g := s.buffer.part(), s.buffer.closed; g != nil {
			if parts++; len(p.nodes) > len(g.nodes)*blocksPerPart/heights+1 {
				t.Fatalf("at height %d a commit writes %d of %d nodes", h, len(p.nodes), len(g.nodes))
			}
		}
		if commit(s, h); s.buffer.open.heights > heights {
			t.Fatalf("at height %d the open generation has %d heights", h, s.buffer.open.heights)
		}
	}
	if parts < 5*heights/blocksPerPart {
		t.Errorf("%d parts in %d generations", parts, 10)
	}
}

// Large blocks end a generation sooner than small ones: the keys that they change are read again after a crash.
func TestAGenerationOfLargeBlocksIsShorter(t *testing.T) {
	t.Parallel()
	for made, want := range map[int]uint64{1: 1000, manyNodes: maxHeightsOfMany, manyNodes / 100: maxHeightsOfMany, manyNodes / 500: 500} {
		b := newTreeBuffer(&Options{TreeBufferBytes: 1 << 40, TreeBufferHeights: 1000, TreeCacheBytes: 1 << 40})
		heights := uint64(0)
		for b.closed == nil {
			heights++
			b.open.made += made
			b.endBlocks(1)
			b.closeFull()
		}
		if heights != want {
			t.Errorf("with %d nodes a block a generation has %d heights, want %d", made, heights, want)
		}
	}
}

// closingHeights returns the heights at which a node closes its generations. The first quiet blocks make no nodes, and
// each later one makes 1,000.
func closingHeights(opts Options, quiet, heights uint64) (closed []uint64) {
	b := newTreeBuffer(new(opts.withDefaults()))
	for h := uint64(1); h <= heights; h++ {
		if h > quiet {
			b.open.made += 1000
		}
		b.endBlocks(1)
		if b.closeFull(); b.closed != nil {
			closed = append(closed, h)
			b.closed = nil // as if it were written at once
		}
	}
	return closed
}

// Consensus continues while one of four validators closes a generation, and waits if more do.
func TestNodesCloseTheirGenerationsAtDifferentHeights(t *testing.T) {
	t.Parallel()
	const validators, heights = 4, 100_000
	for _, quiet := range []uint64{0, 1000, 20_000} {
		closing, generations := map[uint64]int{}, 0
		for seed := range uint64(validators) {
			for _, h := range closingHeights(Options{TreeBufferSeed: 1 + seed}, quiet, heights) {
				closing[h]++
				generations++
			}
		}

		shared := generations - len(closing)
		if shared > generations/50 || slices.Max(slices.Collect(maps.Values(closing))) == validators {
			t.Errorf("after %d quiet blocks, %d of %d generations close with one of another node", quiet, shared, generations)
		}
	}
}

func TestASeedShortensEachGenerationALittleAndAlwaysAlike(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		opts := Options{TreeBufferSeed: rapid.Uint64Min(1).Draw(t, "seed")}
		closed := closingHeights(opts, 0, 10*maxHeightsOfMany)
		if again := closingHeights(opts, 0, 10*maxHeightsOfMany); len(closed) < 10 || !slices.Equal(closed, again) {
			t.Fatalf("generations close at %v, and then at %v", closed, again)
		}

		previous := uint64(0)
		for _, h := range closed {
			if length := h - previous; length > maxHeightsOfMany || float64(length) < (1-maxJitter)*maxHeightsOfMany {
				t.Fatalf("the generation that closes at %d has %d heights", h, length)
			}
			previous = h
		}
	})
}

// Whatever the lengths of its generations, a node that crashes after any block has the tree of that block, also if its
// next start has another seed.
func TestACrashKeepsTheTreeWhereverGenerationsClose(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		fs, height := vfs.NewCrashableMem(), uint64(0)
		for life := range 3 {
			s, err := Open(fs, "data", Options{
				TreeBufferHeights: rapid.Uint64Range(1, 16).Draw(t, "heights of a generation"),
				TreeBufferSeed:    rapid.Uint64Min(1).Draw(t, "seed"),
				TreeFileBytes:     rapid.SampledFrom([]int64{1, 1 << 20}).Draw(t, "bytes of one that has files"),
				MemTableBytes:     256 << 10,
			})
			if err == nil && life == 0 {
				err = initialize(s)
			}
			if err != nil {
				t.Fatal(err)
			}

			err = check(s)
			for range rapid.IntRange(1, 20).Draw(t, "blocks") {
				height++
				err = errors.Join(err, commitNext(s, height))
			}
			err = errors.Join(err, check(s))
			fs = fs.CrashClone(vfs.CrashCloneCfg{})
			if err := errors.Join(err, s.Close()); err != nil {
				t.Fatalf("life %d, up to height %d: %v", life, height, err)
			}
		}
	})
}

// A store that was closed in order has nothing to repeat at the next start, wherever in a generation it was.
func TestCloseWritesTheTree(t *testing.T) {
	t.Parallel()
	for blocks := uint64(1); blocks <= 24; blocks++ {
		t.Run(fmt.Sprint(blocks), func(t *testing.T) {
			t.Parallel()
			fs := vfs.NewMem()
			opts := Options{TreeBufferHeights: 5}
			s := mustRun(t, fs, opts, blocks)
			for range 2 {
				mustClose(t, s)
				s = mustOpen(t, fs, opts)
				tip, err := s.Tip()
				if err = errors.Join(err, check(s)); err != nil {
					t.Fatal(err)
				}
				if s.buffer.written != tip.Height || count(t, s, changedSpace) != 0 {
					t.Fatalf("version %d of %d is on the disk, and the keys of %d blocks", s.buffer.written, tip.Height, count(t, s, changedSpace))
				}
				for h := tip.Height + 1; h <= tip.Height+3; h++ {
					if err := errors.Join(commitNext(s, h), check(s)); err != nil {
						t.Fatal(err)
					}
				}
			}
			mustClose(t, s)
		})
	}
}

// What is stored is what the version reaches that was written last, also when a crash came in the midst of writing one.
func TestNothingIsLeftOfOldVersions(t *testing.T) {
	t.Parallel()
	for i := range uint64(18) { // some of the heights have a generation half written
		height, files, name := 40+i/3, min(int64(i%3), 1), []string{"", " with files", " with files up to the tip"}[i%3]
		t.Run(fmt.Sprint(height, name), func(t *testing.T) {
			t.Parallel()
			fs, opts := vfs.NewCrashableMem(), Options{TreeBufferHeights: 5, TreeFileBytes: files}
			before := mustRun(t, fs, opts, height)
			for i%3 == 2 && before.buffer.written < height { // as Close does; the crash comes before it notes down the last generation
				p, more := before.buffer.nextUnwritten()
				if !more || p.version == height {
					break
				}
				if p.last {
					b := newBatch(before.db, 0)
					if b.part(p); before.finish(b, "write a part", pebble.Sync) != nil {
						t.Fatal("a part was not written")
					}
					before.buffer.wrote(p)
				}
				if err := before.spill(); err != nil {
					t.Fatal(err)
				}
			}
			crashed := fs.CrashClone(vfs.CrashCloneCfg{})
			mustClose(t, before)
			s := mustOpen(t, crashed, opts)
			defer mustClose(t, s)
			if err := check(s); err != nil {
				t.Fatal(err)
			}
			for h := height + 1; h < height+20 && (h < height+9 || s.buffer.closed != nil); h++ {
				if err := errors.Join(commitNext(s, h), check(s)); err != nil {
					t.Fatal(err)
				}
			}
			for more := true; more; {
				var err error
				if more, err = s.Prune(0); err != nil {
					t.Fatal(err)
				}
			}
			state, _ := content(s.buffer.written)
			if got, fresh := count(t, s, treeSpace), nodesOf(t, state); got != fresh {
				t.Errorf("%d nodes are stored, a fresh tree of the same content has %d", got, fresh)
			}
			if got := count(t, s, staleSpace); got != 0 {
				t.Errorf("%d stale records are left", got)
			}
			tip, err := s.Tip()
			if got := count(t, s, changedSpace); err != nil || got != int(tip.Height-s.buffer.written) {
				t.Errorf("the keys of %d blocks are kept, of %d above version %d", got, tip.Height, s.buffer.written)
			}
		})
	}
}
