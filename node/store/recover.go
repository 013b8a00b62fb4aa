package store

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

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
	s.buffer.retention.from = written + 1
	if _, err := (storedTree{s}).Get(tree.RootKey(written)); err != nil { // Pebble may take a damaged manifest for the end of it
		return corruptIfMissing(fmt.Sprintf("read the state tree of height %d", written), err)
	}
	if written == tip.Height {
		return nil
	}
	keys, err := s.changedSince(written, tip.Height)
	if err != nil {
		return err
	}
	updates, err := s.updatesOf(keys)
	if err != nil {
		return wrap("read the state to make its tree", err)
	}
	var run func(n int, do func(i int))
	if workers := recoveryWorkers(len(updates)); workers > 1 {
		run = func(n int, do func(i int)) { inParallel(workers, n, do) }
	}
	_, change, err := tree.ApplyParts(storedTree{s}, written, tip.Height, updates, run)
	if err != nil {
		return corruptIfMissing(fmt.Sprintf("make the state tree of height %d from that of %d", tip.Height, written), err)
	}
	s.buffer.recovered(tip.Height, written, change)
	s.orphanVersions = [2]uint64{written + 1, tip.Height + 1}
	return nil
}

// recoveryWorkers is how many goroutines read so many keys after a crash: the reads are random, and more of them at once are faster.
// For few keys goroutines do not pay.
func recoveryWorkers(keys int) int {
	return max(1, min(runtime.GOMAXPROCS(0), maxRecoveryWorkers, keys/minKeysPerWorker))
}

const (
	maxRecoveryWorkers = 8
	minKeysPerWorker   = 256
)

// inParallel makes n calls, up to so many at a time.
func inParallel(workers, n int, do func(i int)) {
	var next atomic.Int64
	var all sync.WaitGroup
	for range min(workers, n) {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	all.Wait()
}

// updatesOf returns for each key, in ascending order, the update to its value at the tip.
func (s *Store) updatesOf(keys []string) ([]tree.Update, error) {
	updates := make([]tree.Update, len(keys))
	readers := recoveryWorkers(len(keys))
	errs := make([]error, readers)
	inParallel(readers, readers, func(i int) {
		from, to := i*len(keys)/readers, (i+1)*len(keys)/readers
		errs[i] = s.readUpdates(updates[from:to], keys[from:to])
	})
	return updates, errors.Join(errs...)
}

// readUpdates is updatesOf for some of its keys.
func (s *Store) readUpdates(updates []tree.Update, keys []string) (err error) {
	values, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{stateSpace}, UpperBound: []byte{stateSpace + 1}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, values.Close()) }()
	var at []byte
	for i, k := range keys {
		at = append(append(at[:0], stateSpace), k...)
		u := tree.Update{Key: ledger.TreeKey(at[1:]), Delete: true}
		if values.SeekGE(at) && bytes.Equal(values.Key(), at) {
			value, err := values.ValueAndErr()
			if err != nil {
				return err
			}
			u.ValueHash, u.Delete = sha256.Sum256(value), false
		}
		if err := values.Error(); err != nil {
			return err
		}
		updates[i] = u
	}
	return nil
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

// storedTree reads the nodes that are on the disk.
type storedTree struct{ s *Store }

func (r storedTree) Get(key tree.NodeKey) (*tree.Node, error) { return treeNode(r.s.db, key) }
