//go:build linux || darwin

package keys

import "syscall"

// isMountedReadOnly reports whether the file system of a file forbids every change, also that of a mode.
func isMountedReadOnly(path string) bool {
	const readOnly = 1 // ST_RDONLY on Linux, MNT_RDONLY on macOS

	var fs syscall.Statfs_t
	err := syscall.Statfs(path, &fs)
	return err == nil && fs.Flags&readOnly != 0
}
