package writer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
)

func TestEachPaymentIsStoredAfterAboutFiveSeconds(t *testing.T) {
	t.Parallel()
	h := grown(t, 20)
	w := inWorld(t, h, 0, 3, func(w *world) {
		r := w.start()
		w.pass(5*time.Second + 2*pollInterval)
		for height := uint64(1); height <= 20; height++ {
			w.pass(time.Second)
			if s := r.Status(); s.Height < height || s.Lag(time.Now()) > 7*time.Second {
				w.t.Errorf("5.5 s after block %d: %+v", height, s)
			}
		}

		w.pass(2 * sessionLife)
		w.healthy(r, 1, 20)
		if n := w.bucket.count("/blocks/"); n > 5 || r.Status().Failures > 0 {
			w.t.Errorf("%d segments, %s, with %+v", n, w.segments(), r.Status())
		}
	})
	if result := w.verifies(1, 20); result.Snapshots != 1 {
		t.Errorf("%d snapshots, want 1", result.Snapshots)
	}
}

func TestAChainWithoutBlocksHasNoLag(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 0), 0, 1, func(w *world) {
		r := w.start()
		w.pass(time.Minute)
		if s := r.Status(); !s.Listed || s.Archived() != "0" || s.Problem != "" || s.Lag(time.Now()) > time.Second {
			w.t.Errorf("got %+v", s)
		}
	})
}

func TestAWriterThatIsStoppedStoresWhatItHasVerified(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	for down, want := range map[bool]uint64{false: 8, true: 6} {
		inWorld(t, h, 6, 1, func(w *world) {
			r := w.start()
			w.pass(2 * time.Second)
			before := r.Status().Height
			w.bucket.set(down, nil)
			if err := r.stop(); err != nil || before != 6 || r.Status().Height != want {
				w.t.Errorf("with the bucket down: %t; got %v, and the heights %d and %d", down, err, before, r.Status().Height)
			}
		})
	}
}

func TestOnceEndsWithEveryBlockAndASnapshotOrAtTheFirstFailure(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	for name, c := range map[string]struct {
		change func(*world)
		says   string
	}{
		"all is well":             {change: func(*world) {}},
		"one node is down":        {change: func(w *world) { w.nodes[0].down = true }},
		"the chain has halted":    {change: func(w *world) { w.nodes[0].down, w.nodes[1].unsynced = true, true }},
		"all nodes are down":      {func(w *world) { w.nodes[0].down, w.nodes[1].down = true, true }, "n1: connection refused"},
		"the bucket is down":      {func(w *world) { w.bucket.down = true }, "connection refused"},
		"the bucket is read-only": {func(w *world) { w.bucket.onPut = refuseAll }, "access denied"},
		"snapshots are refused":   {func(w *world) { w.bucket.onPut = refuseChunks }, "access denied"},
	} {
		inWorld(t, h, 8, 2, func(w *world) {
			c.change(w)
			s, err := w.once()
			if c.says == "" && (err != nil || s.Height != 8 || s.SnapshotHeight != 8) {
				w.t.Errorf("%s: got %v with %+v", name, err, s)
			}
			if c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
				w.t.Errorf("%s: got %v, want %q", name, err, c.says)
			}
		})
	}
}

func TestOnceFailsIfItIsStoppedEarly(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 2), 2, 1, func(w *world) {
		w.cfg.Once, w.nodes[0].hangs = true, true
		r := w.start()
		w.pass(time.Second)
		if err := r.stop(); !errors.Is(err, context.Canceled) {
			w.t.Errorf("got %v", err)
		}
	})
}

// mishap is what happens at a write. stop ends the writer that has sent it.
type mishap func(store func() error, stop func()) error

var mishaps = []mishap{
	func(func() error, func()) error { return errRefused },
	func(store func() error, _ func()) error { return errors.Join(store(), errDown) }, // only the answer is lost
	func(_ func() error, stop func()) error { stop(); return context.Canceled },
	func(store func() error, stop func()) error { stop(); return store() },
}

func TestTheArchiveVerifiesAfterAMishapAtAnyWrite(t *testing.T) {
	t.Parallel()
	h, tried := grown(t, 12), mishaps
	if testing.Short() {
		tried = mishaps[1:2]
	}
	for _, first := range []uint64{1, 5} { // 5 needs a base
		for kind, mishap := range tried {
			t.Run(fmt.Sprintf("from block %d, mishap %d", first, kind), func(t *testing.T) {
				t.Parallel()
				for target, writes := 1, 1; target <= writes; target++ {
					writes = survive(t, h, first, target, mishap)
				}
			})
		}
	}
}

// survive lets a mishap strike one write of an encrypting writer, and returns the number of its writes.
func survive(t *testing.T, h *history, first uint64, target int, strike mishap) (writes int) {
	t.Helper()
	w := inWorld(t, h, 6, 1, func(w *world) {
		w.identity = archivetest.Identity(w.t, "owner")
		w.setAll(func(b *behaviour) { b.first, b.private = first, true })

		stops := make(chan struct{}, 1)
		w.bucket.onPut = func(_ string, store func() error) error {
			writes++
			if writes != target {
				return store()
			}
			return strike(store, func() { stops <- struct{}{} })
		}

		r := w.start()
		select {
		case <-stops:
			_ = r.stop()
			r = w.start()
		case <-time.After(20 * time.Second):
		}
		w.pass(20 * time.Second)
		first = r.Status().FirstHeight
		w.healthy(r, first, 12)
		if s := r.Status(); s.Gap != nil || s.SnapshotHeight == 0 {
			w.t.Errorf("write %d: got %+v", target, s)
		}
	})
	w.verifies(first, 12)
	return writes
}

func TestTwoWritersWithRandomFailuresLeaveAnArchiveThatVerifies(t *testing.T) {
	t.Parallel()
	h, seeds := grown(t, 30), uint64(16)
	if testing.Short() {
		seeds = 3
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			inWorld(t, h, 0, 3, func(w *world) { disturb(w, seed) }).verifies(1, 30)
		})
	}
}

func disturb(w *world, seed uint64) {
	ofWrites, random := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
	w.bucket.onPut = func(_ string, store func() error) error {
		if ofWrites.IntN(4) > 0 {
			return store()
		}
		return mishaps[ofWrites.IntN(2)](store, nil)
	}

	writers := []*running{w.start(), w.start()}
	for range 30 {
		w.pass(time.Duration(random.IntN(2000)) * time.Millisecond)
		w.nodes[random.IntN(3)].set(func(b *behaviour) { b.down = random.IntN(2) == 0 })
		if i := random.IntN(8); i < len(writers) {
			_ = writers[i].stop()
			writers[i] = w.start()
		}
	}

	w.bucket.set(false, nil)
	w.setAll(func(b *behaviour) { b.down = false })
	w.pass(2 * time.Minute)
	for _, r := range writers {
		w.healthy(r, 1, 30)
	}
}

func TestABrokenBucketIsReportedUntilItComesBack(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	for _, readOnly := range []bool{false, true} {
		inWorld(t, h, 6, 1, func(w *world) {
			r := w.start()
			w.pass(time.Second / 2)
			stored := r.Status().Height
			w.bucket.set(!readOnly, refuseAll)
			w.pass(10 * time.Minute)
			w.failing(r, stored, "memory/")
			if s := r.Status(); s.Lag(time.Now()) < 10*time.Minute-time.Second || s.Failures > 20 {
				w.t.Errorf("got %+v", s)
			}

			w.bucket.set(false, nil)
			w.pass(lastRest + lastRetry)
			w.healthy(r, 1, 12)
		}).verifies(1, 12)
	}
}

func TestAnEmptiedBucketIsFilledAgainAlsoOnAnIdleChain(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	for _, after := range []time.Duration{2 * time.Second, time.Minute} {
		inWorld(t, h, 6, 1, func(w *world) {
			r := w.start()
			w.pass(after)
			w.bucket.Remove("")
			w.pass(checkInterval + 5*time.Second)
			w.healthy(r, 1, 12)
		}).verifies(1, 12)
	}
}

func TestABucketThatIsEmptiedRightAfterTheListingIsFilledAgain(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 12), 6, 1, func(w *world) {
		w.mustOnce()
		w.nodes[0].down = true
		r := w.start()
		w.pass(time.Minute)
		w.bucket.Remove("")
		w.setAll(func(b *behaviour) { b.down = false })
		w.pass(time.Minute)
		w.healthy(r, 1, 12)
	}).verifies(1, 12)
}

func TestAnArchiveWhoseFirstBlocksAreLostGetsABaseAndReportsTheGap(t *testing.T) {
	t.Parallel()
	h := grown(t, 20)
	inWorld(t, h, 20, 1, func(w *world) {
		h.WriteTo(w.bucket.Bucket).Segment(7, 9)
		w.nodes[0].first = 7
		r := w.start()
		w.pass(time.Minute)
		w.healthy(r, 20, 20)
		w.hasGap(r, 1, 6)
		if w.segments() != "7-9 10-20" {
			w.t.Errorf("got %s with %+v", w.segments(), r.Status())
		}
	})
}

func TestNothingOfAPrivateChainIsStoredInTheClearUnlessThatIsAllowed(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	inWorld(t, h, 6, 3, func(w *world) {
		w.nodes[2].private = true // the others have not restarted yet
		r := w.start()
		w.pass(time.Minute)
		if err := r.stop(); !errors.Is(err, ErrNoRecipients) || w.bucket.count("") > 0 {
			w.t.Errorf("got %v after %d writes", err, w.bucket.count(""))
		}
	})

	inWorld(t, h, 6, 1, func(w *world) {
		w.nodes[0].stateDelay = time.Second
		r := w.start()
		w.pass(time.Second + pollInterval/2) // blocks wait in a batch, and a chunk is on its way
		before := w.bucket.count("")
		w.setAll(func(b *behaviour) { b.private = true })
		w.pass(time.Minute)
		if err := r.stop(); !errors.Is(err, ErrNoRecipients) || w.bucket.count("") != before {
			w.t.Errorf("after the chain turned private: got %v and %d more writes", err, w.bucket.count("")-before)
		}
	})

	allowed := inWorld(t, h, 12, 1, func(w *world) {
		w.nodes[0].private, w.cfg.Unencrypted = true, true
		w.mustOnce()
	})
	if !allowed.verifies(1, 12).Private {
		t.Error("the archive is not marked as private")
	}
}

func TestEveryObjectIsEncryptedAndAnIdleChainThatTurnsPrivateIsMarked(t *testing.T) {
	t.Parallel()
	w := inWorld(t, grown(t, 6), 6, 1, func(w *world) {
		w.identity = archivetest.Identity(w.t, "owner")
		w.start()
		w.pass(10 * time.Second)
		w.setAll(func(b *behaviour) { b.private = true })
		w.pass(checkInterval)
	})

	for name, content := range w.bucket.Objects {
		if !bytes.HasPrefix(content, []byte("age-encryption.org/")) {
			t.Errorf("%s is not encrypted", name)
		}
	}
	if !w.verifies(1, 6).Private {
		t.Error("the archive is not marked as private")
	}
}

func TestARecoveredChainContinuesInTheSameArchive(t *testing.T) {
	t.Parallel()
	old := grown(t, 12)
	for name, c := range map[string]struct {
		stored uint64 // before the recovery, which keeps 8 blocks
		carry  bool
		want   string
	}{
		"nothing is lost":              {stored: 8, want: "1-8 9-14"},
		"the archive is behind":        {stored: 6, want: "1-6 7-8 9-14"},
		"stored blocks are given up":   {stored: 12, want: "1-12 9-14"},
		"a block is carried":           {stored: 8, carry: true, want: "1-8 9-9 10-14"},
		"a stored block is carried":    {stored: 9, carry: true, want: "1-9 9-9 10-14"},
		"the archive begins after all": {carry: true, want: "1-8 9-9 10-14"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			chain := archivetest.New(t, "writer").GrowTo(8)
			chain.Recover(archivetest.Recovery{Carry: c.carry})
			recovered := record(chain.GrowTo(14))

			inWorld(t, old, 12, 2, func(w *world) {
				w.setAll(func(b *behaviour) { b.last = c.stored })
				w.mustOnce()
				w.pass(time.Minute)
				w.nodes[0].set(func(b *behaviour) { b.last = 12 }) // it stays on the old branch
				w.nodes[1].set(func(b *behaviour) { b.history, b.last = recovered, 14 })
				w.history = recovered
				w.mustOnce()

				w.history = old
				if _, err := w.once(); !errors.As(err, new(*archive.UnknownBranchError)) {
					w.t.Errorf("without the file again: got %v", err)
				}
				w.history = recovered
				if got := w.segments(); got != c.want {
					w.t.Errorf("the segments are %s, want %s", got, c.want)
				}
			}).verifies(1, 14)
		})
	}
}

func TestAWriterWithoutTheFileOfARecoveryAsksForIt(t *testing.T) {
	t.Parallel()
	old := grown(t, 12)
	chain := archivetest.New(t, "writer").GrowTo(8)
	chain.Recover(archivetest.Recovery{})
	recovered := record(chain.GrowTo(14))

	for _, stored := range []uint64{8, 12} {
		inWorld(t, old, 12, 1, func(w *world) {
			w.nodes[0].last = stored
			r := w.start()
			w.pass(time.Minute)
			w.setAll(func(b *behaviour) { b.history, b.last = recovered, 14 })
			w.pass(time.Minute)
			w.failing(r, stored, "recovery")
		})
	}
}
