package writer

import (
	"crypto/rand"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive/replay"
)

func newIdentity(t *testing.T) *age.X25519Identity {
	t.Helper()
	return archivetest.Identity(t, rand.Text())
}

func TestANewRecipientGetsASnapshotAboveTheBlocksThatItCannotRead(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	for _, earlier := range []*age.X25519Identity{nil, newIdentity(t)} {
		w := inWorld(t, h, 8, 1, func(w *world) {
			w.identity = earlier
			for _, last := range []uint64{4, 6} {
				w.setAll(func(b *behaviour) { b.last = last })
				w.mustOnce()
			}

			w.identity = newIdentity(t)
			r := w.start()
			for _, step := range []struct{ last, pinned, want uint64 }{{6, 0, 4}, {7, 4, 4}, {7, 6, 4}, {7, 0, 7}, {8, 0, 7}} {
				w.setAll(func(b *behaviour) { b.last, b.pinned = step.last, step.pinned })
				w.pass(releaseWait + 10*time.Second)
				if s := r.Status(); s.SnapshotHeight != step.want || s.Failures > 0 {
					w.t.Errorf("at %+v: got %+v", step, s)
				}
			}
			if n := w.bucket.count("/manifest"); n != 2 {
				w.t.Errorf("%d snapshots were written, want 2", n)
			}
		})

		cfg := replay.Config{Archive: w.archive(), Since: replay.Latest, MinHeight: 8}
		if _, err := replay.Verify(t.Context(), cfg, filepath.Join(t.TempDir(), "db")); err != nil {
			t.Error(err)
		}
		if _, err := replay.Restore(t.Context(), cfg, filepath.Join(t.TempDir(), "db")); err != nil {
			t.Error(err)
		}

		w.identity = earlier
		cfg = replay.Config{Archive: w.archive(), Until: replay.Point{Height: 6}}
		if _, err := replay.Verify(t.Context(), cfg, filepath.Join(t.TempDir(), "db")); err != nil {
			t.Errorf("with the earlier identity: %v", err)
		}
	}
}

func TestTheOrderOfRecipientsIsNoChange(t *testing.T) {
	t.Parallel()
	c, b := archivetest.New(t, "writer").GrowTo(2), archivetest.NewBucket()
	one, two := newIdentity(t).Recipient(), newIdentity(t).Recipient()
	w := c.WriteTo(b, one, two)
	w.State(2)
	snapshots, err := w.Archive.Snapshots(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	for want, recipients := range map[bool][]age.Recipient{true: {two, one, two}, false: {one}} {
		if got, err := c.WriteTo(b, recipients...).Archive.HasOwnRecipients(t.Context(), snapshots[0]); got != want || err != nil {
			t.Errorf("got %t, %v, want %t", got, err, want)
		}
	}
}

func TestWritersWithDifferentRecipientsDoNotAnswerEachOthersSnapshots(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "writer").GrowTo(4)
	c.Pace = 25 * time.Minute
	inWorld(t, record(c.GrowTo(10)), 4, 1, func(w *world) {
		for range 2 {
			w.identity = newIdentity(t)
			w.start()
			w.pass(time.Minute)
		}
		w.pass(2*sessionLife + 30*time.Minute)
		if n := w.bucket.count("/manifest"); n != 2 {
			w.t.Errorf("%d snapshots were written, want 2", n)
		}
	})
}

func TestWritersWithDifferentRecipientsWarnAndEachIdentityRestores(t *testing.T) {
	t.Parallel()
	earlier, later := newIdentity(t), newIdentity(t)
	w := inWorld(t, grown(t, 30), 4, 1, func(w *world) {
		w.identity = earlier
		first := w.start()
		w.pass(3 * time.Second)
		w.identity = later
		second := w.start()

		w.pass(snapshotsInterval)
		w.warns(first, "other recipients")
		w.warns(second, "earlier recipients")
	})

	for identity, since := range map[*age.X25519Identity]replay.Point{earlier: {}, later: replay.Latest} {
		w.identity = identity
		cfg := replay.Config{Archive: w.archive(), Since: since, MinHeight: 30}
		if _, err := replay.Restore(t.Context(), cfg, filepath.Join(t.TempDir(), "db")); err != nil {
			t.Errorf("since %v, with the segments %s: %v", since, w.segments(), err)
		}
	}
}

func TestEqualWritersAndAChangeOfRecipientsCauseNoWarning(t *testing.T) {
	t.Parallel()
	h := grown(t, 20)
	for _, overlap := range []bool{true, false} {
		inWorld(t, h, 4, 1, func(w *world) {
			w.identity = newIdentity(t)
			first := w.start()
			w.pass(3 * time.Second)
			if !overlap {
				_ = first.stop()
				w.identity = newIdentity(t)
			}
			second := w.start()

			w.pass(snapshotsInterval + time.Second)
			w.healthy(second, 1, 20)
			if got := append(first.Status().Warnings, second.Status().Warnings...); len(got) > 0 {
				w.t.Errorf("with two writers: %t; got %q", overlap, got)
			}
		})
	}
}

func TestAWriterStopsEncryptingOnlyIfThatIsAllowed(t *testing.T) {
	t.Parallel()
	h := grown(t, 8)
	for name, hide := range map[string]func(*faultyBucket){
		"it reads the last segment": func(b *faultyBucket) { b.take("/done") },
		"it lists the marks":        func(b *faultyBucket) { b.writeOnly = true; b.take("genesis.json") },
		"the snapshots are gone":    func(b *faultyBucket) { b.writeOnly = true; b.take("/done") },
	} {
		for _, identity := range []*age.X25519Identity{nil, newIdentity(t)} {
			inWorld(t, h, 4, 1, func(w *world) {
				w.identity = identity
				w.mustOnce()
				hide(w.bucket)
				w.pass(time.Minute)

				w.identity = nil
				before := w.bucket.count("")
				_, err := w.once()
				isRefused := errors.Is(err, ErrEncrypted) && w.bucket.count("") == before
				if identity != nil && !isRefused || identity == nil && err != nil {
					w.t.Errorf("%s, encrypted: %t; got %v after %d writes", name, identity != nil, err, w.bucket.count("")-before)
				}

				for _, unencrypted := range []bool{true, false} { // the flag is needed once
					w.cfg.Unencrypted = unencrypted
					w.mustOnce()
				}
			})
		}
	}
}
