package replay

import (
	"context"
	"iter"
	"sync"

	"github.com/posnet/posnet/internal/archive"
)

// prefetched is how many segments are read ahead. Most are small, so that the latency of the bucket would dominate.
const prefetched = 8

// fetched is a segment, or the error of reading it. An error of the listing has no segment, and comes last.
type fetched struct {
	segment archive.Segment
	content *archive.SegmentContent
	err     error
}

// fetchSegments yields the segments with blocks from a height on, in their order, and reads several at a time.
func fetchSegments(ctx context.Context, a *archive.Archive, from uint64) iter.Seq[fetched] {
	return func(yield func(fetched) bool) {
		var readers sync.WaitGroup
		defer readers.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		var queue []chan fetched
		for segment, err := range a.Segments(ctx, from) {
			result := make(chan fetched, 1)
			queue = append(queue, result)
			if err != nil {
				result <- fetched{err: err}
				break
			}
			readers.Go(func() {
				content, err := a.ReadSegment(ctx, segment)
				result <- fetched{segment: segment, content: content, err: err}
			})

			if len(queue) == prefetched {
				if !yield(<-queue[0]) {
					return
				}
				queue = queue[1:]
			}
		}

		for _, result := range queue {
			if !yield(<-result) {
				return
			}
		}
	}
}
