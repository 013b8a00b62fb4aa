package outbox

import (
	"io/fs"
	"os"
)

// share gives a file or directory to the users who may write to the outbox's directory, whatever the umask is. Only its
// owner can do that, so errors are ignored.
func (b *Box) share(path string) {
	outbox, err := os.Stat(b.dir)
	if err != nil {
		return
	}
	info, err := os.Lstat(path)
	if err != nil || info.Mode()&fs.ModeSymlink != 0 {
		return
	}

	mode := fs.FileMode(0o700)
	if outbox.Mode()&0o020 != 0 {
		mode |= 0o070
		adoptGroup(path, outbox)
	}
	if outbox.Mode()&0o002 != 0 {
		mode |= 0o007
	}
	if !info.IsDir() {
		mode &^= 0o111
	}
	if info.Mode().Perm() != mode {
		_ = os.Chmod(path, mode)
	}
}
