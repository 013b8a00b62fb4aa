package store

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// fewInodes is a file system that reports some free inodes, and may refuse new files whatever it reports.
type fewInodes struct {
	vfs.FS
	free    atomic.Uint64
	refuses atomic.Bool
	refused chan struct{} // gets the first two refusals
}

func newFewInodes(free uint64) *fewInodes {
	f := &fewInodes{FS: vfs.NewMem(), refused: make(chan struct{}, 2)}
	f.free.Store(free)
	return f
}

func (f *fewInodes) FreeInodes() uint64 { return f.free.Load() }

func (f *fewInodes) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if !f.refuses.Load() {
		return f.FS.Create(name, category)
	}
	select {
	case f.refused <- struct{}{}:
	default:
	}
	return nil, syscall.ENOSPC
}

func TestADiskWithoutInodesIsFullUntilSomeAreFreed(t *testing.T) {
	t.Parallel()
	fs := newFewInodes(MinFreeInodes)
	s := mustRun(t, fs, Options{}, 2)

	fs.free.Store(MinFreeInodes - 1)
	if err := commitNext(s, 3); !errors.Is(err, ErrNoSpace) || s.HasSpace() {
		t.Fatalf("a commit gave %v, want %v; the store has space: %t", err, ErrNoSpace, s.HasSpace())
	}
	mustClose(t, s)

	fs.free.Store(MinFreeInodes/2 - 1)
	if _, err := Open(fs, "data", Options{}); !errors.Is(err, ErrNoSpace) {
		t.Fatalf("opening gave %v, want %v", err, ErrNoSpace)
	}
	fs.free.Store(MinFreeInodes / 2)
	s = mustOpen(t, fs, Options{})
	defer mustClose(t, s)

	fs.free.Store(MinFreeInodes)
	if err := errors.Join(commitNext(s, 3), check(s)); err != nil {
		t.Errorf("with inodes again: %v", err)
	}
}

func TestANewLogThatFindsNoRoomWaitsForIt(t *testing.T) {
	t.Parallel()
	fs := newFewInodes(1 << 20) // as under a quota
	s := mustRun(t, fs, Options{AwaitRoom: true}, 2)
	defer mustClose(t, s)

	fs.refuses.Store(true)
	flushed := make(chan error)
	go func() { flushed <- s.db.Flush() }() // it begins a new log
	<-fs.refused
	<-fs.refused // the first repetition
	if !s.AwaitsRoom() || s.HasSpace() {
		t.Errorf("the store awaits room: %t, and has space: %t", s.AwaitsRoom(), s.HasSpace())
	}

	fs.refuses.Store(false)
	if err := errors.Join(<-flushed, commitNext(s, 3), check(s)); err != nil {
		t.Errorf("with room again: %v", err)
	}
}
