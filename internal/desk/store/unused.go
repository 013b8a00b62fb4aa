package store

import (
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/terminal"
)

// Unused names a file with lines about the unused columns of a payment file. They may be private, so no record has them,
// and they go with the request's directory.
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
