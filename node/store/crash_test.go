//go:build !race || full

package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// crash is the disk as a crash before one write operation would leave it.
type crash struct {
	fs      *vfs.MemFS
	op      string
	acked   int64 // the tip acknowledged before; -1 before the genesis
	started int64 // the last commit begun before
}

// Crash before every write operation of a run of commits, prunings and a removal of old blocks, with
// none, half and all of what was not synced: the store opens, is at a tip that
// was begun and not below one that was acknowledged, holds exactly that tip's
// content, and continues. With -short every fourth crash is tried.
func TestACrashAtAnyWriteLeavesABlockWholeOrAbsent(t *testing.T) {
	t.Parallel()
	const height = 16
	// Small tables make the run flush, compact and change logs.
	opts := Options{MemTableBytes: 64 << 10, TreeCacheBytes: 16 << 10, TreeBufferHeights: 3}
	files := opts // the tree goes there
	files.TreeFileBytes = 1
	uneven := files // generations end at other heights
	uneven.TreeBufferHeights, uneven.TreeBufferSeed = 8, 1
	for _, run := range []struct {
		unsynced int
		opts     Options
		name     string
		together int64 // blocks in each commit
	}{
		{0, opts, "", 1}, {50, opts, "", 1}, {100, opts, "", 1},
		{0, files, " and files", 1}, {50, files, " and files", 1}, {100, files, " and files", 1},
		{50, opts, " and groups", 2}, {0, files, " and files and groups", 4},
		{50, uneven, " and files and shortened generations", 1},
	} {
		unsynced, opts := run.unsynced, run.opts
		t.Run(fmt.Sprintf("with %d%% of what was not synced%s", unsynced, run.name), func(t *testing.T) {
			t.Parallel()
			crashes := record(t, opts, height, unsynced, run.together)
			t.Logf("%d crashes", len(crashes))
			if len(crashes) < 60 {
				t.Fatalf("only %d write operations were seen", len(crashes))
			}
			writes := []string{".log", ".sst", ".blob", "MANIFEST"}
			if opts.TreeFileBytes == 1 {
				writes = append(writes, spillName)
			}
			for _, file := range writes {
				if !slices.ContainsFunc(crashes, func(c crash) bool { return strings.Contains(c.op, file) }) {
					t.Errorf("no crash before an operation on a %s file", file)
				}
			}
			halves := 0
			for i, c := range crashes {
				if testing.Short() && i%4 != 0 {
					continue
				}
				tip, err := recoverFrom(c, opts)
				if err != nil {
					t.Fatalf("crash %d, before %s, tip acknowledged %d, commit begun %d: %v", i, c.op, c.acked, c.started, err)
				}
				if tip < c.started {
					halves++
				}
			}
			if unsynced == 0 && halves == 0 {
				t.Error("no crash fell into a commit")
			}
		})
	}
}

// With 100 % of what was not synced, a crash is that of kill -9. With -short every fourth crash is tried.
func TestACrashAtAnyWriteOfReclaimingKeepsTheRootAndTheStoreStillShrinks(t *testing.T) {
	t.Parallel()
	for _, unsynced := range []int{0, 50, 100} {
		t.Run(fmt.Sprintf("with %d%% of what was not synced", unsynced), func(t *testing.T) {
			t.Parallel()
			mem := &cloneFS{MemFS: vfs.NewCrashableMem()}
			loss := vfs.CrashCloneCfg{UnsyncedDataPercent: unsynced, RNG: rand.New(rand.NewPCG(1, 2))}

			// Each crash is a copy of the whole disk, and all of them together take gigabytes. So a write waits until the
			// test has checked the crash before the previous write.
			crashes := make(chan *vfs.MemFS)
			var mu sync.Mutex
			recording := &errorfs.Toggle{Injector: errorfs.InjectorFunc(func(op errorfs.Op) error {
				if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
					mu.Lock()
					defer mu.Unlock()
					crashes <- mem.CrashClone(loss)
				}
				return nil
			})}
			s, all := bloatedStore(t, errorfs.Wrap(mem, recording))
			root := s.Root()

			recording.On()
			go func() {
				defer close(crashes)
				if err := errors.Join(pruneAndReclaim(t.Context(), s), s.Close()); err != nil {
					t.Error(err)
				}
			}()
			defer func() {
				for range crashes { // lets the store finish after a failed check
					continue
				}
			}()

			seen := 0
			for disk := range crashes {
				if !testing.Short() || seen%4 == 0 {
					s := mustOpen(t, disk, oftenWritten)
					if got := s.Root(); got != root {
						t.Errorf("after crash %d the root is %s, want %s", seen, got, root)
					}
					wantReclaimed(t, s, all)
					mustClose(t, s)
				}
				seen++
			}
			t.Logf("%d crashes", seen)
			if seen < 40 {
				t.Fatalf("only %d write operations were seen", seen)
			}
		})
	}
}

func pruneAndReclaim(ctx context.Context, s *Store) error {
	for {
		more, err := s.Prune(1)
		if err != nil {
			return err
		}
		if !more {
			return s.ReclaimTree(ctx)
		}
	}
}

// cloneFS is a MemFS that may be cloned while it is in use. MemFS takes its read lock twice in Link, Lock and ReuseForWrite, and
// deadlocks if CrashClone asks for the write lock in between.
type cloneFS struct {
	*vfs.MemFS
	mu sync.Mutex
}

func (c *cloneFS) CrashClone(cfg vfs.CrashCloneCfg) *vfs.MemFS {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.MemFS.CrashClone(cfg)
}

func (c *cloneFS) Link(from, to string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.MemFS.Link(from, to)
}

func (c *cloneFS) Lock(name string) (io.Closer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.MemFS.Lock(name)
}

func (c *cloneFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.MemFS.ReuseForWrite(from, to, category)
}

// record runs the script and takes a crash before every write operation.
func record(t *testing.T, opts Options, height uint64, unsynced int, together int64) []crash {
	t.Helper()
	mem := &cloneFS{MemFS: vfs.NewCrashableMem()}
	var acked, started atomic.Int64
	acked.Store(-1)
	started.Store(-1)
	var mu sync.Mutex
	var crashes []crash
	rng := rand.New(rand.NewPCG(1, uint64(unsynced)))
	fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			mu.Lock()
			defer mu.Unlock()
			c := crash{op: fmt.Sprintf("operation %d on %s", op.Kind, op.Path), acked: acked.Load()}
			c.fs = mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsynced, RNG: rng})
			c.started = started.Load()
			crashes = append(crashes, c)
		}
		return nil
	}))
	s := mustOpen(t, fs, opts)
	started.Store(0)
	if err := initialize(s); err != nil {
		t.Fatal(err)
	}
	acked.Store(0)
	for h := together; h <= int64(height); h += together {
		started.Store(h)
		if _, err := commitGroup(s, uint64(h-together+1), uint64(h), func() {}); err != nil {
			t.Fatal(err)
		}
		acked.Store(h)
		if _, err := s.Prune(3); err != nil {
			t.Fatal(err)
		}
		if h == 8 {
			if _, err := s.DropBlocks(5, scripted); err != nil {
				t.Fatal(err)
			}
		}
	}
	mustClose(t, s)
	mu.Lock()
	defer mu.Unlock()
	return crashes
}

// recoverFrom opens what a crash left, checks it, and commits one block more.
func recoverFrom(c crash, opts Options) (tip int64, err error) {
	s, err := Open(c.fs, "data", opts)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	tip = -1
	if s.Initialized() {
		t, err := s.Tip()
		if err != nil {
			return 0, err
		}
		tip = int64(t.Height)
	}
	if tip < c.acked || tip > c.started {
		return tip, fmt.Errorf("the tip is %d", tip)
	}
	if tip < 0 {
		return tip, errors.Join(initialize(s), check(s))
	}
	err = errors.Join(check(s), commitNext(s, uint64(tip)+1))
	if err == nil {
		_, err = s.Prune(0)
	}
	return tip, errors.Join(err, check(s))
}
