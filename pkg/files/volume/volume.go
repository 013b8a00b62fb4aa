// Package volume classifies the errors of file systems, which name the same thing differently. A data directory may be on a local disk, a
// share of one, or a network file system.
package volume

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/pkg/program/terminal"
)

var (
	// ErrInUse means that another process, or another part of this one, holds the lock.
	ErrInUse = errors.New("locked by another process")
	// ErrNoLocks means that the file system gives no locks, so no holder is known.
	ErrNoLocks = errors.New("the file system gives no lock: use a local disk or a volume of block storage, or mount the share with its locks")
)

// IsFull reports whether an error means that there is no space left to write: on the disk, in the quota of a user or project, or below the
// largest size of a file that the process may write.
func IsFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || errors.Is(err, syscall.EFBIG)
}

// Lock takes the lock of the file at path, making the file. The kernel releases it when the process ends, however that ends.
//
// Errors: ErrInUse, ErrNoLocks, or why the file cannot be made.
func Lock(fsys vfs.FS, path string) (io.Closer, error) {
	lock, err := fsys.Lock(path)
	switch noFile := new(fs.PathError); {
	case err == nil:
		return lock, nil
	case errors.As(err, &noFile): // the lock itself has no path
		return nil, err
	case errors.Is(err, errLocked) || errors.Is(err, syscall.EACCES) ||
		strings.Contains(err.Error(), "lock held by current process"): // Pebble has no error of its own for that
		return nil, fmt.Errorf("%s: %w (%w)", path, ErrInUse, err)
	}
	return nil, fmt.Errorf("%s: %w (%w)", path, ErrNoLocks, err)
}

// IsUnsupported reports whether the file system lacks what was asked for, such as hard links or file permissions. Linux reports that the
// operation is not permitted.
func IsUnsupported(err error) bool {
	return errors.Is(err, syscall.EPERM) || errors.Is(err, errors.ErrUnsupported)
}

// ExplainPermission adds the owner of the directory and the user of this process to a permission error. A new Docker volume, for example,
// belongs to root. Other errors are returned as they are.
func ExplainPermission(err error, dir string) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	info, statErr := os.Stat(dir)
	if statErr != nil {
		return err
	}
	owner, ok := ownerOf(info)
	if uid := os.Getuid(); ok && owner != uid {
		return fmt.Errorf("%w: the directory %s belongs to user %d, and posnet runs as user %d: make it the owner with `%s`",
			err, dir, owner, uid, terminal.Command("chown", "-R", strconv.Itoa(uid), terminal.Path(dir)))
	}
	return err
}
