package newfiles

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// syncFileSystem calls syncfs where that promises as much as fsync. With FUSE, for example, it may write nothing.
func syncFileSystem(dir *os.File) error {
	fd := int(dir.Fd())
	var stat unix.Statfs_t
	if err := unix.Fstatfs(fd, &stat); err != nil {
		return err
	}

	kind := uint32(stat.Type)
	isLocal := kind == unix.EXT4_SUPER_MAGIC || kind == unix.XFS_SUPER_MAGIC || kind == unix.BTRFS_SUPER_MAGIC
	if !isLocal || !syncfsReportsErrors() {
		return errors.ErrUnsupported
	}
	return unix.Syncfs(fd)
}

// syncfsReportsErrors is true from Linux 5.17 on. Before 5.8 the call hid failed writes of data, and then those of
// the file system's own records.
var syncfsReportsErrors = sync.OnceValue(func() bool {
	var name unix.Utsname
	if unix.Uname(&name) != nil {
		return false
	}

	var major, minor int
	_, err := fmt.Sscanf(unix.ByteSliceToString(name.Release[:]), "%d.%d", &major, &minor)
	return err == nil && (major > 5 || major == 5 && minor >= 17)
})
