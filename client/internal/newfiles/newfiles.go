// Package newfiles creates many small files durably, where possible with one sync for all of them.
package newfiles

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxGroup limits the files that are open at once, and the threads that sync them.
	maxGroup = 256
	// minShared is the number of files from which they share a sync of their file system.
	minShared = 4
	// patience is for how long files wait for that sync. It also writes the data of other programs, which may be much.
	patience = 100 * time.Millisecond
)

// File is a file to create.
type File struct {
	Name    string // in its directory
	Content []byte
}

// disk makes files durable. Tests replace its functions.
type disk struct {
	syncFile       func(*os.File) error
	syncFileSystem func(dir *os.File) error // fails if any write has failed since dir was opened
	busy           atomic.Bool              // a call of syncFileSystem has not returned
}

var system = &disk{syncFile: (*os.File).Sync, syncFileSystem: syncFileSystem}

// Create writes files that must not exist yet, and returns an error, or nil, for each. Without an error, the content is
// durable. The names are not, until the directory is synced. A failure or a crash may leave a file with any content.
func Create(dir string, files []File, mode fs.FileMode) []error {
	var results []error
	for group := range slices.Chunk(files, maxGroup) {
		results = append(results, system.create(dir, group, mode)...)
	}
	return results
}

func (d *disk) create(dir string, files []File, mode fs.FileMode) []error {
	var shared *os.File // nil: each file is synced by itself
	if len(files) >= minShared {
		shared, _ = os.Open(dir) // before the writes, so that its sync reports their failures
	}

	opened := make([]*os.File, len(files))
	results := make([]error, len(files))
	for i, file := range files {
		opened[i], results[i] = write(filepath.Join(dir, file.Name), file.Content, mode)
	}

	if shared == nil || !d.syncTogether(shared) {
		d.syncEach(opened, results)
	}

	for i, f := range opened {
		if f != nil {
			results[i] = errors.Join(results[i], f.Close())
		}
	}
	return results
}

// write returns the open file, or nil and an error.
func write(path string, content []byte, mode fs.FileMode) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return nil, err
	}
	if _, err := f.Write(content); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// syncTogether reports whether it has synced the file system of a directory in time. It closes the directory.
func (d *disk) syncTogether(dir *os.File) bool {
	if !d.busy.CompareAndSwap(false, true) { // a sync that began earlier may miss these files
		dir.Close()
		return false
	}

	done := make(chan error, 1)
	go func() {
		err := d.syncFileSystem(dir)
		dir.Close()
		d.busy.Store(false)
		done <- err
	}()

	select {
	case err := <-done:
		return err == nil // after a failure, each file's own sync shows whether it is concerned
	case <-time.After(patience):
		return false
	}
}

// syncEach syncs the files that are not nil, and sets their results. A disk merges concurrent syncs in part.
func (d *disk) syncEach(files []*os.File, results []error) {
	var all sync.WaitGroup
	for i, f := range files {
		if f != nil {
			all.Go(func() { results[i] = d.syncFile(f) })
		}
	}
	all.Wait()
}
