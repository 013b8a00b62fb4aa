package volume_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/disktest"
	"github.com/posnet/posnet/node/sim/disk"
	"github.com/posnet/posnet/pkg/files/volume"
)

func TestEveryWayToHaveNoRoomIsAFullDisk(t *testing.T) {
	t.Parallel()
	for _, full := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG} {
		if !volume.IsFull(fmt.Errorf("write: %w", &fs.PathError{Op: "write", Path: "x", Err: full})) {
			t.Errorf("%v is no full disk", full)
		}
	}
	for _, other := range []error{nil, syscall.EIO, syscall.EROFS, errors.New("no space")} {
		if volume.IsFull(other) {
			t.Errorf("%v is a full disk", other)
		}
	}
}

func TestALockIsHeldOnce(t *testing.T) {
	t.Parallel()
	for name, where := range map[string]struct {
		fs  vfs.FS
		dir string
	}{"a real disk": {vfs.Default, t.TempDir()}, "memory": {vfs.NewMem(), ""}, "the simulated disk": {disk.New(), ""}} {
		path := filepath.Join(where.dir, "LOCK")
		lock, err := volume.Lock(where.fs, path)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if _, err := volume.Lock(where.fs, path); !errors.Is(err, volume.ErrInUse) {
			t.Errorf("%s gives a held lock with %v, want %v", name, err, volume.ErrInUse)
		}
		if err := lock.Close(); err != nil {
			t.Error(err)
		}
		if lock, err = volume.Lock(where.fs, path); err != nil {
			t.Errorf("%s keeps a lock that was released: %v", name, err)
		} else if err := lock.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestAFileSystemWithoutLocksAccusesNobody(t *testing.T) {
	t.Parallel()
	for _, cause := range []syscall.Errno{syscall.ENOLCK, syscall.EOPNOTSUPP, syscall.ENOSYS, syscall.EINVAL} {
		d := disktest.WithoutLocks{Disk: disk.New(), Err: cause}
		if _, err := volume.Lock(d, "LOCK"); !errors.Is(err, volume.ErrNoLocks) || errors.Is(err, volume.ErrInUse) || !errors.Is(err, cause) {
			t.Errorf("%v gives %v, want %v", cause, err, volume.ErrNoLocks)
		}
	}
	if _, err := volume.Lock(vfs.Default, filepath.Join(t.TempDir(), "missing", "LOCK")); !errors.Is(err, os.ErrNotExist) || errors.Is(err, volume.ErrNoLocks) {
		t.Errorf("a directory that is not there gives %v", err)
	}
}

func TestWhatAFileSystemDoesNotHaveIsNoFailure(t *testing.T) {
	t.Parallel()
	for _, c := range []syscall.Errno{syscall.EPERM, syscall.EOPNOTSUPP, syscall.ENOSYS} {
		if !volume.IsUnsupported(&os.LinkError{Op: "link", Err: c}) {
			t.Errorf("%v is a failure", c)
		}
	}
	for _, c := range []error{nil, syscall.EIO, syscall.EACCES, syscall.ENOSPC} {
		if volume.IsUnsupported(c) {
			t.Errorf("%v is no failure", c)
		}
	}
}
