package store

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// Unused names a file with lines about the unused columns of a payment file. They may be private, so no record has them,
// and they go with the request's directory, or when it is rejected.
type Unused string

// The files of type Unused.
const (
	UnusedColumns Unused = "unused-columns.txt"
	UnusedByRow   Unused = "unused-by-row.txt"
)

// NoteUnused writes such a file, after [Store.NoteCopy] and before [Store.Create], which makes it durable.
func (s *Store) NoteUnused(id chain.Hash, file Unused, lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	var text []byte
	for _, line := range lines {
		text = append(text, terminal.Line(line)+"\n"...)
	}
	return s.replace(s.path(id), string(file), text)
}

// ReadUnused returns the lines of such a file, or nil if it cannot be read.
func (s *Store) ReadUnused(id chain.Hash, file Unused) []string {
	text, err := s.read(s.path(id, string(file)))
	if err != nil || len(text) == 0 {
		return nil
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// DeleteUnused removes the values of unused columns from a request's directory: their files, and what the warnings in
// the origin and the notes quote. It writes nothing if there are none. A crash leaves some of them, and a repetition
// removes those.
func (s *Store) DeleteUnused(id chain.Hash) error {
	names, err := s.fs.List(s.path(id))
	if errors.Is(err, fs.ErrNotExist) { // it is retired
		return nil
	}

	hasChanged := false
	for _, name := range names {
		had, failure := s.deleteValuesIn(id, name)
		hasChanged = hasChanged || had
		if !errors.Is(failure, fs.ErrNotExist) { // another desk was faster
			err = errors.Join(err, failure)
		}
	}
	if err != nil {
		return fmt.Errorf("delete the values of unused columns: %w", err)
	}
	if !hasChanged {
		return nil
	}
	return s.Sync(id)
}

// deleteValuesIn removes or rewrites a file of a request if it has such values, and reports whether it had any.
func (s *Store) deleteValuesIn(id chain.Hash, name string) (had bool, _ error) {
	path := s.path(id, name)
	switch {
	case name == string(UnusedColumns), name == string(UnusedByRow):
		return true, s.fs.Remove(path)

	case name == originFile:
		var origin Origin
		if s.readJSON(path, &origin) != nil {
			return false, nil //nolint:nilerr // no page shows what cannot be read, and the next sweep tries again
		}
		before := origin.Report
		origin.RemoveValues()
		origin.Groups = nil // of releases up to 0.8.0
		if len(before.Groups) > 0 || !slices.Equal(origin.Notes, before.Notes) {
			return true, s.replaceJSON(s.path(id), name, origin)
		}

	case strings.HasPrefix(name, notePrefix):
		var note CopyNote
		if s.readJSON(path, &note) != nil {
			return false, nil //nolint:nilerr // as for the origin
		}
		before := slices.Clone(note.Warnings)
		for i, warning := range before {
			note.Warnings[i].Text = payroll.WithoutValues(warning.Text)
		}
		if !slices.Equal(note.Warnings, before) {
			return true, s.replaceJSON(s.path(id), name, note)
		}
	}
	return false, nil
}
