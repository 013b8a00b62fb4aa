package signer

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/wal"
)

// Kind is the step of a round a message belongs to. The order of the values is the order in which a round uses them.
type Kind uint8

// The kinds of message a consensus key signs. Their values are on disk.
const (
	Proposal  Kind = 1 // a header of the round, or an earlier block proposed again
	Prevote   Kind = 2
	Precommit Kind = 3
)

func (k Kind) String() string {
	if k < Proposal || k > Precommit {
		return fmt.Sprintf("kind(%d)", uint8(k))
	}
	return [...]string{"proposal", "prevote", "precommit"}[k-Proposal]
}

// Slot is what one message may be signed for. The zero Slot is below all others: nothing signed yet.
type Slot struct {
	Height uint64
	Round  uint64
	Kind   Kind
}

func (s Slot) String() string {
	if s == (Slot{}) {
		return "nothing"
	}
	return fmt.Sprintf("%v at height %d round %d", s.Kind, s.Height, s.Round)
}

// Compare orders slots: -1 if s is used before t, 0 if they are one slot, 1 if after.
func (s Slot) Compare(t Slot) int {
	return cmp.Or(cmp.Compare(s.Height, t.Height), cmp.Compare(s.Round, t.Round), cmp.Compare(s.Kind, t.Kind))
}

func (s Slot) check() error {
	if s.Height == 0 || s.Kind < Proposal || s.Kind > Precommit {
		return fmt.Errorf("%w: %v, height %d; heights begin at 1 and kinds are proposal, prevote and precommit", ErrBadRequest, s.Kind, s.Height)
	}
	return nil
}

const slotBytes = 17

// appendTo writes kind (1 byte), height (8) and round (8).
func (s Slot) appendTo(b []byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(append(b, byte(s.Kind)), s.Height), s.Round)
}

// parseSlot reads what appendTo wrote, at the beginning of a record that is long enough.
func parseSlot(b []byte) (Slot, error) {
	s := Slot{Kind: Kind(b[0]), Height: binary.BigEndian.Uint64(b[1:]), Round: binary.BigEndian.Uint64(b[9:])}
	if s.check() != nil {
		return s, fmt.Errorf("%w: a record for %v", ErrCorrupt, s)
	}
	return s, nil
}

// The records of a sign-state. Numbers are big-endian.
const (
	// recordIdentity is first in the file: consensus public key, VRF public key.
	recordIdentity byte = 1
	identitySize   int  = 64
	// recordSigned: slot, SHA-256 of the message (32 bytes), signature (64).
	recordSigned byte = 2
	signedSize   int  = slotBytes + 32 + 64
	// recordStop: nothing is signed after it. It has the slot that was seen, then the reason.
	recordStop byte = 3
	// recordResume: an operator has lifted the stop. It is empty.
	recordResume byte = 4
)

// signed is what one slot was used for.
type signed struct {
	slot      Slot
	digest    [32]byte
	signature [64]byte
}

func (s *signed) record() wal.Record {
	b := s.slot.appendTo(make([]byte, 0, signedSize))
	return wal.Record{Type: recordSigned, Data: append(append(b, s.digest[:]...), s.signature[:]...)}
}

func parseSigned(b []byte) (s signed, err error) {
	if len(b) != signedSize {
		return s, fmt.Errorf("%w: a signature record of %d bytes", ErrCorrupt, len(b))
	}
	s.slot, err = parseSlot(b)
	copy(s.digest[:], b[slotBytes:])
	copy(s.signature[:], b[slotBytes+32:])
	return s, err
}

// state is what is known to have been signed: everything of the highest height, up to a limit, below which nothing is ever signed again.
// It also records whether signing was stopped.
type state struct {
	highest Slot
	recent  []signed // of highest.Height, in order
	limit   int      // of recent, so that a height of endless rounds does not fill the memory
	stop    *Stop    // why nothing is signed; nil if it is
}

// add takes a slot above highest.
func (s *state) add(entry signed) {
	if entry.slot.Height != s.highest.Height {
		s.recent = s.recent[:0]
	}
	if len(s.recent) >= s.limit {
		s.recent = append(s.recent[:0], s.recent[len(s.recent)-s.limit+1:]...)
	}
	s.recent = append(s.recent, entry)
	s.highest = entry.slot
}

// find looks for a slot among the recent ones, latest first.
func (s *state) find(slot Slot) (signed, bool) {
	for _, v := range slices.Backward(s.recent) {
		if v.slot == slot {
			return v, true
		}
	}
	return signed{}, false
}

// replay builds the state from the records of a log whose keys are identity.
func replay(recs []wal.Record, identity []byte, limit int) (state, error) {
	st := state{limit: limit}
	if len(recs) == 0 || recs[0].Type != recordIdentity || len(recs[0].Data) != identitySize {
		return st, fmt.Errorf("%w: it does not begin with the keys it is for", ErrCorrupt)
	}
	if string(recs[0].Data) != string(identity) {
		return st, fmt.Errorf("%w: it is for consensus key %x, the key next to it is %x; bring the two files that belong together",
			ErrForeignSignState, recs[0].Data[:32], identity[:32])
	}
	for _, r := range recs[1:] {
		if err := st.apply(r); err != nil {
			return st, err
		}
	}
	return st, nil
}

// apply applies one record after the identity.
func (s *state) apply(r wal.Record) (err error) {
	switch r.Type {
	case recordSigned:
		entry, err := parseSigned(r.Data)
		if err != nil {
			return err
		}
		if entry.slot.Compare(s.highest) <= 0 {
			return fmt.Errorf("%w: %v is recorded after %v", ErrCorrupt, entry.slot, s.highest)
		}
		if s.stop != nil {
			return fmt.Errorf("%w: %v is recorded after signing was stopped", ErrCorrupt, entry.slot)
		}
		s.add(entry)
	case recordStop:
		s.stop, err = parseStop(r.Data)
	case recordResume:
		s.stop = nil
	default:
		return fmt.Errorf("%w: a record of type %d, which this program does not know; use the program that wrote it", ErrVersion, r.Type)
	}
	return err
}

// records is what a new file for the same state holds.
func (s *state) records(identity []byte) []wal.Record {
	recs := []wal.Record{{Type: recordIdentity, Data: identity}}
	for i := range s.recent {
		recs = append(recs, s.recent[i].record())
	}
	if s.stop != nil {
		recs = append(recs, stopRecord(s.stop))
	}
	return recs
}
