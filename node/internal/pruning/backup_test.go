package pruning

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/store"
)

const backedUpTip = 200

func markOf(height uint64) *progress.Mark {
	return &progress.Mark{Height: height, Hash: chain.Sum(chain.Uint64(height))}
}

// backedUp is a pruner of blocks of 64 KiB, of which it must keep the last 10.
type backedUp struct {
	*Pruner
	mark       *progress.Mark
	peerHeight uint64
	log        bytes.Buffer
}

func newBackedUp(t *testing.T, mark *progress.Mark) *backedUp {
	t.Helper()
	dir := t.TempDir()
	db := noisy(t, dir, backedUpTip)
	t.Cleanup(func() { _ = db.Close() })

	b := &backedUp{mark: mark}
	counted, log := metrics.New(), slog.New(slog.NewTextHandler(&b.log, nil))
	b.Pruner = &Pruner{
		Dir: dir, Store: db, Metrics: counted, Log: log,
		Keep: func() (uint64, bool) { return 10, true }, Size: func() uint64 { return 0 },
		Height: func() uint64 { return backedUpTip }, Pinned: func() uint64 { return 0 },
		Backup: &Backup{
			Store: db, HeightOf: b.heightOf,
			Mark: func() *progress.Mark { return b.mark }, PeerHeight: func() uint64 { return b.peerHeight },
		},
	}
	return b
}

// heightOf stands in for the store's method, which cannot read blocks of noise.
func (b *backedUp) heightOf(hash chain.Hash) (uint64, error) {
	for height := b.Store.Base(); height <= backedUpTip; height++ {
		if markOf(height).Hash == hash {
			return height, nil
		}
	}
	return 0, store.ErrNotFound
}

// check lets the pruner see a share of a size used on a large file system, and returns the first block that remains.
func (b *backedUp) check(t *testing.T, percent, size uint64) uint64 {
	t.Helper()
	if err := b.makeRoom(t.Context(), Usage{Used: size / 100 * percent, Size: size, Free: 1 << 40}); err != nil {
		t.Fatal(err)
	}
	return b.Store.Base()
}

func TestPruningWaitsForTheBackup(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t, nil)
	for _, step := range []struct {
		name       string
		mark       *progress.Mark
		peerHeight uint64
		first      uint64
		waits      bool
	}{
		{name: "nothing is stored", mark: &progress.Mark{}, first: 1, waits: true},
		{name: "the hash is of another branch", mark: &progress.Mark{Height: 50, Hash: chain.Hash{1}}, first: 1, waits: true},
		{name: "the hash is of another height", mark: &progress.Mark{Height: 50, Hash: markOf(49).Hash}, first: 1, waits: true},
		{name: "no peer has reached the height", mark: markOf(300), peerHeight: 299, first: 1, waits: true},
		{name: "the named block stays", mark: markOf(50), first: 50, waits: true},
		{name: "the named block is removed already", mark: markOf(20), first: 50, waits: true},
		{name: "the node is behind the backup and its peers", mark: markOf(300), peerHeight: 300, first: 191},
		{name: "there is no backup", first: 191},
	} {
		b.mark, b.peerHeight = step.mark, step.peerHeight
		if first := b.check(t, 89, 1<<30); first != step.first {
			t.Errorf("%s: the blocks begin at %d, want %d", step.name, first, step.first)
		}
		if got := b.measure(); got.WaitsForBackup != step.waits || b.noMoreToDrop.Load() == step.waits {
			t.Errorf("%s: got %+v, and no more to drop: %t", step.name, got, b.noMoreToDrop.Load())
		}
	}
	if n := strings.Count(b.log.String(), "pruning waits for the backup"); n != 1 {
		t.Errorf("the wait was logged %d times:\n%s", n, &b.log)
	}

	for _, step := range []struct {
		percent uint64
		ends    int
	}{{69, 0}, {71, 0}, {60, 1}, {60, 1}} {
		b.check(t, step.percent, 1<<30)
		if n := strings.Count(b.log.String(), "disk no longer nearly full"); n != step.ends {
			t.Errorf("at %d %% the end was logged %d times, want %d", step.percent, n, step.ends)
		}
	}
}

func TestAFullDiskCostsNoBlockThatTheBackupLacks(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t, markOf(10))
	for _, percent := range []uint64{91, 100, 150} {
		if first := b.check(t, percent, 100<<20); first != 10 {
			t.Errorf("at %d %% the blocks begin at %d, want the last one that the backup has", percent, first)
		}
	}
	if u := b.measure(); u.Prunable != 0 || !u.WaitsForBackup || b.Backup.Lacks(backedUpTip) != backedUpTip-10 {
		t.Errorf("the usage is %+v, and the backup lacks %d blocks", u, b.Backup.Lacks(backedUpTip))
	}

	b.mark = markOf(101)
	if u := b.measure(); u.Prunable < u.Used/3 || u.Prunable > u.Used/2 {
		t.Errorf("the backup has nearly half of the blocks, and the usage is %+v", u)
	}
	if first := b.check(t, 100, 100<<20); first != 101 {
		t.Errorf("once the backup continues, the blocks begin at %d", first)
	}
}

func TestWhilePruningWaitsTheForecastCountsTheBlocksThatWereRemoved(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t, markOf(100))
	b.Size = func() uint64 { return 1 << 30 }
	hourAgo := sizeSample{time.Now().Add(-time.Hour), b.measure().Used}
	b.check(t, 80, 1<<30)

	// The files are as large as an hour ago, because pruning has removed as much as the chain has added.
	hourAgo.used, _, _ = DiskSpace(b.Dir)
	b.growth.seen, b.written.seen = []sizeSample{hourAgo}, []sizeSample{hourAgo}
	u := b.measure()
	want := time.Duration(float64(time.Hour) * float64(u.Size-u.Used) / float64(b.droppedBytes))
	if u.FullIn < want/2 || u.FullIn > 2*want {
		t.Errorf("the disk is full in %s, want about %s", u.FullIn, want)
	}
}

func TestANodeThatKeepsAllBlocksDoesNotWaitForTheBackup(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t, markOf(10))
	b.Keep = func() (uint64, bool) { return 0, false }
	if first := b.check(t, 100, 1<<30); first != 1 || b.measure().WaitsForBackup {
		t.Errorf("the blocks begin at %d, and the usage is %+v", first, b.Usage())
	}
}

func TestAStateOnOfferIsReleasedBeforeTheBackupFillsTheDisk(t *testing.T) {
	t.Parallel()
	b := newBackedUp(t, markOf(10))
	pinned := uint64(backedUpTip)
	b.Pinned, b.Unpin = func() uint64 { return pinned }, func() { pinned = 0 }

	b.check(t, 91, 100<<20)
	if pinned == 0 {
		t.Error("the state was released at 91 %")
	}
	b.check(t, 96, 100<<20)
	if pinned != 0 {
		t.Error("the state is still pinned at 96 %")
	}
}
