package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
)

// PruneStep is the number of stale records, of tree.StaleChunk nodes each, that one call of Prune deletes at most.
const PruneStep = 8

// Prune deletes nodes of the state tree that only versions below tip - keep need. Of the versions from there on those can be read that
// ever were complete on the disk, one of each generation, besides the tip's. Blocks, certificates and indexes stay. One call takes a few
// milliseconds, and reports whether there is more to delete.
func (s *Store) Prune(keep uint64) (more bool, err error) {
	s.pruning.Lock()
	defer s.pruning.Unlock()
	if err := s.usable(); err != nil {
		return false, err
	}
	tip, ok := s.tip()
	if !ok || tip.Height < keep {
		return false, nil
	}
	// A node stale since v is of no use from version v on.
	upTo := tip.Height - keep
	complete, err := readHeight(s.db, writtenKey, 0)
	if err != nil {
		return false, wrap("prune", err)
	}
	b := newBatch(s.db, PruneStep*tree.StaleChunk*24)
	records := 0
	for key, value := range scan(s.db, appendStaleKey(nil, s.prunedUpTo, 0), appendStaleKey(nil, upTo+1, 0), &b.err) {
		more = records == PruneStep
		if more {
			break
		}
		records++
		b.prune(key, value)
		if b.err != nil {
			break
		}
	}
	if err := s.finish(b, "prune", pebble.NoSync); err != nil {
		return false, err
	}
	if !more {
		// The stale record of a version is written only when that version is complete, which may be after it could have been pruned.
		s.prunedUpTo = min(upTo, complete) + 1
	}
	return more, nil
}

// prune deletes a stale record and the nodes that it lists. All were written exactly once, so that single deletes do: Pebble drops each
// with the record it deletes, and keeps no tombstone.
func (b *batch) prune(key, value []byte) {
	nodes, err := tree.ParseStale(value)
	if err != nil {
		b.err = err
		return
	}
	for _, n := range nodes {
		b.key = appendTreeKey(b.key[:0], n)
		b.singleDelete(b.key)
	}
	b.singleDelete(key)
}

// One call of DropBlocks takes a few milliseconds, so that it hardly delays commits.
const (
	maxDroppedBlocks = 256     // blocks
	maxDroppedBytes  = 4 << 20 // of blocks, about
)

// History finds the records of a block that the store cannot derive from the block itself.
type History struct {
	// Traces returns the hash of an encoded block and the ids of its transactions, in their order.
	Traces func(block []byte) (chain.Hash, []chain.Hash, error)
	// LocalKey is the key of the node-local record that the commit of a height may have left. The keys ascend with the heights.
	LocalKey func(height uint64) []byte
	// First returns that record for a height that needed none as long as its predecessors were there. Nil: each height has its own.
	First func(s *Store, height uint64) (KV, error)
	// Keep returns a node-local record that stays when a block goes; a nil Value: none. Nil: no block leaves one.
	Keep func(s *Store, height uint64, block []byte) (KV, error)
}

// DropBlocks removes the oldest blocks below a height, their certificates and index entries, and returns how many bytes of blocks
// that were. It removes a bounded number: call it again for more. The block of the tip always stays. An open [View] does not change.
//
// A crash may undo the last calls, each as a whole. [Store.FreeDropped] returns the space to the disk.
func (s *Store) DropBlocks(below uint64, h History) (dropped uint64, err error) {
	first := s.Base()
	dropped, records, err := s.dropBlocks(below, h)
	if s.Base() == first {
		return dropped, err
	}
	s.write.Lock()
	defer s.write.Unlock()
	tip, ok := s.tip()
	if !ok {
		return dropped, err // it is being closed
	}
	gone := make([]KV, 0, s.Base()-first+1)
	for height := first; height < s.Base(); height++ {
		gone = append(gone, KV{Key: h.LocalKey(height)})
	}
	// Otherwise readers would see the view from before, which also keeps the space, until the next commit.
	s.publishChanges(tip, nil, nil, append(gone, records...))
	return dropped, err
}

// dropBlocks also returns the records that it wrote.
func (s *Store) dropBlocks(below uint64, h History) (dropped uint64, records []KV, err error) {
	s.pruning.Lock()
	defer s.pruning.Unlock()
	if err := s.usable(); err != nil {
		return 0, nil, err
	}
	tip, ok := s.tip()
	first := s.Base()
	below = min(below, tip.Height)
	if !ok || below <= first {
		return 0, nil, nil
	}
	b := newBatch(s.db, 256<<10)
	next := first
	for ; next < below && next-first < maxDroppedBlocks && dropped < maxDroppedBytes && b.err == nil; next++ {
		stored, err := find(s.db, heightKey(blockSpace, next))
		if err != nil {
			return 0, nil, errors.Join(wrap(fmt.Sprintf("drop block %d", next), err), b.Close())
		}
		dropped += uint64(len(stored))
		kept, err := s.dropIndexes(b, next, stored, h)
		if err != nil { // index entries that stay lead to a block that is not found
			s.log.Warn("an old block cannot be read; it is dropped", "height", next, "error", err)
		}
		records = append(records, kept...)
	}
	for _, space := range []byte{blockSpace, certificateSpace, payoutSpace} {
		b.deleteRange(heightKey(space, first), heightKey(space, next))
	}
	b.deleteRange(appendStateKey(nil, h.LocalKey(first)), appendStateKey(nil, h.LocalKey(next)))
	if h.First != nil && b.err == nil {
		if record, err := h.First(s, next); err != nil { // no reason to let the disk run full
			s.log.Warn("oldest kept block lacks a record that depends on pruned blocks", "height", next, "error", err)
		} else {
			records = append(records, record)
		}
	}
	b.state(records)
	b.set(baseKey, encodeHeight(next))
	if b.err == nil {
		s.base.Store(next) // before the blocks are gone, so that a reader that misses one can report why
	}
	if err := s.finish(b, "drop old blocks", pebble.NoSync); err != nil {
		return 0, nil, err
	}
	return dropped, records, nil
}

// dropIndexes deletes the index entries of a stored block, and returns the records that stay of it.
func (s *Store) dropIndexes(b *batch, height uint64, stored []byte, h History) (kept []KV, err error) {
	block, err := s.dict.expand(stored, height)
	if err != nil {
		return nil, err
	}
	hash, ids, err := h.Traces(block)
	if err != nil {
		return nil, err
	}
	if h.Keep != nil {
		if record, err := h.Keep(s, height, block); err != nil {
			s.log.Warn("failed to keep the records of a pruned block", "height", height, "error", err)
		} else if record.Value != nil {
			kept = append(kept, record)
		}
	}
	b.singleDelete(hashKey(&hash)) // as format 3 wrote it
	b.singleDelete(hashPlace(&hash, height))
	for _, p := range txPlaces(ids, height) {
		b.singleDelete(p[:])
	}
	b.dropAccountTxs(s, block)
	b.dropCheckpoints(block, height)
	return kept, nil
}

// FreeDropped returns the space of dropped blocks to the disk at once; the database alone would do so at some later compaction. It
// may take seconds; commits continue meanwhile.
func (s *Store) FreeDropped(ctx context.Context) error {
	// A blob file stays until no table refers to it, and the large records of all these spaces share blob files with blocks.
	for _, space := range []byte{blockSpace, certificateSpace, staleSpace, changedSpace, payoutSpace} {
		err := s.compact(ctx, []byte{space}, heightKey(space, s.Base()))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			return wrap("free the space of dropped blocks", err)
		}
	}
	return nil
}

// Settle compacts everything to the lowest level of the database, where a store that has grown much further would have it. It is for
// measurements only.
func (s *Store) Settle(ctx context.Context) error {
	return wrap("settle the store", s.compact(ctx, []byte{metaSpace}, []byte{0xff}))
}
