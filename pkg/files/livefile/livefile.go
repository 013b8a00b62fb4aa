// Package livefile keeps a value current with the files from which it is read. A file may be missing or half written
// while it is replaced, so the last valid value stays in use until there is another.
//
// The package starts no goroutine and logs nothing. Its caller decides when to reload, and what to report.
package livefile

import (
	"bytes"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Parse makes a value of the content of each file. It is called again only when that changes.
type Parse[T any] func(contents [][]byte) (T, error)

// Value is the last valid value of some files. It is safe for concurrent use.
type Value[T any] struct {
	files   []File
	parse   Parse[T]
	current atomic.Pointer[T] // never nil

	mu       sync.Mutex // held during a reload
	valid    [][]byte   // the contents that current was made of; nil until some were valid
	parsed   [][]byte   // the contents that were parsed last, valid or not
	parseErr error      // why those are invalid
	err      error      // of the last reload
	readAt   time.Time  // when the last reload ended; zero before the first
}

// Result is the outcome of a reload.
type Result[T any] struct {
	// Value is the last valid value, or the zero value if there has been none.
	Value T
	// Changed means that Value was made of other contents than the value before it.
	Changed bool
	// Err says why the files are unusable now. It is a [ReadError], or an error of [Parse].
	Err error
	// ErrChanged means that Err, which may be nil, differs from that of the reload before. It lets a caller report each
	// error, and its end, once.
	ErrChanged bool
}

// ReadError means that a file could not be read. It has the text of its cause.
type ReadError struct {
	Index int // of the file among those of the value
	Err   error
}

func (e *ReadError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *ReadError) Unwrap() error { return e.Err }

// New returns the value of one or more files. It does not read them yet.
func New[T any](parse Parse[T], files ...File) *Value[T] {
	v := &Value[T]{files: files, parse: parse}
	v.current.Store(new(T))
	return v
}

// Load is [New] for files that must be valid now.
func Load[T any](parse Parse[T], files ...File) (*Value[T], error) {
	v := New(parse, files...)
	if err := v.Reload().Err; err != nil {
		return nil, err
	}
	return v, nil
}

// Get returns the last valid value. It reads no file, and does not wait for a reload.
func (v *Value[T]) Get() T { return *v.current.Load() }

// Reload reads the files.
func (v *Value[T]) Reload() Result[T] { return v.ReloadAfter(0) }

// ReloadAfter reads the files if that was last done at least age ago. Otherwise it returns the last value and error.
func (v *Value[T]) ReloadAfter(age time.Duration) Result[T] {
	v.mu.Lock()
	defer v.mu.Unlock()

	if !v.readAt.IsZero() && time.Since(v.readAt) < age {
		return Result[T]{Value: v.Get(), Err: v.err}
	}

	changed, err := v.reload()
	result := Result[T]{Value: v.Get(), Changed: changed, Err: err, ErrChanged: !sameError(err, v.err)}
	v.err = err
	v.readAt = time.Now()
	return result
}

func (v *Value[T]) reload() (changed bool, _ error) {
	contents := make([][]byte, len(v.files))
	for i, read := range v.files {
		content, err := read()
		if err != nil {
			return false, &ReadError{Index: i, Err: err}
		}
		contents[i] = content
	}
	if slices.EqualFunc(contents, v.parsed, bytes.Equal) {
		return false, v.parseErr
	}

	value, err := v.parse(contents)
	v.parsed, v.parseErr = contents, err
	if err != nil {
		return false, err
	}

	changed = !slices.EqualFunc(contents, v.valid, bytes.Equal)
	v.valid = contents
	v.current.Store(&value)
	return changed, nil
}

func sameError(a, b error) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return a.Error() == b.Error()
}
