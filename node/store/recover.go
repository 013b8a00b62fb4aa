package store

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// appendChanged appends the record of the keys that a block changed in the tree: for each a uvarint length and its bytes.
func appendChanged(dst []byte, kvs []KV) []byte {
	dst = slices.Grow(dst, len(kvs)*(1+accountKeySize))
	for i := range kvs {
		dst = append(binary.AppendUvarint(dst, uint64(len(kvs[i].Key))), kvs[i].Key...)
	}
	return dst
}

// parseChanged adds the keys of a record that appendChanged wrote.
func parseChanged(keys map[string]struct{}, b []byte) error {
	for len(b) > 0 {
		size, n := binary.Uvarint(b)
		if n <= 0 || size > uint64(len(b)-n) {
			return fmt.Errorf("record of changed keys: %w", ErrCorrupt)
		}
		key := b[n : n+int(size)]
		if _, known := keys[string(key)]; !known { // most are, and an assignment would allocate
			keys[string(key)] = struct{}{}
		}
		b = b[n+int(size):]
	}
	return nil
}

// recoverTree computes the nodes of the tip's tree that were in memory only: it applies the values of all keys that changed since
// the version that is complete on the disk.
func (s *Store) recoverTree(tip Tip) error {
	b, err := get(s.db, writtenKey)
	if err != nil {
		return corruptIfMissing("read which version of the state tree is written", err)
	}
	written, err := decodeHeight(b)
	if err != nil {
		return err
	}
	s.buffer.written = written
	s.buffer.flat, err = tree.OpenFlat(s.loadNodes, written)
	if err != nil { // Pebble may take a damaged manifest for the end of it
		return corruptIfMissing(fmt.Sprintf("read the state tree of height %d", written), err)
	}
	if written == tip.Height {
		return nil
	}
	keys, err := s.changedSince(written, tip.Height)
	if err != nil {
		return err
	}
	updates, err := s.updatesOf(keys, tip.Height)
	if err != nil {
		return wrap("read the state to make its tree", err)
	}
	if err := s.applyRecovered(updates, tip.Height); err != nil {
		return corruptIfMissing(fmt.Sprintf("make the state tree of height %d from that of %d", tip.Height, written), err)
	}
	s.buffer.recovered(tip.Height - written)
	s.orphanVersions = [2]uint64{written + 1, tip.Height + 1}
	return nil
}

// recoveryBatch is about how many updates a start applies at once. A delta of all of them would double the memory of the tree.
const recoveryBatch = 4096

// applyRecovered brings the tree from the written version to a height, in batches by ranges of keys. Each batch takes one of the
// versions in between. No reader sees those, as only the last one is ever complete.
func (s *Store) applyRecovered(updates []tree.Update, height uint64) error {
	slices.SortFunc(updates, func(a, b tree.Update) int { return bytes.Compare(a.Key[:], b.Key[:]) })

	t := s.buffer
	batches := int(min(uint64(1+len(updates)/recoveryBatch), height-t.written))
	for i := range batches {
		batch := updates[i*len(updates)/batches : (i+1)*len(updates)/batches]
		_, delta, err := t.flat.Apply(t.flat.Version(), height-uint64(batches-1-i), batch)
		if err != nil {
			return err
		}
		if err := t.commit(delta); err != nil {
			return err
		}
	}
	return nil
}

// updatesOf returns for each key the update to its value at the tip. It also caches the values, because the next blocks most
// likely use the same accounts.
//
// It uses no iterator, which would read every level of the database: these values are recent, and a read of a single key stops
// at the first level that has it.
func (s *Store) updatesOf(keys []string, tip uint64) ([]tree.Update, error) {
	updates := make([]tree.Update, len(keys))
	values := make([][]byte, len(keys))
	err := readInParts(len(keys), func(from, to int) error {
		for i := from; i < to; i++ {
			key := []byte(keys[i])
			value, err := find(s.db, appendStateKey(nil, key))
			if err != nil {
				return err
			}
			values[i] = value
			updates[i] = tree.Update{Key: ledger.TreeKey(key), ValueHash: sha256.Sum256(value), Delete: value == nil}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	for i, key := range keys { // in a fixed order, so that a simulation can be repeated
		s.state.add([]byte(key), values[i], 0, tip)
	}
	return updates, nil
}

// changedSince reads the keys that the blocks above a height up to the tip changed, in ascending order.
func (s *Store) changedSince(height, tip uint64) ([]string, error) {
	keys := map[string]struct{}{}
	for h := height + 1; h <= tip; h++ {
		b, err := get(s.db, heightKey(changedSpace, h))
		if err != nil {
			return nil, corruptIfMissing(fmt.Sprintf("read the keys that block %d changed", h), err)
		}
		if err := parseChanged(keys, b); err != nil {
			return nil, err
		}
	}
	return slices.Sorted(maps.Keys(keys)), nil
}
