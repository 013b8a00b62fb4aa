package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// InodeCounter is a file system other than [vfs.Default] that limits the number of its files, as those of tests do.
type InodeCounter interface {
	FreeInodes() uint64
}

// FreeInodes returns how many more files fit on the file system of dir, or of its parent if dir is missing. known is
// false if the file system reports no such limit, as Btrfs and many network file systems do.
func FreeInodes(fsys vfs.FS, dir string) (free uint64, known bool) {
	if counter, ok := fsys.(InodeCounter); ok {
		return counter.FreeInodes(), true
	}
	if fsys != vfs.Default {
		return 0, false
	}

	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		dir = filepath.Dir(dir)
	}
	return freeInodes(dir, countInodes)
}

// freeInodes interprets the counts of a file system. A total of 0 means that there are none.
func freeInodes(dir string, count func(dir string) (free, total uint64)) (free uint64, known bool) {
	free, total := count(dir)
	if total == 0 || free > 0 {
		return free, total > 0
	}

	// Some file systems count only the inodes in use, and always report none as free. A node there must not pause for
	// ever, so the claim is tested. A crash may leave the empty file behind.
	probe, err := os.CreateTemp(dir, "inode-probe-")
	if err != nil {
		return 0, IsFull(err)
	}
	_ = probe.Close()
	_ = os.Remove(probe.Name())

	free, _ = count(dir) // inodes may just have been freed
	return free, free > 0
}
