package store

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
)

const (
	directoryMode = 0o700
	// maxFileBytes is above the size of any file that a desk writes.
	maxFileBytes = 32 << 20
	// usualFileBytes is room for the record of a single payment, so that one system call reads it.
	usualFileBytes = 4 << 10
	// minProbeBytes is about the space that the files of one payment take.
	minProbeBytes = 16 << 10
)

// prepare makes the store's directory durable, and tries a write.
func (s *Store) prepare() error {
	if err := s.makeDir(s.dir); err != nil {
		return err
	}
	probe, err := s.writeTemporary(s.dir, nil)
	if err != nil {
		return err
	}
	return errors.Join(s.fs.Remove(probe), s.removeRetired(), s.syncDir(s.fs.PathDir(s.dir)))
}

// Probe writes a file and removes it. The file is as large as the last one that was refused, so a disk that has room
// only for small requests does not count as repaired. A crash leaves a temporary file, which readers ignore.
func (s *Store) Probe() error {
	refused := s.refusedBytes.Load()
	content := make([]byte, max(refused, minProbeBytes))
	_, _ = rand.Read(content) // it never fails; zeros take no space on a disk that compresses

	probe, err := s.writeTemporary(s.dir, content)
	if err != nil {
		return err
	}
	s.refusedBytes.CompareAndSwap(refused, 0)
	return s.fs.Remove(probe)
}

// makeDir creates a directory and those above it, and syncs the name of each that was missing.
func (s *Store) makeDir(dir string) error {
	_, err := s.fs.Stat(dir)
	parent := s.fs.PathDir(dir)
	if !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return err
	}

	if err := s.makeDir(parent); err != nil {
		return err
	}
	if err := s.fs.MkdirAll(dir, directoryMode); err != nil {
		return err
	}
	return s.syncDir(parent)
}

// write makes a file of a request durable.
func (s *Store) write(id chain.Hash, name string, text []byte) error {
	if err := s.revive(id); err != nil {
		return err
	}
	if err := s.replace(s.path(id), name, text); err != nil {
		return err
	}
	return s.Sync(id)
}

// replace makes a whole file visible. It is durable once its directory is synced.
func (s *Store) replace(dir, name string, text []byte) error {
	if err := s.Err(); err != nil {
		return err
	}
	temporary, err := s.writeTemporary(dir, text)
	if err != nil {
		s.refusedBytes.Store(int64(len(text)))
		return fmt.Errorf("write %s: %w", name, err)
	}
	if err := s.fs.Rename(temporary, s.fs.PathJoin(dir, name)); err != nil {
		return errors.Join(fmt.Errorf("write %s: %w", name, err), s.fs.Remove(temporary))
	}
	return nil
}

// writeTemporary returns the path of a new, synced file. After a failure there is none, so its sync is never retried.
func (s *Store) writeTemporary(dir string, text []byte) (string, error) {
	path := s.fs.PathJoin(dir, rand.Text()+".tmp")
	file, err := s.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return "", err
	}

	_, err = file.Write(slices.Clone(text)) // a vfs.File may change what it is given
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return "", errors.Join(err, s.fs.Remove(path))
	}
	return path, nil
}

// Sync makes all visible files of a request durable.
func (s *Store) Sync(id chain.Hash) error {
	if err := s.Err(); err != nil {
		return err
	}
	err := s.syncDir(s.path(id))
	if errors.Is(err, fs.ErrNotExist) { // it is retired
		err = s.syncDir(s.recordsPath())
	}
	if err != nil {
		return err
	}
	return s.syncDir(s.dir)
}

func (s *Store) syncDir(path string) error {
	dir, err := s.fs.OpenDir(path)
	if err != nil {
		return fmt.Errorf("sync a directory: %w", err)
	}
	defer dir.Close()

	if err := dir.Sync(); err != nil {
		err = fmt.Errorf("sync %s: %w; check the disk, and start the desk again", path, err)
		s.failed.CompareAndSwap(nil, &err)
		return err
	}
	return nil
}

// read returns the content of a file, which is cut off if it is too large.
func (s *Store) read(path string) ([]byte, error) {
	file, err := s.fs.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	content := bytes.NewBuffer(make([]byte, 0, usualFileBytes))
	_, err = content.ReadFrom(io.LimitReader(file, maxFileBytes))
	return content.Bytes(), err
}

func (s *Store) changedAt(path string) time.Time {
	info, err := s.fs.Stat(path)
	if err != nil {
		return time.Now()
	}
	return info.ModTime()
}
