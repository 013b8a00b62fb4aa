package store

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	lossesFile  = "losses.json"
	checkedFile = "checked.json"
)

// Check is the result of comparing a request with a chain that has lost blocks.
type Check struct {
	// Losses are those that the chain had at the time.
	Losses api.Losses `json:"losses,omitempty"`
	// Lost means that the chain lacked the request, and that no person has asked to send it again since.
	Lost bool `json:"lost,omitempty"`
	// FirstHeight is the first lost height if the request is lost. It is 0 if the nodes have published none.
	FirstHeight uint64 `json:"firstHeight,omitempty"`
	// NameCancelled means that a cancellation of the request's name was lost. Later checks keep it.
	NameCancelled bool `json:"nameCancelled,omitempty"`
}

// Seen returns the losses that the chain had when the request was stored or last checked.
func (r Record) Seen() api.Losses {
	if r.Checked != nil {
		return r.Checked.Losses
	}
	return r.Origin.Losses
}

// IsLost reports whether the last check has found the request lost. It may have been rejected since.
func (r Record) IsLost() bool { return r.Checked != nil && r.Checked.Lost }

// IsNameCancelled reports whether a check has found that a cancellation of the request's name was lost.
func (r Record) IsNameCancelled() bool { return r.Checked != nil && r.Checked.NameCancelled }

// SetCheck replaces the check of a request. A crash leaves the old one, so the request is checked again.
func (s *Store) SetCheck(id chain.Hash, check Check) error {
	return s.writeNote(id, checkedFile, check)
}

// readCheck takes a damaged check for that of a lost request, which is not sent unless a person asks.
func (s *Store) readCheck(id chain.Hash) *Check {
	check := new(Check)
	if err := s.readJSON(s.path(id, checkedFile), check); err != nil {
		return &Check{Lost: true}
	}
	return check
}

// Losses returns the list of [Store.SetLosses], or nil.
func (s *Store) Losses() (api.Losses, error) {
	var losses api.Losses
	err := s.readJSON(s.fs.PathJoin(s.dir, lossesFile), &losses)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", lossesFile, err)
	}
	return losses, nil
}

// SetLosses stores the newest losses that a desk has seen. A crash leaves the old list or the new one.
func (s *Store) SetLosses(losses api.Losses) error {
	if err := s.replaceJSON(s.dir, lossesFile, losses); err != nil {
		return err
	}
	return s.syncDir(s.dir)
}
