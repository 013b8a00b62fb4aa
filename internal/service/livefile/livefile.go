// Package livefile keeps a value current with the files from which it is read.
package livefile

import (
	"bytes"
	"log/slog"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/textfile"
)

// Source says where a value comes from.
type Source[T any] struct {
	Flag     string // what the log calls the files
	Paths    []string
	MaxBytes int // of each file
	// Parse gets the content of each file. It is called again only when that changes.
	Parse func(contents [][]byte) (T, error)
	Log   *slog.Logger
}

// Value is what some files say. It reads them at each use, so a change has its effect at once. A pipe is read only
// once. It is safe for concurrent use.
type Value[T any] struct {
	source Source[T]
	isPipe []bool

	mu       sync.Mutex
	contents [][]byte // that were parsed last; nil before that
	value    T        // the last valid one
	invalid  error    // why the contents are not valid
	logged   string   // the last fault in the log, or ""
}

// Load reads the files for the first time. They must be valid.
func Load[T any](source Source[T]) (*Value[T], error) {
	v := &Value[T]{source: source}
	for _, path := range source.Paths {
		v.isPipe = append(v.isPipe, textfile.IsPipe(path))
	}
	if _, err := v.reload(); err != nil {
		return nil, err
	}
	return v, nil
}

// Current returns the last valid value, and an error if the files are invalid or unreadable now.
func (v *Value[T]) Current() (T, error) {
	v.mu.Lock()
	defer v.mu.Unlock()

	changed, err := v.reload()
	switch {
	case err == nil && (changed || v.logged != ""):
		v.source.Log.Info("file read again", "flag", v.source.Flag)
		v.logged = ""
	case err != nil && err.Error() != v.logged:
		v.source.Log.Warn("a file has become invalid", "flag", v.source.Flag, "error", err)
		v.logged = err.Error()
	}
	return v.value, err
}

func (v *Value[T]) reload() (changed bool, _ error) {
	contents, err := v.read()
	if err != nil {
		return false, err
	}
	if slices.EqualFunc(contents, v.contents, bytes.Equal) {
		return false, v.invalid
	}

	v.contents = contents
	value, err := v.source.Parse(contents)
	v.invalid = err
	if err == nil {
		v.value = value
	}
	return true, err
}

func (v *Value[T]) read() ([][]byte, error) {
	var contents [][]byte
	for i, path := range v.source.Paths {
		if v.isPipe[i] && v.contents != nil {
			contents = append(contents, v.contents[i])
			continue
		}
		content, err := textfile.ReadBytes(path, v.source.MaxBytes)
		if err != nil {
			return nil, err
		}
		contents = append(contents, content)
	}
	return contents, nil
}
