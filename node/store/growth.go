package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"sync/atomic"

	"github.com/posnet/posnet/node/ledger"
)

// recordCount is the number of records in the ledger's state. Once it is known, each commit stores it with its height.
// A release that does not count leaves that record behind the tip, and the state is then counted again.
type recordCount struct {
	atOpen atomic.Pointer[int64] // when the store was opened or initialized; nil: not known yet
	added  atomic.Int64          // since then, less those that were deleted; changed under Store.write
}

// Records is the number of records in the state of the tip, without node-local ones. It may be unknown until
// [Store.CountRecords] has returned.
func (s *Store) Records() (n int64, known bool) {
	atOpen := s.records.atOpen.Load()
	if atOpen == nil {
		return 0, false
	}
	return *atOpen + s.records.added.Load(), true
}

// CountRecords reads the whole state if [Store.Records] is unknown, as in a directory of an earlier release. Commits
// continue meanwhile. If the process ends before the next commit, the next one counts again.
func (s *Store) CountRecords(ctx context.Context) error {
	if _, known := s.Records(); known {
		return nil
	}

	s.write.Lock() // so that both are of one tip
	added := s.records.added.Load()
	v, err := s.View()
	s.write.Unlock()
	if err != nil {
		return err
	}
	defer v.Close()
	if _, err := v.Tip(); err != nil {
		return err
	}

	var n int64
	err = v.ScanState(nil, nil, func(key, _ []byte) bool {
		if key[0] >= ledger.LocalPrefix {
			return false
		}
		n++
		return ctx.Err() == nil
	})
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	s.records.atOpen.Store(new(n - added))
	return nil
}

// loadRecordCount reads the stored number of records, unless it belongs to another height than the tip's.
func (s *Store) loadRecordCount(tip Tip) error {
	stored, err := find(s.db, recordsKey)
	if len(stored) == 8+8 && binary.BigEndian.Uint64(stored) == tip.Height {
		s.records.atOpen.Store(new(int64(binary.BigEndian.Uint64(stored[8:]))))
	}
	return wrap("read the number of records", err)
}

// recordCount writes the number of records at a height.
func (b *batch) recordCount(height uint64, n int64) {
	b.set(recordsKey, binary.BigEndian.AppendUint64(encodeHeight(height), uint64(n)))
}

// StateBytes estimates what the state and its tree take in the database's tables: space that [Store.DropBlocks] cannot
// free. It includes replaced values and nodes until a compaction removes them, and lacks what is still in memory. It
// reads no records.
func (s *Store) StateBytes() (uint64, error) {
	size, err := read(s, func(*View) (uint64, error) { // which keeps the database open
		values, err := s.db.EstimateDiskUsage([]byte{stateSpace}, []byte{stateSpace, ledger.LocalPrefix})
		if err != nil {
			return 0, err
		}
		nodes, err := s.db.EstimateDiskUsage([]byte{treeSpace}, []byte{treeSpace + 1})
		return values + nodes, err
	})
	return size, wrap("measure the state", err)
}
