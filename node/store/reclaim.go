package store

import (
	"bytes"
	"context"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/pkg/pause"
)

// The live nodes of the state tree take up to 100 bytes for each record. [Store.ReclaimTree] begins when the tree takes
// more than bloatedTreeBytes for each, and ends at leanTreeBytes. A wider gap takes more space, and a narrower one more
// CPU time.
const (
	bloatedTreeBytes = 130
	leanTreeBytes    = 105
)

// maxSliceBytes is the most that the compaction of one slice writes before it deletes its inputs. Pebble ends a table
// where it overlaps about ten tables of the next level, and the first level below L0 holds about lBaseBytes.
const maxSliceBytes = 2 * lBaseBytes

// All keys of the tree lie between these two. Pebble includes the end of a range.
var (
	treeStart = []byte{treeSpace}
	treeEnd   = []byte{treeSpace, 0xff}
)

// ReclaimTree returns the space of the nodes that [Store.Prune] has deleted to the disk, if they are a large part of the
// tree. Pebble chooses its compactions by size, and deletions are tiny, so it would leave twice as many dead bytes as
// live ones.
//
// It compacts one slice of the tree at a time, and commits continue meanwhile. It changes no record, so a crash at any
// point loses only the work on one slice. It fails with ErrNoSpace before a slice that might leave less than [MinFree].
// It does nothing while [Store.Records] is unknown, and cannot free what an open [View] shows.
func (s *Store) ReclaimTree(ctx context.Context) error {
	s.reclaiming.Lock()
	defer s.reclaiming.Unlock()

	return wrap("reclaim the space of old versions of the state", s.reclaimTree(ctx))
}

func (s *Store) reclaimTree(ctx context.Context) error {
	size, err := s.treeBytes(treeEnd)
	if err != nil {
		return err
	}
	s.reclaimedTo = min(s.reclaimedTo, size)
	if !s.isBloated(size) {
		return nil
	}

	s.renewView() // on an idle chain, the current view is older than the deletions
	bounds, err := read(s, (*View).sliceBounds)
	if err != nil {
		return err
	}

	// Keys begin with the version. The newest slices have the most dead nodes, and the oldest have mostly live leaves.
	last := len(bounds) - 1
	for i := last; i > 0; i-- {
		if err := s.reclaimSlice(ctx, bounds[i-1], bounds[i], size); err != nil {
			return err
		}
		if size, err = s.treeBytes(bounds[last]); err != nil {
			return err
		}
		if size <= s.leanBytes() {
			break
		}
	}

	s.reclaimedTo = 0
	if s.isBloated(size) {
		s.reclaimedTo = size
	}
	return nil
}

// treeBytes estimates what the tree takes in the database's tables, up to a key.
func (s *Store) treeBytes(end []byte) (uint64, error) {
	return read(s, func(*View) (uint64, error) { return s.db.EstimateDiskUsage(treeStart, end) })
}

// leanBytes is a size that the tip's version of the tree does not exceed.
func (s *Store) leanBytes() uint64 {
	records, _ := s.Records()
	return uint64(records) * leanTreeBytes
}

// isBloated reports whether a tree of this size is worth compacting. Versions that are kept, and open views, may have
// left it bloated the last time: then it must have grown by the same share since.
func (s *Store) isBloated(size uint64) bool {
	if _, known := s.Records(); !known || size < s.opts.MemTableBytes {
		return false // each attempt flushes a memtable, which costs more than so small a tree
	}
	return size > max(s.leanBytes(), s.reclaimedTo)/leanTreeBytes*bloatedTreeBytes
}

// renewView replaces the view of the tip by one that lacks what has been deleted since.
func (s *Store) renewView() {
	s.write.Lock()
	defer s.write.Unlock()

	if tip, ok := s.tip(); ok && s.usable() == nil {
		s.publishChanges(tip, nil, nil, nil)
	}
}

// sliceBounds divides the tree where the tables of the lowest level begin, and returns the keys in ascending order. They
// end with the view's last complete version: nodes that are written later must not look like space that was not freed.
func (v *View) sliceBounds() ([][]byte, error) {
	written, err := readHeight(v.shared.snapshot, writtenKey, 0)
	if err != nil {
		return nil, err
	}
	end := heightKey(treeSpace, written+1)
	levels, err := v.s.db.SSTables(pebble.WithKeyRangeFilter(treeStart, end))
	if err != nil {
		return nil, err
	}

	bounds := [][]byte{treeStart}
	for _, table := range levels[len(levels)-1] {
		key := table.Smallest.UserKey
		if bytes.Compare(key, treeStart) > 0 && bytes.Compare(key, end) < 0 {
			bounds = append(bounds, key)
		}
	}
	return append(bounds, end), nil
}

// reclaimSlice compacts a range of a tree that takes treeBytes. It then pauses for as long as that took, which leaves
// the CPU and the disk to consensus.
func (s *Store) reclaimSlice(ctx context.Context, start, end []byte, treeBytes uint64) error {
	keepsOld, err := read(s, (*View).hasOldVersions)
	if err != nil {
		return err
	}
	output := min(treeBytes, maxSliceBytes)
	if !keepsOld {
		output = min(output, s.leanBytes())
	}
	if err := s.checkFreeSpace(MinFree + output); err != nil {
		return err
	}

	began := time.Now()
	if err := s.compact(ctx, start, end); err != nil {
		return err
	}
	pause.For(ctx, time.Since(began))
	return ctx.Err()
}

// hasOldVersions reports whether the tree has replaced nodes that are not pruned.
func (v *View) hasOldVersions() (found bool, err error) {
	for range scan(v.shared.snapshot, []byte{staleSpace}, []byte{staleSpace + 1}, &err) {
		found = true
		break
	}
	return found, err
}

// compact moves the keys from start to end into the lowest level of the database, where deleted ones take no space.
func (s *Store) compact(ctx context.Context, start, end []byte) (err error) {
	if err := s.usable(); err != nil {
		return err
	}
	v, err := s.View() // which keeps the database open
	if err != nil {
		return err
	}
	defer v.Close()

	defer func() { err = recoverFatal(recover(), err) }()
	return s.db.Compact(ctx, start, end, false)
}
