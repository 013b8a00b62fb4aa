package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/store"
)

// certified is what stays of a removed block that named other validators for the next height: with those blocks, the validators of any
// later height can be proven to a reader that knows only the genesis.
type certified struct {
	_           struct{} `cbor:",toarray"`
	Header      []byte
	Certificate []byte
}

func changeKey(height uint64) []byte {
	return append([]byte{ledger.LocalPrefix + 2}, chain.Uint64(height)...)
}

// keepChange returns the record that a block leaves when it is removed, if it needs one.
func keepChange(s *store.Store, height uint64, raw []byte) (kv store.KV, err error) {
	h, encoded, err := headerOf(raw)
	if err != nil || h.Set == h.NextSet {
		return kv, err
	}
	cert, err := s.Certificate(height)
	return keptRecord(height, encoded, cert), err
}

func keptRecord(height uint64, header, certificate []byte) store.KV {
	return store.KV{Key: changeKey(height), Value: chain.Encode(&certified{Header: header, Certificate: certificate})}
}

// KeptRecords are the records by which a store that never had a block can use it in proofs.
func KeptRecords(header, certificate, set []byte) ([]store.KV, error) {
	var h chain.Header
	if err := chain.Decode(header, &h, largeBlock); err != nil {
		return nil, err
	}
	return []store.KV{keptRecord(h.Height, header, certificate), {Key: pastSetKey(h.Set), Value: set}}, nil
}

// inheritedKey is where a node keeps [notary.History.Inherited].
func inheritedKey() []byte { return []byte{ledger.LocalPrefix + 4} }

// InheritedRecord is the record that makes a path the [notary.History.Inherited] of a store.
func InheritedRecord(path *notary.Path) store.KV {
	return store.KV{Key: inheritedKey(), Value: path.Encode()}
}

// inheritedPath returns nil if the store has none.
func inheritedPath(v *store.View) (*notary.Path, error) {
	raw, err := v.StateReader().Get(inheritedKey())
	if err != nil || raw == nil {
		return nil, err
	}
	return notary.DecodePath(raw)
}

// ProofRecords lists what a store has for proofs, for a node that replaces its state: the records of removed blocks, that of the last
// block, the validators of all, and the inherited path.
func ProofRecords(s *store.Store) (all []store.KV, err error) {
	v, err := s.View()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	for _, one := range [][]byte{changeKey(0), pastSetKey(chain.Hash{}), inheritedKey()} {
		err = errors.Join(err, v.ScanState(one[:1], nil, func(key, value []byte) bool {
			all = append(all, store.KV{Key: bytes.Clone(key), Value: bytes.Clone(value)})
			return true
		}))
	}
	tip, tipErr := v.Tip()
	err = errors.Join(err, tipErr)
	if err != nil || tip.Height == 0 {
		return all, err
	}
	header, certificate, _, err := Certified(v, tip.Height)
	return append(all, keptRecord(tip.Height, header, certificate)), err
}

// KeptBlocks lists the heights of the removed blocks of which something stayed, ascending: all that named other validators for the
// next height, unless an older release removed them.
func KeptBlocks(v *store.View) (heights []uint64, err error) {
	prefix := changeKey(0)[:1]
	err = v.ScanState(prefix, nil, func(key, _ []byte) bool {
		heights = append(heights, binary.BigEndian.Uint64(key[len(prefix):]))
		return true
	})
	return heights, err
}

// Certified returns the encodings of the header, the certificate and the validator set of a height whose block is there, or is one of
// [KeptBlocks].
func Certified(v *store.View, height uint64) (header, certificate, set []byte, err error) {
	raw, err := v.Block(height)
	switch {
	case err == nil:
		header, err = chain.CutHeader(raw)
		if err == nil {
			certificate, err = v.Certificate(height)
		}
	case errors.Is(err, store.ErrNotFound):
		var kept certified
		raw, err = v.State(changeKey(height))
		if err == nil {
			err = chain.Decode(raw, &kept, chain.MaxBlockBytes)
		}
		header, certificate = kept.Header, kept.Certificate
	}
	var h chain.Header
	if err == nil {
		err = chain.Decode(header, &h, largeBlock)
	}
	if err == nil {
		set, err = PastSet(v, h.Set)
	}
	if err != nil {
		return nil, nil, nil, fmt.Errorf("read the validators and the certificate of height %d: %w", height, err)
	}
	return header, certificate, set, nil
}

// PastSet returns the encoding of a validator set that a header of the store names.
func PastSet(v *store.View, hash chain.Hash) ([]byte, error) { return v.State(pastSetKey(hash)) }

// ProofHistory returns the blocks of a view from which proofs are made. recoveries may be nil.
func ProofHistory(v *store.View, recoveries *recovery.List) (*notary.History, error) {
	kept, err := KeptBlocks(v)
	if err != nil {
		return nil, fmt.Errorf("read what proofs need: %w", err)
	}
	first, err := v.Base()
	if err != nil {
		return nil, fmt.Errorf("read what proofs need: %w", err)
	}
	inherited, err := inheritedPath(v)
	if err != nil {
		return nil, fmt.Errorf("read what proofs need: %w", err)
	}

	read := func(height uint64) (*notary.Block, error) {
		header, certificate, set, err := Certified(v, height)
		return &notary.Block{Header: header, Certificate: certificate, Validators: set}, err
	}
	below, _ := slices.BinarySearch(kept, first) // the first block of an imported state may be among them
	return &notary.History{Kept: kept[:below], First: first, Read: read, Inherited: inherited, Recoveries: recoveries}, nil
}
