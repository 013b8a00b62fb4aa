package writer

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
)

func refuseChunks(name string, store func() error) error {
	if strings.Contains(name, "/chunk-") {
		return errRefused
	}
	return store()
}

// bytesBelow returns the size of the objects in a directory of the chain.
func (w *world) bytesBelow(dir string) (total int) {
	for name, content := range w.bucket.Objects {
		if strings.HasPrefix(name, w.history.Key(dir)) {
			total += len(content)
		}
	}
	return total
}

// newestSnapshot fails the test unless the archive has a complete one.
func (w *world) newestSnapshot() archive.Snapshot {
	w.t.Helper()
	extent, err := w.archive().Extent(w.t.Context())
	if err != nil || extent.Snapshot == nil {
		w.t.Fatalf("the archive has no snapshot: %v", err)
	}
	return *extent.Snapshot
}

// Each block gets a new writer, and a lifecycle rule deletes all that it may.
func TestASnapshotIsDueWhenADayHasPassedAndTheBlocksOutweighTheLast(t *testing.T) {
	t.Parallel()
	for _, pace := range []time.Duration{time.Hour, 13 * time.Hour} { // the day decides, or the weight
		c := archivetest.New(t, "writer").GrowTo(6)
		c.Pace = pace
		h := record(c.GrowTo(32))

		stored := 1
		w := inWorld(t, h, 6, 1, func(w *world) {
			w.mustOnce()
			last, blocksAtLast, older := w.newestSnapshot(), w.bytesBelow("blocks/"), 0
			for height := uint64(7); height <= h.Height(); height++ {
				w.pass(time.Until(h.Time(height)))
				status := w.mustOnce()
				w.bucket.Remove(h.Key("states/"))

				newest, blocks := w.newestSnapshot(), w.bytesBelow("blocks/")
				isDue := h.Time(height).Sub(last.Time) >= 24*time.Hour && blocks-blocksAtLast >= w.bytesBelow(last.Name())
				if isDue != (newest.Height == height) || newest.Base || status.SnapshotOverdue(time.Now()) > 0 {
					w.t.Fatalf("pace %s, block %d: a snapshot is due: %t; got %+v", pace, height, isDue, status)
				}
				if isDue {
					older += w.bytesBelow(last.Name())
					last, blocksAtLast = newest, blocks
					stored++
				}
				if older > blocks {
					w.t.Errorf("block %d: the older snapshots have %d bytes, and the blocks %d", height, older, blocks)
				}
			}
		})
		if result := w.verifies(1, 32); result.Snapshots != stored || stored < 2 || stored > 9 {
			t.Errorf("pace %s: %d snapshots were stored, and %d verified", pace, stored, result.Snapshots)
		}
	}
}

func TestASnapshotThatMayExpireIsReplacedOnce(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	inWorld(t, h, 8, 1, func(w *world) {
		released := h.WriteTo(w.bucket.Bucket)
		released.Segment(1, 8)
		released.State(8)

		w.mustOnce()
		w.mustOnce()
		w.bucket.Remove(h.Key("states/"))
		if s, n := w.newestSnapshot(), w.bucket.count("/manifest"); !s.Periodic || n != 1 {
			w.t.Errorf("%d snapshots were written, and the newest is %+v", n, s)
		}
	}).verifies(1, 8)
}

func TestASnapshotIsOverdueOnlyWhileOneIsDueAndFails(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "writer").GrowTo(2)
	c.Pace = 72 * time.Hour
	c.GrowTo(3).Pace = time.Second
	h := record(c.GrowTo(20))

	inWorld(t, h, 2, 1, func(w *world) {
		w.mustOnce()
		w.pass(time.Until(h.Time(20)))
		w.setAll(func(b *behaviour) { b.last = 3 })
		w.bucket.set(false, refuseChunks)
		r := w.start()
		overdueAfter := func(d time.Duration) time.Duration {
			w.pass(d)
			status := r.Status()
			return status.SnapshotOverdue(time.Now())
		}

		if got := overdueAfter(time.Minute); got != 0 || r.Status().SnapshotProblem != "" {
			w.t.Errorf("one block is too light, got %+v", r.Status())
		}
		w.setAll(func(b *behaviour) { b.last = 20 })
		if got := overdueAfter(weighInterval + 10*time.Minute); got < 10*time.Minute {
			w.t.Errorf("it is overdue by %s: %+v", got, r.Status())
		}
		w.bucket.set(false, nil)
		if got := overdueAfter(lastRest + time.Minute); got != 0 || r.Status().SnapshotHeight != 20 {
			w.t.Errorf("after the repair: %+v", r.Status())
		}
	})
}

func TestASlowSnapshotDelaysNoBlock(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 12), 2, 1, func(w *world) {
		w.nodes[0].stateDelay = time.Minute
		r := w.start()
		w.pass(16 * time.Second)
		w.healthy(r, 1, 12)

		during := r.Status().SnapshotHeight
		w.pass(2 * time.Minute)
		if after := r.Status().SnapshotHeight; during != 0 || after != 2 {
			w.t.Errorf("the snapshot's height was %d, and then %d", during, after)
		}
	}).verifies(1, 12)
}

func TestTheManifestOfALargeStateIsAwaitedAlsoBesideANodeThatNeverEnds(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 8), 8, 2, func(w *world) {
		w.nodes[0].listing, w.nodes[1].listing = 100*lastManifestWait, firstManifestWait+time.Minute
		w.mustOnce()
		if got := w.newestSnapshot().Height; got != 8 {
			w.t.Errorf("the snapshot has height %d, want 8", got)
		}
	})
}

func TestASnapshotComesFromANodeWithAProofIfThereIsOne(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	for _, anyProof := range []bool{true, false} {
		inWorld(t, h, 8, 2, func(w *world) {
			w.nodes[0].noProof, w.nodes[1].noProof = true, !anyProof
			w.mustOnce()

			snapshots, err := w.archive().Snapshots(w.t.Context())
			if err != nil || len(snapshots) != 1 {
				w.t.Fatalf("got %v, %v", snapshots, err)
			}
			state, err := w.archive().ReadState(w.t.Context(), snapshots[0])
			if err != nil || (state.Proof != nil) != anyProof {
				w.t.Errorf("a node has a proof: %t; got %v, %v", anyProof, state, err)
			}
		})
	}
}

func TestNoSnapshotComesFromAnAbandonedBranch(t *testing.T) {
	t.Parallel()
	old, c := grown(t, 12), archivetest.New(t, "writer").GrowTo(8)
	c.Recover(archivetest.Recovery{})
	recovered := record(c.GrowTo(12))

	inWorld(t, recovered, 12, 2, func(w *world) {
		w.setAll(func(b *behaviour) { b.noProof = true })
		w.nodes[0].history, w.nodes[0].down = old, true
		w.bucket.onPut = refuseChunks
		r := w.start()
		w.pass(time.Second)

		w.nodes[0].set(func(b *behaviour) { b.down = false }) // its tip has the height of the archive's
		w.bucket.set(false, nil)
		w.pass(time.Minute)
		if s := r.Status(); s.SnapshotHeight != 12 || len(w.nodes[0].pinTimes()) > 0 {
			w.t.Errorf("got %+v, and the old branch was asked at %v", s, w.nodes[0].pinTimes())
		}
	}).verifies(1, 12)
}

// A node frees no disk space while it keeps a state, which it does until a minute after the last request.
func TestABucketThatRefusesSnapshotsDoesNotKeepAStatePinned(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	for _, first := range []uint64{1, 4} { // 4 needs a base
		inWorld(t, h, 8, 2, func(w *world) {
			w.setAll(func(b *behaviour) { b.first = first })
			w.bucket.onPut = refuseChunks
			r := w.start()
			w.pass(20 * time.Minute)

			pins := w.nodes[0].pinTimes()
			if rest := pins[len(pins)-1].Sub(pins[len(pins)-2]); rest < 2*time.Minute || len(w.nodes[1].pinTimes()) > 0 {
				w.t.Errorf("states were pinned at %v and %v", pins, w.nodes[1].pinTimes())
			}
			if s := r.Status(); !strings.Contains(s.Problem+s.SnapshotProblem, "access denied") {
				w.t.Errorf("got %+v", s)
			}

			w.bucket.set(false, nil)
			w.pass(lastRest + time.Minute)
			if s := r.Status(); s.SnapshotHeight != 8 || s.Problem+s.SnapshotProblem != "" {
				w.t.Errorf("after the repair: %+v", s)
			}
		})
	}
}
