// Package newfiles creates many small files durably.
//
// Each file has its own sync. One syncfs for all would take less CPU time, but it also writes the data of every other
// program on the file system, and a caller cannot tell how much that is.
package newfiles

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
)

// maxGroup limits the files that are open at once, and the threads that sync them.
const maxGroup = 256

// File is a file to create.
type File struct {
	Name    string // in its directory
	Content []byte
}

// Create writes files that must not exist yet, and returns an error, or nil, for each. Without an error, the content is
// durable. The names are not, until the directory is synced. A failure or a crash may leave a file with any content.
func Create(dir string, files []File, mode fs.FileMode) []error {
	var results []error
	for group := range slices.Chunk(files, maxGroup) {
		results = append(results, create(dir, group, mode, (*os.File).Sync)...)
	}
	return results
}

// create writes all files before it syncs the first, so that a journaling file system commits them together. A disk
// also merges concurrent syncs in part.
func create(dir string, files []File, mode fs.FileMode, syncFile func(*os.File) error) []error {
	opened := make([]*os.File, len(files))
	results := make([]error, len(files))
	for i, file := range files {
		opened[i], results[i] = write(filepath.Join(dir, file.Name), file.Content, mode)
	}

	var all sync.WaitGroup
	for i, f := range opened {
		if f != nil {
			all.Go(func() { results[i] = errors.Join(syncFile(f), f.Close()) })
		}
	}
	all.Wait()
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
