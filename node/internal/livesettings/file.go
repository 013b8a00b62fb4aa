package livesettings

import (
	"errors"
	"io/fs"
	"os"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// settingFile is a setting in a file.
type settingFile struct {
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

	last reading // the result of the last reading, to notice a change
}

// reading is the result of reading a file.
type reading struct {
	present   bool // false if an optional file is missing
	value     string
	readError string // the error of reading it, or ""
}

// newSettingFile returns an optional setting, whose current value is the one to which it is reset.
func newSettingFile[T any](name string, load func() T, store func(T), parse func(string) (T, error)) *settingFile {
	started := load()
	return &settingFile{
		name:  name,
		limit: maxFileBytes,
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
func (f *settingFile) load() (changed bool, err error) {
	text, err := textfile.Read(f.path, f.limit)
	found := reading{present: true, value: strings.TrimSpace(string(text))}
	if err != nil {
		found.readError = err.Error()
	}
	if f.reset != nil && errors.Is(err, fs.ErrNotExist) {
		found, err = reading{}, nil
	}
	if found == f.last {
		return false, err
	}

	f.last = found
	switch {
	case !found.present:
		f.reset()
	case err == nil:
		err = f.set(string(text))
	case f.revoke != nil && isPermanent(err):
		f.revoke()
	case f.unreadable != nil && f.exists():
		f.unreadable()
	}
	return true, err
}

// isPermanent reports whether an error is that of the file itself, unlike a shortage of file descriptors.
func isPermanent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, textfile.ErrTooLarge)
}

func (f *settingFile) exists() bool {
	_, err := os.Stat(f.path)
	return err == nil
}
