package replay

import (
	"context"
	"errors"
	"iter"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
)

// Most segments are small, so that the latency of the bucket would dominate. Many are therefore downloaded at once. They wait
// as they are stored, because only that size is known in advance, and are opened one by one.
const (
	// aheadBytes bounds the objects that are being downloaded, or wait.
	aheadBytes = 32 << 20
	// aheadObjects bounds their number, and so that of the requests.
	aheadObjects = 128
)

// fetched is a segment, or the error of reading it. An error of the listing or the context has no segment, and comes last.
type fetched struct {
	segment archive.Segment
	content *archive.SegmentContent
	err     error
}

// download is the object of a segment on its way. An error of the listing has no segment.
type download struct {
	segment archive.Segment
	room    int64 // its share of aheadBytes

	done   chan struct{} // is closed when the fields below are set
	sealed []byte
	err    error
}

// prefetcher is a pipeline: one goroutine lists the segments and starts their downloads, and another opens them in order.
type prefetcher struct {
	archive *archive.Archive
	workers sync.WaitGroup
	room    *semaphore.Weighted

	downloads chan *download
	opened    chan fetched
}

// listing is a method of [archive.Stored] that yields segments.
type listing func(ctx context.Context, from uint64) iter.Seq2[archive.StoredSegment, error]

// fetchSegments yields the segments with blocks from a height on, in their order, and reads ahead.
func fetchSegments(ctx context.Context, a *archive.Archive, list listing, from uint64) iter.Seq[fetched] {
	return func(yield func(fetched) bool) {
		p := &prefetcher{
			archive: a, room: semaphore.NewWeighted(aheadBytes),
			downloads: make(chan *download, aheadObjects+1), opened: make(chan fetched, 1),
		}
		defer p.workers.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		p.workers.Go(func() { p.startDownloads(ctx, list, from) })
		p.workers.Go(func() { p.openDownloads(ctx) })
		for next := range p.opened {
			if !yield(next) {
				return
			}
		}
		if err := ctx.Err(); err != nil { // or the archive would seem to end here
			yield(fetched{err: err})
		}
	}
}

// startDownloads waits only for room: the channel holds all that fits into it, and an error.
func (p *prefetcher) startDownloads(ctx context.Context, list listing, from uint64) {
	defer close(p.downloads)
	for stored, err := range list(ctx, from) {
		d := &download{segment: stored.Segment, done: make(chan struct{}), err: err}
		if err != nil {
			close(d.done)
			p.downloads <- d
			return
		}

		d.room = int64(min(max(stored.Bytes, aheadBytes/aheadObjects), aheadBytes))
		if p.room.Acquire(ctx, d.room) != nil {
			return
		}
		p.downloads <- d
		p.workers.Go(func() {
			defer close(d.done)
			d.sealed, d.err = p.archive.Stored().Download(ctx, d.segment, uint64(d.room))
		})
	}
}

func (p *prefetcher) openDownloads(ctx context.Context) {
	defer close(p.opened)
	for d := range p.downloads {
		<-d.done
		next := fetched{segment: d.segment, err: d.err}
		switch {
		case d.err == nil:
			next.content, next.err = p.archive.Stored().Open(d.segment, d.sealed)
		case errors.Is(d.err, bucket.ErrTooLarge): // for its room: the listing had no size, or an outdated one
			next.content, next.err = p.archive.ReadSegment(ctx, d.segment)
		}
		p.room.Release(d.room)

		select {
		case p.opened <- next:
		case <-ctx.Done():
			return
		}
	}
}
