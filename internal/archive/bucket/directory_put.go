package bucket

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/posnet/posnet/pkg/files/durable"
)

const (
	// temporaryPrefix begins the name of an object that is being written.
	temporaryPrefix = ".posnet-tmp-"
	// abandonedAfter is the age at which a temporary file no longer belongs to a running writer.
	abandonedAfter = time.Hour
)

// Put never creates the root, which may be on a volume that is no longer mounted. A crash may leave a temporary file. It is
// in the root if possible, where every later Put finds it.
func (d directory) Put(_ context.Context, name string, content []byte) error {
	if err := d.checkRoot(); err != nil {
		return err
	}
	removeAbandoned(string(d)) // first, because the disk may be full

	parts := strings.Split(name, "/")
	dir := string(d)
	for _, part := range parts[:len(parts)-1] {
		dir = filepath.Join(dir, part)
		if err := makeDirectory(dir); err != nil {
			return adviseOnFile(err)
		}
	}

	err := writeVia(string(d), d.path(name), content)
	_, notRenamed := errors.AsType[*os.LinkError](err)
	if notRenamed || errors.Is(err, fs.ErrPermission) { // the directory is on another disk, or the root is not writable
		removeAbandoned(dir)
		err = writeVia(dir, d.path(name), content)
	}
	return adviseOnFile(err)
}

// writeVia writes a file by way of a temporary one in a directory. The group may read it if it may read its directory.
func writeVia(dir, path string, content []byte) error {
	mode := 0o600 | groupRights(filepath.Dir(path))&0o040
	temporary := filepath.Join(dir, temporaryPrefix+rand.Text()) // two writers may store the same object
	return durable.ReplaceVia(temporary, path, content, func(temporary string) error {
		_ = os.Chmod(temporary, mode) // some network file systems have fixed modes
		return nil
	})
}

// makeDirectory creates one directory durably, unless it exists. It gives the group the rights that it has in the parent,
// because readers and later writers may be other users of that group.
func makeDirectory(path string) error {
	parent := filepath.Dir(path)
	mode := 0o700 | groupRights(parent)
	err := os.Mkdir(path, mode.Perm())
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}

	_ = os.Chmod(path, mode) // overrides the umask; some network file systems have fixed modes
	return durable.SyncDir(parent)
}

// groupRights returns the bits of a directory's mode that concern its group, or none if it cannot be examined.
func groupRights(dir string) fs.FileMode {
	info, err := os.Stat(dir)
	if err != nil {
		return 0
	}
	return info.Mode() & (0o070 | fs.ModeSetgid)
}

// removeAbandoned removes the temporary files that killed writers have left in a directory. A failure only wastes space.
func removeAbandoned(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), temporaryPrefix) {
			continue
		}
		info, err := entry.Info()
		if err == nil && time.Since(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}
