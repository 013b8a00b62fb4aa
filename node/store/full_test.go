package store

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/disktest"
	"github.com/posnet/posnet/node/sim/disk"
	"github.com/posnet/posnet/pkg/files/volume"
)

// lines is a log that several goroutines write.
type lines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

func TestAFlushWithoutRoomIsRepeatedNowAndThenAndHoldsCommitsBack(t *testing.T) {
	t.Parallel()
	for name, full := range map[string]error{"disk": syscall.ENOSPC, "quota": syscall.EDQUOT, "file size": syscall.EFBIG} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d, log := disk.New(), &lines{}
			s := mustRun(t, d, Options{Logger: slog.New(slog.NewTextHandler(log, nil))}, 3)
			defer mustClose(t, s)
			var tries atomic.Int64
			again := make(chan struct{}) // closed with the third
			d.Watch(&disk.Watcher{Before: func(op disk.Op) error {
				if !strings.HasSuffix(op.Path, ".sst") && !strings.HasSuffix(op.Path, ".blob") {
					return nil
				}
				if op.Kind == disk.Create && tries.Add(1) == 3 {
					close(again)
				}
				if op.Kind == disk.Write {
					return full
				}
				return nil
			}})
			began := time.Now()
			flushed, err := s.db.AsyncFlush()
			if err != nil {
				t.Fatal(err)
			}
			height := uint64(4)
			for ; err == nil; height++ {
				err = commitNext(s, height)
			}
			height--
			if !errors.Is(err, ErrNoSpace) {
				t.Fatalf("a commit whose database cannot be flushed gave %v, want %v", err, ErrNoSpace)
			}
			<-again
			if n, most := tries.Load(), 2*int64(time.Since(began)/fullPause)+3; n > most {
				t.Errorf("it made %d files in %v, want at most %d", n, time.Since(began), most)
			}
			if s := log.String(); s != "" { // the error of the commit says it
				t.Errorf("the store logs\n%s", s)
			}
			d.Watch(nil)
			<-flushed
			if err := errors.Join(commitNext(s, height), check(s)); err != nil {
				t.Errorf("with room again: %v", err)
			}
		})
	}
}

func TestNodesOfTheTreeThatFindNoRoomAreWrittenLater(t *testing.T) {
	t.Parallel()
	d := disk.New()
	opts := Options{TreeBufferHeights: 3, TreeFileBytes: 1}
	s := mustRun(t, d, opts, 4)
	var failed atomic.Int64
	d.Watch(&disk.Watcher{Before: func(op disk.Op) error {
		if op.Kind == disk.Write && strings.Contains(op.Path, spillName) && failed.Add(1) <= 5 {
			return syscall.EDQUOT
		}
		return nil
	}})
	for h := uint64(5); h <= 40; h++ {
		if err := commitNext(s, h); err != nil {
			t.Fatal(err)
		}
	}
	if failed.Load() <= 5 {
		t.Errorf("the files were written %d times, want them tried again", failed.Load())
	}
	d.Watch(nil)
	if err := check(s); err != nil {
		t.Error(err)
	}
	mustClose(t, s)
	again := mustOpen(t, d, opts)
	defer mustClose(t, again)
	if err := check(again); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

func TestAFileSystemWithoutHardLinksIsCopiedOn(t *testing.T) {
	t.Parallel()
	for _, refusal := range []syscall.Errno{syscall.EPERM, syscall.EOPNOTSUPP, syscall.ENOSYS, syscall.EMLINK} {
		d := disk.New()
		refused := atomic.Int64{}
		d.Watch(&disk.Watcher{Before: func(op disk.Op) error {
			if op.Kind == disk.Link {
				refused.Add(1)
				return refusal
			}
			return nil
		}})
		s := mustRun(t, d, Options{TreeBufferHeights: 3, TreeFileBytes: 1}, 20)
		if err := check(s); err != nil || refused.Load() == 0 {
			t.Errorf("%v: after %d links that were refused: %v", refusal, refused.Load(), err)
		}
		mustClose(t, s)
	}
}

func TestADatabaseWithoutALockAccusesNobody(t *testing.T) {
	t.Parallel()
	d := disktest.WithoutLocks{Disk: disk.New(), Err: syscall.ENOLCK}
	if _, err := Open(d, "data", Options{}); errors.Is(err, ErrLocked) || !errors.Is(err, volume.ErrNoLocks) {
		t.Errorf("got %v, want %v", err, volume.ErrNoLocks)
	}
}
