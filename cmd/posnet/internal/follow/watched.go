package follow

import (
	"bytes"

	"github.com/posnet/posnet/node/textfile"
)

// watched is the last valid content of a file that may change while the command runs.
type watched[T any] struct {
	value T

	path   string
	limit  int // in bytes
	parse  func(path string, text []byte) (T, error)
	isPipe bool

	text    []byte // of value
	problem string // why the last reading has failed; empty if it has not
}

// watch reads a file for the first time.
func watch[T any](path string, limit int, parse func(path string, text []byte) (T, error)) (*watched[T], error) {
	w := &watched[T]{path: path, limit: limit, parse: parse, isPipe: textfile.IsPipe(path)}
	if _, err := w.read(); err != nil {
		return nil, err
	}
	return w, nil
}

// refresh reads the file again, unless it is a pipe, and reports whether the value has changed. It returns the same error
// only once in a row.
func (w *watched[T]) refresh() (changed bool, err error) {
	if w.isPipe {
		return false, nil
	}

	known := w.problem
	w.problem = ""
	changed, err = w.read()
	if err != nil {
		w.problem = err.Error()
	}
	if w.problem == known {
		return changed, nil
	}
	return changed, err
}

func (w *watched[T]) read() (changed bool, err error) {
	text, err := textfile.Read(w.path, w.limit)
	if err != nil {
		return false, err
	}
	if len(w.text) > 0 && bytes.Equal(text, w.text) {
		return false, nil
	}

	value, err := w.parse(w.path, text)
	if err != nil {
		return false, err
	}
	w.value = value
	w.text = text
	return true, nil
}
