//go:build unix

package outbox

import (
	"os"

	"golang.org/x/sys/unix"
)

// statusChangedAt returns the time of a file's last change, in Unix nanoseconds. No program can set it back.
func statusChangedAt(f *os.File) (int64, error) {
	var stat unix.Stat_t
	err := unix.Fstat(int(f.Fd()), &stat)
	return stat.Ctim.Nano(), err
}
