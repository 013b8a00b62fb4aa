//go:build unix

package outbox

import (
	"io/fs"
	"os"
	"syscall"
)

// adoptGroup gives a file the group of its directory, as the setgid bit would.
func adoptGroup(path string, dir fs.FileInfo) {
	if stat, ok := dir.Sys().(*syscall.Stat_t); ok {
		_ = os.Lchown(path, -1, int(stat.Gid))
	}
}
