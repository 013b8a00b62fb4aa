package writer

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
)

const heightsPerPrefix = 100_000

// oldArchive has only names: three segments in each of some prefixes. Its writer is not running.
type oldArchive struct {
	*world
	*Writer
}

func newOldArchive(w *world, prefixes uint64) *oldArchive {
	cfg := w.cfg
	cfg.Archive = w.archive()
	a := &oldArchive{world: w, Writer: New(cfg)}
	for prefix := range prefixes {
		for _, name := range a.segmentsOf(prefix) {
			w.bucket.Objects[name] = nil
		}
	}
	return a
}

func (a *oldArchive) segmentsOf(prefix uint64) (names []string) {
	start := prefix * heightsPerPrefix
	for _, part := range [][2]uint64{{max(start, 1), start + 9}, {start + 10, start + 19}, {start + 20, start + heightsPerPrefix - 1}} {
		names = append(names, a.history.Key(archive.Segment{Branch: a.history.Hash, First: part[0], Last: part[1]}.Name()))
	}
	return names
}

func (a *oldArchive) begin() progress.Status {
	if _, err := a.audit.begin(a.t.Context()); err != nil {
		a.t.Fatal(err)
	}
	return a.Status()
}

// check lets the audit work for some time.
func (a *oldArchive) check(d time.Duration) progress.Status {
	for end := time.Now().Add(d); time.Now().Before(end); a.pass(time.Second) {
		if err := a.audit.step(a.t.Context()); err != nil {
			a.t.Fatal(err)
		}
	}
	return a.Status()
}

func TestAfterAStartNodesKeepTheBlocksThatAreNotCheckedYet(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 0), 0, 1, func(w *world) {
		a := newOldArchive(w, 10)
		w.bucket.take(a.segmentsOf(2)[1])
		a.sources.all[0].answered(750_000, 999_999)

		if s := a.begin(); s.UncheckedBlocks != 800_000 || s.Mark().Height >= 750_000 {
			w.t.Errorf("at first: %+v", s)
		}
		if s := a.check(2 * time.Second); s.UncheckedBlocks != 600_000 || s.Mark().Height != 999_999 {
			w.t.Errorf("after the node's blocks: %+v", s)
		}
		s := a.check(6 * time.Second)
		if s.UncheckedBlocks > 0 || s.Gap == nil || *s.Gap != (progress.Gap{First: 200_010, Last: 200_019}) {
			w.t.Errorf("at last: %+v", s)
		}
	})
}

func TestAnIdleWriterMakesFewListings(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 2), 2, 1, func(w *world) {
		w.losesObjects = true // the test's own listings must not count
		w.start()
		w.pass(time.Minute)
		before := w.bucket.listings()
		w.pass(10 * time.Minute)
		if n := w.bucket.listings() - before; n > 24 {
			w.t.Errorf("%d listings in ten minutes", n)
		}
	})
}

func TestTheListingsOfAnHourDoNotGrowWithTheArchiveAndReachEveryPrefix(t *testing.T) {
	t.Parallel()
	h := grown(t, 0)
	for _, prefixes := range []uint64{5, 230} {
		inWorld(t, h, 0, 1, func(w *world) {
			a := newOldArchive(w, prefixes)
			a.begin()
			a.check(5 * time.Minute)
			w.pass(olderInterval)
			w.bucket.take(a.segmentsOf(1)[1])

			before := w.bucket.listings()
			a.check(time.Hour)
			if n := w.bucket.listings() - before; n > 170 {
				w.t.Errorf("%d listings in an hour for %d prefixes", n, prefixes)
			}
			if s := a.check(time.Hour); s.MissingBlocks != 10 {
				w.t.Errorf("%d prefixes: got %+v", prefixes, s)
			}
		})
	}
}

func TestObjectsInColdStorageAreReported(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 2), 2, 1, func(w *world) {
		w.mustOnce()
		for _, part := range []string{"/blocks/", "/bases/", "/recoveries/", ""} {
			w.bucket.cold = part
			s, want := w.mustOnce(), part != ""
			if (s.ColdObject != "") != want || (len(s.Warnings) > 0) != want {
				w.t.Errorf("with cold objects in %q: got %+v", part, s)
			}
		}
	})
}

func TestAYoungDirectoryIsNotListedAfterEachSegment(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 0), 0, 1, func(w *world) {
		a := newOldArchive(w, 1)
		a.begin()
		before := w.bucket.listings()
		for range 12 {
			a.audit.grew(*a.audit.inventory.Extent().Last)
			a.check(transactionDelay)
		}
		if n := w.bucket.listings() - before; n != 2 {
			w.t.Errorf("%d listings in a minute, want 2", n)
		}
	})
}
