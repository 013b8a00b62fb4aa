package store

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// oftenWritten makes a small state leave as many old versions as a large one.
var oftenWritten = Options{MemTableBytes: 256 << 10, TreeCacheBytes: 1, TreeBufferHeights: 4, TreeFileBytes: 1}

// bloatedStore returns a store in which most of the tree belongs to old versions, and its records.
func bloatedStore(t *testing.T, fs vfs.FS) (*Store, []KV) {
	t.Helper()
	const blocks, perBlock = 120, 20
	s := mustRun(t, fs, oftenWritten, 0)
	noError(t, s.CountRecords(t.Context()))

	all := sampleRecords(ticketRecord, blocks*perBlock)
	for i := range uint64(blocks) {
		noError(t, commitState(s, i+1, all[i*perBlock:][:perBlock]))
	}
	if size := sizeOfTree(t, s); size < 2*s.leanBytes() {
		t.Fatalf("the tree takes %d bytes, want more than twice %d", size, s.leanBytes())
	}
	return s, all
}

func pruneAll(t testing.TB, s *Store, keep uint64) {
	t.Helper()
	for more := true; more; {
		var err error
		more, err = s.Prune(keep)
		noError(t, err)
	}
}

func sizeOfTree(t *testing.T, s *Store) uint64 {
	t.Helper()
	size, err := s.treeBytes(treeEnd)
	noError(t, err)
	return size
}

// wantReclaimed prunes and reclaims as a node does, and expects a small tree that still has every record.
func wantReclaimed(t *testing.T, s *Store, all []KV) {
	t.Helper()
	root := s.Root()
	pruneAll(t, s, 1)
	noError(t, s.ReclaimTree(t.Context()))
	if each := sizeOfTree(t, s) / uint64(len(all)); each > bloatedTreeBytes {
		t.Errorf("the tree takes %d bytes for each record, want at most %d", each, bloatedTreeBytes)
	}

	// To set each record to its own value reads every node.
	tip, err := s.Tip()
	noError(t, err)
	noError(t, commitState(s, tip.Height+1, all))
	if got := s.Root(); got != root {
		t.Errorf("the root is %s, want %s", got, root)
	}
}

func TestTheSpaceOfOldVersionsIsReclaimedOnAnIdleChain(t *testing.T) {
	t.Parallel()
	s, all := bloatedStore(t, vfs.NewMem())
	defer mustClose(t, s)

	wantReclaimed(t, s, all)
}

func TestReclaimingLeavesAnOpenViewItsProofs(t *testing.T) {
	t.Parallel()
	s, all := bloatedStore(t, vfs.NewMem())
	defer mustClose(t, s)
	view, err := s.ViewProving(all[0].Key)
	noError(t, err)
	defer view.Close()
	tip, err := view.Tip()
	noError(t, err)

	for i := range 3 * oftenWritten.TreeBufferHeights {
		noError(t, commitState(s, tip.Height+1+i, []KV{{Key: all[0].Key, Value: all[1+i].Value}}))
	}
	pruneAll(t, s, 1)
	noError(t, s.ReclaimTree(t.Context()))

	_, err = view.Prove(all[0].Key)
	noError(t, err)
}

func TestVersionsThatAreKeptAreNotCompactedAgainAndAgain(t *testing.T) {
	t.Parallel()
	s, _ := bloatedStore(t, vfs.NewMem())
	defer mustClose(t, s)
	pruneAll(t, s, 100)

	noError(t, s.ReclaimTree(t.Context()))

	size := sizeOfTree(t, s)
	if size < 2*s.leanBytes() {
		t.Errorf("100 versions take only %d bytes", size)
	}
	if s.isBloated(size) {
		t.Error("the same tree would be compacted again")
	}
}

func TestReclaimingLeavesTheSpaceThatCommitsNeed(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	s, all := bloatedStore(t, disk)
	defer mustClose(t, s)

	disk.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: MinFree + 2*s.leanBytes()})
	if err := s.ReclaimTree(t.Context()); !errors.Is(err, ErrNoSpace) {
		t.Errorf("without room for the versions that are kept: %v, want ErrNoSpace", err)
	}

	pruneAll(t, s, 1)
	disk.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: MinFree + s.leanBytes() - 1})
	if err := s.ReclaimTree(t.Context()); !errors.Is(err, ErrNoSpace) {
		t.Errorf("without room for the live nodes: %v, want ErrNoSpace", err)
	}

	disk.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: MinFree + 2*s.leanBytes()})
	wantReclaimed(t, s, all)
}

func TestInterruptedReclaimingContinuesAtTheNextCall(t *testing.T) {
	t.Parallel()
	s, all := bloatedStore(t, vfs.NewMem())
	defer mustClose(t, s)
	pruneAll(t, s, 1)
	ended, cancel := context.WithCancel(t.Context())
	cancel()

	if err := s.ReclaimTree(ended); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the error of the context", err)
	}
	wantReclaimed(t, s, all)
}
