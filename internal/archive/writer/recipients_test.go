package writer

import (
	"crypto/rand"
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
