//go:build unix

package volume

import (
	"io"
	"io/fs"
	"os"
	"syscall"
)

const errLocked = syscall.EAGAIN

func ownerOf(info fs.FileInfo) (uid int, ok bool) {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(s.Uid), true
	}
	return 0, false
}

// Allocated returns the bytes that a file occupies on disk, including preallocated space.
func Allocated(info fs.FileInfo) uint64 {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return uint64(s.Blocks) * 512
	}
	return uint64(info.Size())
}

// LockHolder returns the ID of the process that has locked path, or 0 if none is known. If the holder calls it, it loses the lock.
func LockHolder(path string) int {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer f.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart}
	if syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &lock) != nil || lock.Type == syscall.F_UNLCK {
		return 0
	}
	return int(lock.Pid)
}

// MaxOpenFiles returns how many files this process may open, or 0 if that is unknown.
func MaxOpenFiles() uint64 {
	var limit syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit)
	return limit.Max // Go programs raise the soft limit to the hard one when they start
}

// countInodes returns what the file system of dir reports, or zeros.
func countInodes(dir string) (free, total uint64) {
	var stat syscall.Statfs_t
	if syscall.Statfs(dir, &stat) != nil {
		return 0, 0
	}
	return stat.Ffree, stat.Files
}
