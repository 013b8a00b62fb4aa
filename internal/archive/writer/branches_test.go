package writer

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
)

// forked returns a chain, and one that was restored from its block 8 and recovered at the time of its block 9.
func forked(t *testing.T, height uint64) (original *archivetest.Chain, restored *history) {
	t.Helper()
	c := archivetest.New(t, "writer").GrowTo(8)
	c.Recover(archivetest.Recovery{})
	return archivetest.New(t, "writer").GrowTo(height), record(c.GrowTo(12))
}

func TestARehearsalWritesNothingBesideABusyOriginal(t *testing.T) {
	t.Parallel()
	original, rehearsal := forked(t, 20)
	inWorld(t, rehearsal, 9, 1, func(w *world) {
		other := original.WriteTo(w.bucket.Bucket)
		other.Segment(1, 9)
		r := w.start()
		for height := uint64(10); height <= 20; height++ {
			w.pass(transactionDelay)
			other.Segment(height, height)
		}
		w.failing(r, 8, "the original chain is alive")

		w.pass(5 * time.Minute)
		_ = r.stop()
		if _, err := w.once(); !errors.Is(err, ErrOriginalAlive) {
			w.t.Errorf("after a restart: got %v", err)
		}
		if n := w.bucket.count(""); n > 0 {
			w.t.Errorf("the rehearsal has stored %d objects", n)
		}
	})
}

func TestAReturningWriterHoldsTheBackupOnlyWhileItWrites(t *testing.T) {
	t.Parallel()
	old, recovered := forked(t, 10)
	inWorld(t, recovered, 12, 1, func(w *world) {
		other := old.WriteTo(w.bucket.Bucket)
		other.Segment(1, 8)
		w.nodes[0].last = 10
		r := w.start()
		w.pass(time.Hour / 2)
		w.healthy(r, 1, 10)

		other.Segment(9, 10)
		w.pass(calmInterval + 2*checkInterval)
		w.setAll(func(b *behaviour) { b.last = 12 })
		w.pass(time.Minute)
		w.failing(r, 10, "stop the old validators and their writer")

		w.pass(archive.QuietPeriod)
		w.healthy(r, 1, 12)
	})
}

func TestAReturningWriterDoesNotStopTheBackupOfAnEstablishedRecovery(t *testing.T) {
	t.Parallel()
	old, recovered := forked(t, 10)
	inWorld(t, recovered, 12, 1, func(w *world) {
		w.store(1, 8, 9, 9)
		w.pass(archive.QuietPeriod + time.Second)
		w.store(10, 10)
		old.WriteTo(w.bucket.Bucket).Segment(9, 10)

		r := w.start()
		w.pass(time.Minute)
		w.healthy(r, 1, 12)
		w.warns(r, "stop the old validators")
	})
}

func TestARealRecoveryContinuesDespiteALastSegmentOrAWrongClock(t *testing.T) {
	t.Parallel()
	old, recovered := forked(t, 10)
	for name, c := range map[string]struct{ storedIn, mayWait time.Duration }{
		"the lost blocks were stored before": {storedIn: -time.Minute},
		"the old writer has just ended":      {mayWait: busyPause + eagerInterval},
		"the bucket's clock is ahead":        {storedIn: time.Hour, mayWait: busyPause + eagerInterval},
	} {
		inWorld(t, recovered, 12, 1, func(w *world) {
			last := old.WriteTo(w.bucket.Bucket).Segment(1, 10)
			w.bucket.Modified[last] = time.Now().Add(c.storedIn)

			began := time.Now()
			status := w.mustOnce()
			if took := time.Since(began); status.Height != 12 || took > c.mayWait+2*time.Second {
				w.t.Errorf("%s: got height %d after %s", name, status.Height, took)
			}
		})
	}
}

func TestTheOriginalContinuesBesideTheBranchOfARehearsal(t *testing.T) {
	t.Parallel()
	original, rehearsal := forked(t, 14)
	inWorld(t, record(original), 14, 1, func(w *world) {
		w.nodes[0].last = 8
		w.mustOnce()
		rehearsal.WriteTo(w.bucket.Bucket).Segment(9, 12)
		r := w.start()
		w.pass(time.Minute)
		w.setAll(func(b *behaviour) { b.last = 14 })
		w.pass(time.Minute)

		w.healthy(r, 1, 14)
		warnings := strings.Join(r.Status().Warnings, "\n")
		if !strings.Contains(warnings, rehearsal.Recoveries.Fingerprint().String()) || strings.Contains(warnings, "--recovery") {
			w.t.Errorf("want a warning that names the branch, and does not ask for its record; got %q", warnings)
		}
	})
}

// ownPrefixOnly is a bucket whose credentials may not list the location itself.
type ownPrefixOnly struct{ bucket.Bucket }

func (b ownPrefixOnly) List(ctx context.Context, dir string) ([]string, error) {
	if dir == "" {
		return nil, errRefused
	}
	return b.Bucket.List(ctx, dir)
}

func TestOtherChainsAreReportedIfTheLocationMayBeListed(t *testing.T) {
	t.Parallel()
	other := archivetest.New(t, "other")
	inWorld(t, grown(t, 3), 3, 1, func(w *world) {
		other.WriteTo(w.bucket.Bucket)
		if got := w.mustOnce().OtherChains; !slices.Equal(got, []chain.Hash{other.Hash}) {
			w.t.Errorf("want the other chain, got %v", got)
		}

		cfg := w.cfg
		cfg.Archive, _ = archive.New(archive.Config{Bucket: ownPrefixOnly{w.bucket}, Genesis: w.history.Hash})
		cfg.Once = true
		if err := New(cfg).Run(w.t.Context()); err != nil {
			w.t.Error(err)
		}
	})
}
