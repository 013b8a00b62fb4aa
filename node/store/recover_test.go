package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// wide is the state of some thousand accounts after a block that changed one in three of them.
func wide(height uint64) (kvs []KV) {
	for i := range uint64(3000) {
		if height > 0 && i%3 != height%3 {
			continue
		}
		kv := KV{Key: binary.BigEndian.AppendUint64(nil, i), Value: fmt.Append(nil, height)}
		if height > 0 && i%70 == 0 {
			kv.Value = nil // deleted
		}
		kvs = append(kvs, kv)
	}
	return kvs
}

// A start after a crash of a node with many accounts, which several goroutines read, comes to the same tree.
func TestAStartAfterACrashMakesALargeTreeAgain(t *testing.T) {
	t.Parallel()
	if n := readers(3000); n < 2 {
		t.Fatalf("%d readers", n)
	}
	fs := vfs.NewCrashableMem()
	s := mustOpen(t, fs, Options{})
	mustInitialize(t, s, wide(0))
	for h := uint64(1); h <= 8; h++ {
		mustCommitState(t, s, h, wide(h))
	}
	base := s.Root()
	crashed := fs.CrashClone(vfs.CrashCloneCfg{})
	mustClose(t, s)
	again := mustOpen(t, crashed, Options{})
	defer mustClose(t, again)
	if again.buffer.written != 0 {
		t.Fatalf("the tree of height %d was written: nothing to make again", again.buffer.written)
	}
	if root := again.Root(); root != base {
		t.Errorf("root %s, want %s", root, base)
	}
}

// A read that fails once at a start is no damage: to report it as such would make users delete good data.
func TestAReadThatFailsAtAStartIsNoDamage(t *testing.T) {
	t.Parallel()
	mem, opts := vfs.NewCrashableMem(), Options{TreeBufferHeights: 3, TreeFileBytes: 1, MemTableBytes: 1 << 20}
	s := mustRun(t, mem, opts, 20)
	failed := 0
	for n := int64(1); n <= 60; n++ {
		var reads atomic.Int64
		crashed := mem.CrashClone(vfs.CrashCloneCfg{})
		again, err := Open(errorfs.Wrap(crashed, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpFileReadAt && strings.HasSuffix(op.Path, ".sst") && reads.Add(1) == n {
				return errDisk
			}
			return nil
		})), "data", opts)
		if err != nil {
			if failed++; errors.Is(err, ErrCorrupt) || !errors.Is(err, errDisk) {
				t.Errorf("read %d failed, and the start says: %v", n, err)
			}
			continue
		}
		_ = again.Close()
	}
	if failed == 0 {
		t.Error("no read failed")
	}
	mustClose(t, s)
}

// An iterator that seeks a missing node stops at another one, which must not be taken for it.
func TestNodesAreLoadedInTheOrderOfTheRequestOrReportedAsMissing(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{})
	defer mustClose(t, s)
	mustInitialize(t, s, wide(0))
	want := s.buffer.flat.Since(0)
	slices.Reverse(want)
	var keys []tree.NodeKey
	for _, n := range want {
		keys = append(keys, n.Key())
	}

	got, err := s.loadNodes(keys)
	if err != nil {
		t.Fatal(err)
	}
	for i := range want {
		if !slices.Equal(got[i].AppendTo(nil), want[i].AppendTo(nil)) {
			t.Fatalf("result %d is not the node %v", i, keys[i])
		}
	}

	for _, gone := range []tree.NodeKey{keys[len(keys)/2], keys[0]} {
		if err := s.db.Delete(appendTreeKey(nil, gone), nil); err != nil {
			t.Fatal(err)
		}
		if _, err := s.loadNodes([]tree.NodeKey{tree.RootKey(0), gone}); !errors.Is(err, tree.ErrMissing) {
			t.Errorf("loading the deleted node %v: %v, want %v", gone, err, tree.ErrMissing)
		}
	}
}

func TestAStartAfterACrashCachesTheLatestValuesOfRecentAccounts(t *testing.T) {
	t.Parallel()
	fs := vfs.NewCrashableMem()
	s := mustOpen(t, fs, Options{})
	defer mustClose(t, s)
	key := ledger.AccountKey(chain.Address{1})
	state := func(height uint64) []KV { return []KV{{Key: key, Value: fmt.Append(nil, height)}} }
	mustInitialize(t, s, state(0))
	for h := uint64(1); h <= 2; h++ {
		mustCommitState(t, s, h, state(h))
	}

	again := mustOpen(t, fs.CrashClone(vfs.CrashCloneCfg{}), Options{})
	defer mustClose(t, again)
	if value, known := again.state.get(key, 2); !known || string(value) != "2" {
		t.Errorf("the cache has %q (known: %t), want the value of block 2", value, known)
	}
}

// mustInitialize gives a new store a genesis with this state.
func mustInitialize(t *testing.T, s *Store, state []KV) {
	t.Helper()
	_, delta, err := s.Tree().Apply(tree.NoVersion, 0, updates(state))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Initialize(Genesis{Hash: genesisHash, State: state, Tree: delta}); err != nil {
		t.Fatal(err)
	}
}

// mustCommitState commits a block with these changes.
func mustCommitState(t *testing.T, s *Store, height uint64, changes []KV) {
	t.Helper()
	_, delta, err := s.Tree().Apply(height-1, height, updates(changes))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Commit(Commit{Height: height, BlockHash: blockHash(height), State: changes, Tree: delta}); err != nil {
		t.Fatal(err)
	}
}
