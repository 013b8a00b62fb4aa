package store

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// CopyNote says what the desk knew when it stored a copy. Release 0.5.0 has written none.
type CopyNote struct {
	Time    time.Time      `json:"time"`
	Signers []chain.Signer `json:"signers,omitempty"` // whose approvals the copy has
	// Names are from the address book: those of the signers, and with the first copy those of all parties.
	Names map[chain.Address]string `json:"names,omitempty"`
	// Warnings are those that the request had when these approvals were added. Release 0.6.0 has written none.
	Warnings []review.Warning `json:"warnings,omitempty"`
	// PaidRows are those of which the warnings said that their invoices are paid.
	PaidRows []int `json:"paidRows,omitempty"`
}

// NoteCopy writes the note of a copy that is about to be stored, which makes both durable. Readers ignore a note
// without its copy.
func (s *Store) NoteCopy(id chain.Hash, text []byte, note CopyNote) error {
	if err := s.fs.MkdirAll(s.path(id), directoryMode); err != nil {
		return fmt.Errorf("store a request: %w", err)
	}
	return s.replaceJSON(s.path(id), noteName(chain.Sum(text)), note)
}

// CopyNotes returns the readable notes of a request's copies, the oldest first.
func (s *Store) CopyNotes(record Record) (notes []CopyNote) {
	for _, digest := range record.Copies {
		var note CopyNote
		if s.readJSON(s.path(record.ID, noteName(digest)), &note) == nil {
			notes = append(notes, note)
		}
	}
	slices.SortFunc(notes, func(a, b CopyNote) int { return a.Time.Compare(b.Time) })
	return notes
}

func noteName(digest chain.Hash) string { return notePrefix + digest.String() + ".json" }
