package node

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/posnet/posnet/node/textfile"
)

// liveFile is a setting in a file.
type liveFile struct {
	name   string // the name of the setting's flag
	path   string
	limit  int  // the largest size of the file, in bytes
	secret bool // the value is not logged

	skipsBadLines bool   // set applies the valid lines even if it returns an error
	frequent      bool   // it changes every few seconds, so only its first value is logged above the level debug
	fallback      string // the value that set and unreadable apply after an error, for the log; "": the old one stays

	// set applies the text of the file, or returns what is wrong with it. A file that grants access applies in part.
	set func(string) error
	// reset restores the value that the node was started with, once the file is gone. If nil, that is an error.
	reset func()
	// revoke is set for a file that grants access. It withdraws all of it when the file is gone, forbidden or too large.
	revoke func()
	// unreadable, if set, is called for a file that exists and cannot be read.
	unreadable func()

	last liveValue // the result of the last reading, to notice a change
}

// liveValue is the result of reading a file.
type liveValue struct {
	there bool // false if an optional file is missing
	value string
	fault string // the error of reading it, or ""
}

// newLiveFile returns an optional setting, whose current value is the one to which it is reset.
func newLiveFile[T any](name string, load func() T, store func(T), parse func(string) (T, error)) *liveFile {
	started := load()
	return &liveFile{
		name:  name,
		limit: maxLiveBytes,
		set: func(text string) error {
			value, err := parse(strings.TrimSpace(text))
			if err != nil {
				return err
			}
			store(value)
			return nil
		},
		reset: func() { store(started) },
	}
}

// load applies the value in the file, if that has changed.
func (f *liveFile) load() (changed bool, err error) {
	text, err := textfile.Read(f.path, f.limit)
	found := liveValue{there: true, value: strings.TrimSpace(string(text))}
	if err != nil {
		found.fault = err.Error()
	}
	if f.reset != nil && errors.Is(err, fs.ErrNotExist) {
		found, err = liveValue{}, nil
	}
	if found == f.last {
		return false, err
	}

	f.last = found
	switch {
	case !found.there:
		f.reset()
	case err == nil:
		err = f.set(string(text))
	case f.revoke != nil && isLasting(err):
		f.revoke()
	case f.unreadable != nil && exists(f.path):
		f.unreadable()
	}
	return true, err
}

// isLasting reports whether an error is that of the file itself, unlike a shortage of file descriptors.
func isLasting(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, textfile.ErrTooLarge)
}
