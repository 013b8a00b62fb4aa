package notary

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// ErrUntrustedRecovery means that a proof rests on a recovery record that the reader has not named as trusted.
var ErrUntrustedRecovery = errors.New("the chain's validators were replaced by a recovery")

// firstSet returns the validators from which a proof leads to its block. record may be nil.
func firstSet(g *chain.Genesis, record *recovery.Record) (*stake.Set, error) {
	if record != nil {
		return record.Set, nil
	}
	return stake.GenesisSet(g)
}

// findRecord returns the trusted record that the proof names, or nil if it names none.
func (p *Path) findRecord(trusted *recovery.List) (*recovery.Record, error) {
	if p.Recovery.IsZero() {
		return nil, nil
	}

	record := trusted.Find(p.Recovery)
	switch {
	case record == nil:
		return nil, fmt.Errorf("this proof says that %w with the fingerprint %s, which is not among those that you trust",
			ErrUntrustedRecovery, p.Recovery)
	case !slices.Contains(trusted.Path(), record):
		return nil, fmt.Errorf("this proof is of an abandoned branch: its recovery %s was replaced", p.Recovery.Short())
	}
	return record, nil
}

// checkBranch refuses a block that the trusted records have abandoned, or that does not follow from the named one.
func checkBranch(trusted *recovery.List, named *recovery.Record, s *step) error {
	height := s.header.Height
	if err := trusted.CheckBlock(height, s.hash); err != nil {
		return fmt.Errorf("this proof is of an abandoned branch: %w", err)
	}

	last := trusted.Before(height)
	switch {
	case last == named || named != nil && named.Carries(height):
		return nil
	case named != nil && height < named.Height:
		return fmt.Errorf("this proof is forged or damaged: its block of height %d is older than its recovery", height)
	}
	return fmt.Errorf("this proof is of an abandoned branch: its block of height %d does not follow the recovery %s",
		height, last.ID.Short())
}

// recordOf returns the last record on which a block or its certificate depends, or nil.
func (h *History) recordOf(genesis chain.Hash, s *step) (*recovery.Record, error) {
	height := s.header.Height
	if h.Recoveries.Governing(height) != nil {
		record, err := h.Recoveries.Certifier(s.set, genesis, height, s.hash, &s.certificate, nil)
		if record != nil || err != nil {
			return record, err
		}
	}
	return h.Recoveries.Before(height), nil
}

// from returns the part of the history that begins at a height.
func (h *History) from(height uint64) *History {
	part := *h
	below, _ := slices.BinarySearch(h.Kept, height)
	part.Kept, part.First = h.Kept[below:], max(h.First, height)
	return &part
}
