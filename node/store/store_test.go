package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
)

func TestEverythingCommittedIsReadBack(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := mustRun(t, fs, Options{Genesis: genesisHash}, 30)
	if err := check(s); err != nil {
		t.Fatal(err)
	}
	mustClose(t, s)
	s = mustOpen(t, fs, Options{})
	defer mustClose(t, s)
	if tip, err := s.Tip(); err != nil || tip != (Tip{30, blockHash(30)}) {
		t.Fatalf("tip after opening again is %v (%v)", tip, err)
	}
	if err := check(s); err != nil {
		t.Fatal(err)
	}
}

func TestWhatIsNotThereIsNotFound(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 2)
	defer mustClose(t, s)
	_, err1 := s.Block(3)
	_, err2 := s.Certificate(0)
	_, err3 := s.HeightOf(blockHash(3))
	_, err4 := s.Tx(sum("tx", 9, 9))
	_, err5 := s.State([]byte("nobody"))
	for i, err := range []error{err1, err2, err3, err4, err5} {
		if !errors.Is(err, ErrNotFound) {
			t.Errorf("read %d gave %v, want %v", i+1, err, ErrNotFound)
		}
	}
	if _, err := storedRoot(s, 3); !errors.Is(err, tree.ErrMissing) {
		t.Errorf("a tree node above the tip gave %v, want %v", err, tree.ErrMissing)
	}
}

func TestNewStoreTakesOnlyItsGenesis(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{Genesis: genesisHash})
	defer mustClose(t, s)
	if _, err := s.Tip(); s.Initialized() || !errors.Is(err, ErrNoGenesis) {
		t.Errorf("a new store has a tip: %v", err)
	}
	if err := s.Commit(Commit{Height: 1}); !errors.Is(err, ErrNoGenesis) {
		t.Errorf("a commit before the genesis gave %v, want %v", err, ErrNoGenesis)
	}
	if err := s.Initialize(Genesis{Hash: sum("another")}); !errors.Is(err, ErrOtherGenesis) {
		t.Errorf("another genesis gave %v, want %v", err, ErrOtherGenesis)
	}
	if err := initialize(s); err != nil {
		t.Fatal(err)
	}
	if err := initialize(s); !errors.Is(err, ErrHeight) {
		t.Errorf("a second genesis gave %v, want %v", err, ErrHeight)
	}
	if err := check(s); err != nil {
		t.Error(err)
	}
}

func TestCommitRefusesAHeightThatIsNotNext(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 3)
	defer mustClose(t, s)
	for _, height := range []uint64{0, 2, 3, 5} {
		if err := s.Commit(Commit{Height: height}); !errors.Is(err, ErrHeight) {
			t.Errorf("height %d on tip 3 gave %v, want %v", height, err, ErrHeight)
		}
	}
	if err := errors.Join(commitNext(s, 4), check(s)); err != nil {
		t.Error(err)
	}
}

func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	ours := vfs.NewMem()
	mustClose(t, mustRun(t, ours, Options{}, 3))

	dir := t.TempDir() // only a real file system locks
	holder, err := Open(vfs.Default, dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mustClose(t, holder) })

	ofFormat := func(f byte) vfs.FS {
		fs := vfs.NewMem()
		s := mustRun(t, fs, Options{}, 3)
		if err := s.db.Set(formatKey, []byte{f}, pebble.Sync); err != nil {
			t.Fatal(err)
		}
		mustClose(t, s)
		return fs
	}

	for name, c := range map[string]struct {
		fs   vfs.FS
		dir  string
		opts Options
		want error
	}{
		"the directory of another genesis": {ours, "data", Options{Genesis: sum("another")}, ErrOtherGenesis},
		"a directory in use":               {vfs.Default, dir, Options{}, ErrLocked},
		"a directory of a newer format":    {ofFormat(format + 1), "data", Options{}, ErrFormat},
		"a directory of before 0.1.0":      {ofFormat(oldestFormat - 1), "data", Options{}, ErrFormat},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, err := Open(c.fs, c.dir, c.opts); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}

func TestAViewStaysAsItIs(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{TreeCacheBytes: 1}, 3)
	v, err := viewProvingAll(s)
	if err != nil {
		t.Fatal(err)
	}
	state, root := content(3)
	for h := uint64(4); h < 12; h++ {
		if err := commitNext(s, h); err != nil {
			t.Fatal(err)
		}
	}
	if err := checkProofs(v.Prove, state, root); err != nil {
		t.Errorf("the tree, eight commits later: %v", err)
	}
	if _, err := storedRoot(s, 3); !errors.Is(err, tree.ErrMissing) {
		t.Errorf("version 3 was never written, but reading it without the view gave %v", err)
	}
	if _, err := s.Prune(0); err != nil {
		t.Fatal(err)
	}
	if tip, err := v.Tip(); err != nil || tip.Height != 3 {
		t.Errorf("the view moved to %v (%v)", tip, err)
	}
	for i := range accounts {
		b, err := v.State(account(i))
		if want, ok := state[string(account(i))]; ok != (err == nil) || string(b) != want {
			t.Errorf("account %d is %q (%v), want %q", i, b, err, want)
		}
	}
	v.Close()
	v.Close()
	mustClose(t, s)
	if _, err := s.View(); !errors.Is(err, ErrClosed) {
		t.Errorf("a view of a closed store gave %v, want %v", err, ErrClosed)
	}
	if err := s.Commit(Commit{Height: 12}); !errors.Is(err, ErrClosed) {
		t.Errorf("a commit to a closed store gave %v, want %v", err, ErrClosed)
	}
	if err := s.Close(); !errors.Is(err, ErrClosed) {
		t.Errorf("closing twice gave %v, want %v", err, ErrClosed)
	}
}

func TestScanStateFollowsPrefixAndCursor(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 0)
	defer mustClose(t, s)
	c, err := next(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	c.State = append(c.State, KV{Key: []byte("accounts"), Value: []byte{}}, KV{Key: []byte{0xff, 0xff, 1}, Value: []byte{1}}, KV{Key: []byte{0xff, 0xff}, Value: []byte{2}})
	if err := s.Commit(c); err != nil {
		t.Fatal(err)
	}
	scan := func(prefix, from string, limit int) []string {
		var keys []string
		err := s.ScanState([]byte(prefix), []byte(from), func(k, _ []byte) bool {
			keys = append(keys, string(k))
			return len(keys) < limit
		})
		if err != nil {
			t.Fatal(err)
		}
		return keys
	}
	for name, c := range map[string]struct{ got, want []string }{
		"a page from a cursor":        {scan("account/", "012", 2), []string{"account/012", "account/013"}},
		"up to the end of a prefix":   {scan("account/03", "8", 9), []string{"account/038", "account/039"}},
		"a prefix of the highest key": {scan("\xff\xff", "", 9), []string{"\xff\xff", "\xff\xff\x01"}},
		"a prefix nothing has":        {scan("c", "", 9), nil},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got %q, want %q", name, c.got, c.want)
		}
	}
	if b, err := s.State([]byte("accounts")); err != nil || len(b) != 0 {
		t.Errorf("an empty value is not a deleted one: %q (%v)", b, err)
	}
}

func TestPruneKeepsTheLastVersionsAndNothingElse(t *testing.T) {
	t.Parallel()
	opts := Options{TreeCacheBytes: 1, TreeBufferHeights: 2}
	s := mustRun(t, vfs.NewMem(), opts, 120)
	calls := 0
	for more := true; more; calls++ {
		var err error
		if more, err = s.Prune(20); err != nil {
			t.Fatal(err)
		}
	}
	if calls < 2 {
		t.Errorf("all was pruned in %d calls of at most %d records", calls, PruneStep)
	}
	kept, oldest := 0, uint64(0)
	for h := uint64(120); h > 0; h-- {
		_, want := content(h)
		switch got, err := storedRoot(s, h); {
		case errors.Is(err, tree.ErrMissing):
		case err != nil || got != want:
			t.Errorf("version %d: %x (%v)", h, got, err)
		default:
			kept, oldest = kept+1, h
		}
	}
	if kept < 4 || oldest > 100 || oldest < 90 {
		t.Errorf("%d versions are kept, the oldest is %d, with 20 kept below 120", kept, oldest)
	}
	if err := check(s); err != nil {
		t.Error(err)
	}
	if more, err := s.Prune(1000); more || err != nil {
		t.Errorf("pruning with more kept than there is: %v %v", more, err)
	}
	mustClose(t, s)
}

// With one node in the tree each version is written by the commit after it, and the bound of what is kept can be seen.
func TestPruneKeepsExactlyAsManyVersions(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{TreeCacheBytes: 1, TreeBufferHeights: 1})
	defer mustClose(t, s)
	for h := uint64(0); h <= 40; h++ {
		kvs := []KV{{Key: account(1), Value: fmt.Append(nil, h)}}
		base := tree.NoVersion
		if h > 0 {
			base = h - 1
		}
		_, change, err := s.Tree().Apply(base, h, updates(kvs))
		if err == nil && h == 0 {
			err = s.Initialize(Genesis{Hash: genesisHash, State: kvs, Tree: change})
		} else if err == nil {
			err = s.Commit(Commit{Height: h, BlockHash: blockHash(h), State: kvs, Tree: change})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for more := true; more; {
		var err error
		if more, err = s.Prune(5); err != nil {
			t.Fatal(err)
		}
	}
	for h := uint64(0); h <= 40; h++ {
		if _, err := storedRoot(s, h); errors.Is(err, tree.ErrMissing) != (h < 35 || h == 40) { // the tip is in memory
			t.Errorf("version %d with 5 kept below 40: %v", h, err)
		}
	}
}

// Ids may begin alike: all are places to look at, the oldest first.
func TestIDsThatBeginAlikeHaveSeveralPlaces(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 0)
	defer mustClose(t, s)
	id, alike, other := sum("id"), sum("id"), sum("id")
	alike[placePrefix]++
	other[placePrefix-1]++
	for h, ids := range map[uint64][]chain.Hash{1: {id}, 2: {other}, 3: {other, alike, id}} {
		b := newBatch(s.db, 0)
		b.index(&chain.Hash{}, h, ids)
		if err := errors.Join(b.err, b.commit(pebble.Sync)); err != nil {
			t.Fatal(err)
		}
	}
	s.publishChanges(Tip{}, nil, nil, nil)
	want := []TxLocation{{1, 0}, {3, 1}, {3, 2}}
	for _, id := range []chain.Hash{id, alike} {
		if got, err := s.Tx(id); err != nil || !slices.Equal(got, want) {
			t.Errorf("places %v (%v), want %v", got, err, want)
		}
	}
	if got, err := s.Tx(sum("nobody's")); !errors.Is(err, ErrNotFound) {
		t.Errorf("places %v (%v) of nothing", got, err)
	}
}

func count(t *testing.T, s *Store, space byte) int {
	t.Helper()
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: []byte{space}, UpperBound: []byte{space + 1}})
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for ok := it.First(); ok; ok = it.Next() {
		n++
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	return n
}

func TestErrorsSayWhatToDo(t *testing.T) {
	t.Parallel()
	for _, err := range []error{ErrCorrupt, ErrFatal, ErrFormat, ErrLocked} {
		if !strings.Contains(err.Error(), ":") && !strings.Contains(err.Error(), "must") {
			t.Errorf("%q names a fault and no way out", err)
		}
	}
}

// Pebble takes its memtables out of its cache. What is left of it must hold what reads go through.
func TestBlocksOfFilesStayInTheCache(t *testing.T) {
	t.Parallel()
	s, _ := hot(t, vfs.NewMem(), Options{MemTableBytes: 1 << 20, CacheBytes: 256 << 10})
	defer mustClose(t, s)
	for i := range 40 { // the first memtables are small: each is twice as large as the one before
		if err := s.db.Set([]byte{blockSpace, byte(i)}, make([]byte, 100<<10), pebble.NoSync); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.db.Flush(); err != nil {
		t.Fatal(err)
	}
	const reads = 20
	before := s.db.Metrics().BlockCache
	for range reads {
		if _, err := get(s.db, appendStateKey(nil, account(1))); err != nil {
			t.Fatal(err)
		}
	}
	after := s.db.Metrics().BlockCache
	if hits := after.Hits - before.Hits; hits < reads-1 {
		t.Errorf("%d reads of one key found %d blocks in the cache, and missed %d", reads, hits, after.Misses-before.Misses)
	}
}

// The tree in memory moves on with each commit. A proof must still be one of the state that its view shows.
func TestProofsMatchTheirViewsWhileBlocksAreCommitted(t *testing.T) {
	t.Parallel()
	const last = 40
	s := mustRun(t, vfs.NewMem(), Options{TreeCacheBytes: 1, TreeBufferHeights: 2}, 1)
	defer mustClose(t, s)

	var writer sync.WaitGroup
	defer writer.Wait()
	var ended atomic.Bool
	writer.Go(func() {
		defer ended.Store(true)
		for h := uint64(2); h <= last; h++ {
			err := commitNext(s, h)
			if err == nil {
				_, err = s.Prune(0)
			}
			if err != nil {
				t.Error(err)
				return
			}
		}
	})

	for more := true; more; {
		more = !ended.Load()
		v, err := viewProvingAll(s)
		if err != nil {
			t.Fatal(err)
		}
		tip, err := v.Tip()
		state, root := content(tip.Height)
		err = errors.Join(err, checkProofs(v.Prove, state, root))
		v.Close()
		if err != nil {
			t.Fatalf("height %d: %v", tip.Height, err)
		}
	}
}
