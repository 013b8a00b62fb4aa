package store

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/require"
)

// commitGroup commits the script's blocks from one height to another together. between is called before each but the first.
func commitGroup(s *Store, from, to uint64, between func()) (int, error) {
	first, err := next(s, from)
	if err != nil {
		return 0, err
	}
	if from == to {
		return 1, s.Commit(first)
	}

	height := from
	var wrong error
	n, err := s.CommitAll(first, func(staged *Staged) *Commit {
		wrong = errors.Join(wrong, checkStaged(staged, height))
		if height == to {
			return nil
		}
		between()
		height++
		c, err := nextOn(staged, height)
		wrong = errors.Join(wrong, err)
		return &c
	})
	return n, errors.Join(err, wrong)
}

// checkStaged compares the accounts of a staged state with the script.
func checkStaged(staged *Staged, height uint64) error {
	state, _ := content(height)
	for i := range accounts {
		want, exists := state[string(account(i))]
		got, err := staged.Get(account(i))
		if err != nil || string(got) != want || exists != (got != nil) {
			return errors.Join(err, fmt.Errorf("account %d at height %d is %q, want %q", i, height, got, want))
		}
	}
	return nil
}

func TestGroupsOfAnySizeLeaveWhatSingleCommitsLeave(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		fs := vfs.NewMem()
		opts := Options{
			MemTableBytes: 256 << 10, TreeCacheBytes: 1,
			TreeBufferHeights: rapid.Uint64Range(1, 6).Draw(t, "heights"),
			TreeFileBytes:     rapid.SampledFrom([]int64{0, 1}).Draw(t, "file bytes"),
		}
		s, err := Open(fs, "data", opts)
		must(t, err)
		defer s.Close()
		must(t, initialize(s))

		height := uint64(0)
		for _, size := range rapid.SliceOfN(rapid.Uint64Range(1, 6), 1, 4).Draw(t, "groups") {
			n, err := commitGroup(s, height+1, height+size, func() {})
			must(t, err)
			if uint64(n) != size {
				t.Fatalf("%d of %d blocks are committed", n, size)
			}
			height += size
		}
		must(t, check(s))
	})
}

// watchLogSyncs returns a disk that calls see before each sync of the database's log.
func watchLogSyncs(see func() error) vfs.FS {
	return errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		isSync := op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData
		if isSync && strings.HasSuffix(op.Path, ".log") {
			return see()
		}
		return nil
	}))
}

func TestAGroupTakesOneSyncAndIsInvisibleBeforeIt(t *testing.T) {
	t.Parallel()
	var syncs atomic.Int64
	s := mustRun(t, watchLogSyncs(func() error { syncs.Add(1); return nil }), Options{}, 2)
	defer mustClose(t, s)
	state, _ := content(2)
	syncs.Store(0)

	n, err := commitGroup(s, 3, 12, func() {
		if tip, err := s.Tip(); err != nil || tip.Height != 2 {
			t.Errorf("the tip is %d (%v), want 2", tip.Height, err)
		}
		if _, err := s.Block(3); !errors.Is(err, ErrNotFound) {
			t.Errorf("reading block 3 gave %v, want that it is not found", err)
		}
		for i := range accounts {
			if got, _ := s.State(account(i)); string(got) != state[string(account(i))] {
				t.Errorf("account %d is %q, want its value at height 2", i, got)
			}
		}
	})
	if err != nil || n != 10 || syncs.Load() != 1 {
		t.Errorf("%d blocks with %d syncs (%v), want 10 with one", n, syncs.Load(), err)
	}
	if err := check(s); err != nil {
		t.Error(err)
	}
}

func TestABlockThatIsRefusedEndsItsGroup(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 2)
	defer mustClose(t, s)
	first, err := next(s, 3)
	if err != nil {
		t.Fatal(err)
	}

	n, err := s.CommitAll(first, func(*Staged) *Commit { return &Commit{Height: 5} })
	if n != 1 || err != nil {
		t.Fatalf("%d blocks are committed (%v), want 1", n, err)
	}
	if err := errors.Join(commitNext(s, 4), check(s)); err != nil {
		t.Error(err)
	}
}

func TestAfterAGroupHasFailedNoProofIsOfItsTree(t *testing.T) {
	t.Parallel()
	var failing atomic.Bool
	s := mustRun(t, watchLogSyncs(func() error {
		if failing.Load() {
			return errDisk
		}
		return nil
	}), Options{}, 2)
	defer s.Close()
	failing.Store(true)

	if _, err := commitGroup(s, 3, 5, func() {}); !errors.Is(err, ErrFatal) {
		t.Fatalf("the commit gave %v, want a fatal error", err)
	}
	if tip, err := s.Tip(); err != nil || tip.Height != 2 {
		t.Errorf("the tip is %d (%v), want 2", tip.Height, err)
	}
	if _, err := s.ViewProving(account(0)); !errors.Is(err, ErrFatal) {
		t.Errorf("a view for proofs gave %v, want the fatal error", err)
	}
}

// Otherwise the nodes in memory, and the work of a start after a crash, would grow while a node catches up.
func TestGroupsWriteTheTreeAsFastAsTheirBlocksMakeIt(t *testing.T) {
	t.Parallel()
	const generation, size = 32, 8
	for _, fileBytes := range []int64{0, 1} {
		s := mustRun(t, vfs.NewMem(), Options{TreeBufferHeights: generation, TreeFileBytes: fileBytes}, 0)
		for height := uint64(size); height <= 4*generation; height += size {
			if _, err := commitGroup(s, height-size+1, height, func() {}); err != nil {
				t.Fatal(err)
			}
			if behind := height - s.buffer.written; behind > generation+2*size {
				t.Errorf("at height %d the tree on the disk is %d heights behind", height, behind)
			}
		}
		mustClose(t, s)
	}
}

func TestADiskThatFillsWithinAGroupKeepsTheBlocksBeforeThat(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	setFree := func(bytes uint64) { fs.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: bytes, TotalBytes: 1 << 30}) }
	setFree(1 << 30)
	opts := Options{TreeBufferHeights: 2}
	s := mustRun(t, fs, opts, 2)

	height := 3
	n, err := commitGroup(s, 3, 8, func() {
		height++
		if height == 6 {
			setFree(MinFree)
		}
	})
	if n != 3 || err != nil {
		t.Fatalf("%d blocks are committed (%v), want 3", n, err)
	}
	if _, err := commitGroup(s, 6, 8, func() {}); !errors.Is(err, ErrNoSpace) {
		t.Fatalf("the next group gave %v, want %v", err, ErrNoSpace)
	}

	setFree(1 << 30)
	if n, err := commitGroup(s, 6, 8, func() {}); n != 3 || err != nil {
		t.Fatalf("with room again, %d blocks are committed (%v), want 3", n, err)
	}
	mustClose(t, s)
	again := mustOpen(t, fs, opts)
	defer mustClose(t, again)
	if err := check(again); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

func TestAGroupIsNotWrittenAfterAnotherWriterHasFailed(t *testing.T) {
	t.Parallel()
	var syncs atomic.Int64
	s := mustRun(t, watchLogSyncs(func() error { syncs.Add(1); return nil }), Options{}, 2)
	defer s.Close()
	first, err := next(s, 3)
	if err != nil {
		t.Fatal(err)
	}
	syncs.Store(0)

	n, err := s.CommitAll(first, func(*Staged) *Commit {
		_ = s.fail("prune", errDisk) // CommitAll returns it
		return nil
	})
	if n != 0 || !errors.Is(err, ErrFatal) || syncs.Load() != 0 {
		t.Errorf("%d blocks with %d syncs (%v), want none and the fatal error", n, syncs.Load(), err)
	}
}

var must = require.NoError
