package store

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// The methods below read from the current tip: a later call may see a later tip, but never an earlier one.
// Readers that need one tip take a View.

// tip is for writers, which hold s.write.
func (s *Store) tip() (Tip, bool) {
	s.reads.Lock()
	defer s.reads.Unlock()
	if s.current == nil || s.current.tip == nil {
		return Tip{}, false
	}
	return *s.current.tip, true
}

// read runs one reading method on a fresh view.
func read[T any](s *Store, method func(*View) (T, error)) (T, error) {
	v, err := s.View()
	if err != nil {
		var none T
		return none, err
	}
	defer v.Close()
	return method(v)
}

// Initialized reports whether the store has a genesis.
func (s *Store) Initialized() bool {
	_, ok := s.tip()
	return ok
}

// Tip returns the last committed block, which is durable. See [View.Tip].
func (s *Store) Tip() (Tip, error) { return read(s, (*View).Tip) }

// Block returns the encoded block of a height. See [View.Block].
func (s *Store) Block(height uint64) ([]byte, error) {
	return read(s, func(v *View) ([]byte, error) { return v.Block(height) })
}

// Certificate returns the encoded certificate of a height. See [View.Certificate].
func (s *Store) Certificate(height uint64) ([]byte, error) {
	return read(s, func(v *View) ([]byte, error) { return v.Certificate(height) })
}

// HeightOf returns the height of the block with a hash.
func (s *Store) HeightOf(hash chain.Hash) (height uint64, err error) {
	v, err := s.View()
	if err != nil {
		return 0, err
	}
	defer v.Close()
	doing := fmt.Sprintf("read the height of block %s", hash)
	places, err := v.places(hashPlaceSpace, hash)
	if err != nil {
		return 0, wrap(doing, err)
	}
	for _, at := range places {
		raw, err := v.Block(at.Height)
		if err != nil {
			return 0, err
		}
		if header, err := chain.CutHeader(raw); err != nil {
			return 0, fmt.Errorf("%s: %w: %w", doing, ErrCorrupt, err)
		} else if chain.Sum(header) == hash {
			return at.Height, nil
		}
	}
	b, err := get(v.shared.snapshot, hashKey(&hash))
	if err == nil {
		height, err = decodeHeight(b)
	}
	return height, wrap(doing, err)
}

// BlockPlaces returns where the block with a hash may be, without reading it. The caller compares the hashes. If none
// matches, [Store.HeightOf] may still find the block in an index of an older format.
func (s *Store) BlockPlaces(hash chain.Hash) ([]TxLocation, error) {
	places, err := read(s, func(v *View) ([]TxLocation, error) { return v.places(hashPlaceSpace, hash) })
	return places, wrap(fmt.Sprintf("read where block %s is", hash), err)
}

// Tx returns where the transaction with an id may be: the places of all whose ids begin with the same 8 bytes, in the order of
// their heights, which is nearly always one. The caller compares the ids.
func (s *Store) Tx(id chain.Hash) ([]TxLocation, error) {
	places, err := read(s, func(v *View) ([]TxLocation, error) { return v.places(placeSpace, id) })
	if err == nil && len(places) == 0 {
		err = ErrNotFound
	}
	if err != nil {
		return nil, wrap(fmt.Sprintf("read where transaction %s is", id), err)
	}
	return places, nil
}

// State returns the value of one of the ledger's keys at the tip.
func (s *Store) State(key []byte) ([]byte, error) { return s.stateAt(key, 0) }

// stateAt is State with the slot of an account, or 0.
func (s *Store) stateAt(key []byte, slot ledger.Slot) ([]byte, error) {
	if err := s.usable(); err != nil {
		return nil, err
	}
	if value, known := s.state.getAt(key, slot, anyHeight); known && value != nil {
		return value, nil
	} else if known {
		return nil, ErrNotFound // frequent, so it is not wrapped
	}
	return read(s, func(v *View) ([]byte, error) {
		tip, err := v.Tip()
		if err != nil {
			return nil, err
		}
		value, err := v.storedState(key)
		if err == nil || errors.Is(err, ErrNotFound) {
			s.state.add(key, value, slot, tip.Height)
		}
		return value, err
	})
}

// ScanState reads the ledger's keys with a prefix. See [View.ScanState].
func (s *Store) ScanState(prefix, from []byte, fn func(key, value []byte) bool) error {
	_, err := read(s, func(v *View) (struct{}, error) { return struct{}{}, v.ScanState(prefix, from, fn) })
	return err
}

// StateReader is the state at the current tip, as the ledger reads it. It may be used from any goroutine until Close.
func (s *Store) StateReader() ledger.SlotReader { return tipState{s} }

type tipState struct{ s *Store }

// Get implements [ledger.Reader].
func (t tipState) Get(key []byte) ([]byte, error) { return t.GetAt(key, 0) }

// GetAt implements [ledger.SlotReader].
func (t tipState) GetAt(key []byte, slot ledger.Slot) ([]byte, error) {
	return nilIfMissing(t.s.stateAt(key, slot))
}
