// Package durable writes small files so that they survive a crash or a power cut.
package durable

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// Create writes a file that must not exist yet, and syncs its content. After a failure there is none.
func Create(path string, content []byte, mode fs.FileMode) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// Replace is [ReplaceVia] for a file that has one writer. The next call removes a temporary file that a crash has left.
func Replace(path string, content []byte) error {
	temporary := path + ".tmp"
	_ = os.Remove(temporary) // if it remains, Create says so
	return ReplaceVia(temporary, path, content, nil)
}

// ReplaceVia writes a new temporary file and renames it to path. A crash leaves the old content or the new one, and
// perhaps the temporary file. Only the owner can read the file, unless share, which may be nil, changes that.
func ReplaceVia(temporary, path string, content []byte, share func(temporary string) error) error {
	if err := Create(temporary, content, 0o600); err != nil {
		return err
	}
	if share != nil {
		if err := share(temporary); err != nil {
			return errors.Join(err, os.Remove(temporary))
		}
	}
	if err := os.Rename(temporary, path); err != nil {
		return errors.Join(err, os.Remove(temporary))
	}
	return SyncDir(filepath.Dir(path))
}

// SyncDir makes the names in a directory durable. It does nothing on Windows, which cannot sync a directory.
func SyncDir(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
