package archive_test

import (
	"math"
	"testing"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/archive"
)

func estimate(t *testing.T, a *archive.Archive, first, last uint64) uint64 {
	t.Helper()
	span := archive.Span{First: first, Last: last, Includes: func(archive.StoredSegment) bool { return true }}
	size, err := a.Stored().EstimateBlockBytes(t.Context(), span)
	require.NoError(t, err)
	return size
}

func TestALongChainIsEstimatedFromFewListingsAndNeverFromOnePeak(t *testing.T) {
	t.Parallel()
	const dirs, heights, size = 300, 100_000, 1000
	c, b := archivetest.New(t, "estimate"), archivetest.NewBucket()
	a := c.WriteTo(b).Archive
	name := func(dir uint64) string {
		return c.Key(archive.Segment{Branch: c.Hash, First: max(dir*heights, 1), Last: (dir+1)*heights - 1}.Name())
	}
	for dir := range uint64(dirs) {
		b.Objects[name(dir)] = make([]byte, size)
	}

	b.Listings = 0
	if got := estimate(t, a, 1, math.MaxInt64); got != dirs*size || b.Listings > 20 {
		t.Errorf("got %d bytes from %d listings, want %d", got, b.Listings, dirs*size)
	}
	if got := estimate(t, a, 10*heights, 12*heights+heights/2-1); got != 2.5*size {
		t.Errorf("got %d bytes for two directories and a half", got)
	}

	b.Objects[name(1)] = make([]byte, 100*size)
	if got, want := estimate(t, a, 1, math.MaxInt64), uint64(dirs+99)*size; got != want {
		t.Errorf("with a peak: got %d bytes, want %d", got, want)
	}
}

func TestAnEstimateCountsNeitherOverlapsNorRecipients(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "estimate").GrowTo(4)
	plainBucket := archivetest.NewBucket()
	plain := c.WriteTo(plainBucket)
	want := uint64(len(plainBucket.Objects[plain.Segment(1, 4)]))
	plain.Segment(2, 3)
	if got := estimate(t, plain.Archive, 1, 4); got != want {
		t.Errorf("got %d bytes, want %d", got, want)
	}

	b := archivetest.NewBucket()
	encrypted := c.WriteTo(b, archivetest.Identity(t, "one").Recipient(), archivetest.Identity(t, "two").Recipient())
	encrypted.Segment(1, 4)
	if got := estimate(t, encrypted.Archive, 1, 4); got < want || got > want+100 {
		t.Errorf("got %d bytes with recipients, want about %d", got, want)
	}
}
