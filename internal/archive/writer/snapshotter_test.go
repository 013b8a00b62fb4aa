package writer

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
)

func refuseChunks(name string, store func() error) error {
	if strings.Contains(name, "/chunk-") {
		return errRefused
	}
	return store()
}

func TestASnapshotIsDueWhenTheBlocksAreADayLater(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "writer").GrowTo(6)
	c.Pace = 13 * time.Hour
	h := record(c.GrowTo(9))

	w := inWorld(t, h, 6, 1, func(w *world) {
		for height, want := range []uint64{6, 6, 8, 8} {
			w.pass(time.Until(h.Time(6 + uint64(height))))
			if s := w.mustOnce(); s.SnapshotHeight != want || !s.SnapshotTime.Equal(h.Time(want)) {
				w.t.Errorf("want the snapshot of block %d, got %+v", want, s)
			}
		}
	})
	if result := w.verifies(1, 9); result.Snapshots != 2 {
		t.Errorf("%d snapshots, want 2", result.Snapshots)
	}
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
