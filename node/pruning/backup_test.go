package pruning

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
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
	metrics, log := telemetry.NewMetrics(), slog.New(slog.NewTextHandler(&b.log, nil))
	b.Pruner = &Pruner{
		Dir: dir, Store: db, Metrics: metrics, Log: log,
		Keep: func() (uint64, bool) { return 10, true }, Size: func() uint64 { return 0 },
		Height: func() uint64 { return backedUpTip }, Pinned: func() uint64 { return 0 },
		Backup: &Backup{
			Store: db, Metrics: metrics, Log: log, HeightOf: b.heightOf,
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

func (b *backedUp) overrun() uint64 {
	return uint64(testutil.ToFloat64(b.Metrics.Storage.BackupOverrun))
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
		if first := b.check(t, 89, 1<<30); first != step.first || b.overrun() != 0 {
			t.Errorf("%s: the blocks begin at %d with %d overrun, want %d", step.name, first, b.overrun(), step.first)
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

func TestABrokenBackupCostsOnlyTheBlocksThatTheDiskNeeds(t *testing.T) {
	t.Parallel()
	const size = 100 << 20
	b := newBackedUp(t, markOf(10))

	first := b.check(t, 91, size)

	// 6 % of the size are 96 blocks, and the store removes 64 at a time.
	if first < 97 || first > 97+64 {
		t.Errorf("the blocks begin at %d", first)
	}
	if want := first - 11; b.overrun() != want {
		t.Errorf("%d blocks are counted, want %d", b.overrun(), want)
	}
	if !strings.Contains(b.log.String(), `level=ERROR msg="blocks removed that the backup lacks" from=11`) {
		t.Errorf("the log is:\n%s", &b.log)
	}
	if again := b.check(t, 85, size); again != first {
		t.Errorf("at 85 %% the first block moved from %d to %d", first, again)
	}
	if last := b.check(t, 100, size); last != 191 {
		t.Errorf("on a full disk the blocks begin at %d, want the 10 that always stay", last)
	}
}

func TestANodeThatKeepsAllBlocksNeverOverrunsTheBackup(t *testing.T) {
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

func TestTheWaitEndsWhileTheLargestBlocksStillFit(t *testing.T) {
	t.Parallel()
	for _, volume := range []uint64{256 << 20, 1 << 30, 1 << 40} {
		size := volume - store.MinFree
		limit := Usage{Size: size, Free: volume}.waitLimit()
		if room := size - limit; room < 4*chain.MaxBlockBytes || limit < size/100*80 || limit > size/100*90 {
			t.Errorf("on %d MiB the wait ends at %d MiB, with room for %d MiB", volume>>20, limit>>20, room>>20)
		}
	}
}
