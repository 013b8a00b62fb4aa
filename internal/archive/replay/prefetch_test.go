package replay

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
)

const requestTime = 30 * time.Millisecond

// distantBucket delays each download, and lists every object with one size.
type distantBucket struct {
	*archivetest.Bucket
	size      int64
	downloads atomic.Int64
}

func (b *distantBucket) Get(ctx context.Context, name string, limit int) ([]byte, error) {
	b.downloads.Add(1)
	time.Sleep(requestTime)
	return b.Bucket.Get(ctx, name, limit)
}

func (b *distantBucket) Entries(ctx context.Context, dir string) ([]bucket.Entry, error) {
	entries, err := b.Bucket.Entries(ctx, dir)
	for i := range entries {
		entries[i].Size = b.size
	}
	return entries, err
}

// distantArchive has one segment for each block. Their content is damaged, which is no matter to the order of reading.
func distantArchive(t *testing.T, segments uint64, content []byte, listedSize int64) (*archive.Archive, *distantBucket) {
	b, genesis := &distantBucket{Bucket: archivetest.NewBucket(), size: listedSize}, chain.Hash{1}
	for height := uint64(1); height <= segments; height++ {
		b.Objects[genesis.String()+"/"+archive.Segment{Branch: genesis, First: height, Last: height}.Name()] = content
	}
	a, err := archive.New(archive.Config{Bucket: b, Genesis: genesis})
	must(t, err)
	return a, b
}

func TestADistantBucketDoesNotSlowSmallSegments(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const segments, blockTime = 1000, 200 * time.Microsecond
		a, _ := distantArchive(t, segments, nil, 4000)

		began, height := time.Now(), uint64(0)
		for next := range fetchSegments(t.Context(), a, a.Stored().Segments, 1) {
			if height++; next.segment.First != height {
				t.Fatalf("want segment %d, got %+v", height, next)
			}
			time.Sleep(blockTime)
		}
		if took := time.Since(began); height != segments || took > 2*segments*blockTime {
			t.Errorf("%d segments took %s", height, took)
		}
	})
}

func TestLargeSegmentsAreReadAheadInBoundedMemory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, b := distantArchive(t, 100, nil, archive.SegmentBytes)
		for range fetchSegments(t.Context(), a, a.Stored().Segments, 1) {
			time.Sleep(time.Hour)
			break
		}
		const opened = 3 // in use, in the channel, and waiting for it
		if n := b.downloads.Load(); n > aheadBytes/archive.SegmentBytes+opened {
			t.Errorf("%d segments were downloaded", n)
		}
	})
}

func TestASegmentIsReadEvenIfTheListingHasNoSize(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, _ := distantArchive(t, 1, make([]byte, aheadBytes/aheadObjects+1), 0)
		got := slices.Collect(fetchSegments(t.Context(), a, a.Stored().Segments, 1))
		if len(got) != 1 || errors.Is(got[0].err, bucket.ErrTooLarge) {
			t.Errorf("got %+v", got)
		}
	})
}

func TestAnInterruptionIsNotTheEndOfTheArchive(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, _ := distantArchive(t, 2*aheadObjects, nil, 4000)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()

		var last fetched
		for last = range fetchSegments(ctx, a, a.Stored().Segments, 1) {
			cancel()
		}
		if !errors.Is(last.err, context.Canceled) {
			t.Errorf("it ends with %+v", last)
		}
	})
}
