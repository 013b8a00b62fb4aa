package volume

import (
	"io/fs"
	"syscall"
)

const errLocked = syscall.Errno(32) // ERROR_SHARING_VIOLATION

func ownerOf(fs.FileInfo) (uid int, ok bool) { return 0, false }

// Allocated returns the size of a file in bytes.
func Allocated(info fs.FileInfo) uint64 { return uint64(info.Size()) }

// LockHolder returns 0: the holder of a lock is unknown.
func LockHolder(string) int { return 0 }

// MaxOpenFiles returns the fixed limit of handles per process.
func MaxOpenFiles() uint64 { return 1 << 24 }

// countInodes returns zeros: there are no such counts.
func countInodes(string) (free, total uint64) { return 0, 0 }
