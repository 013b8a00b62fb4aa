package archive

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/archive/progress"
)

// An archive that is set up after pruning has begun starts with a base. The nodes still have blocks before that base, which
// they may delete only once the archive has them. This archive lacks the state before those blocks, so they are stored
// apart, where no reader takes the missing ones below them for a gap. After a move, the old archive leads up to them.

// WriteEarlier is [Archive.WriteSegment] for such blocks.
func (a *Archive) WriteEarlier(ctx context.Context, blocks []Block, private bool) (Segment, error) {
	return a.writeSegment(ctx, blocks, private, true)
}

// earlierSegments lists those of [Archive.WriteEarlier].
func (a *Archive) earlierSegments(ctx context.Context) ([]Segment, error) {
	return listed(ctx, a, earlierDir, func(name string) (Segment, bool) {
		digits, _, _ := strings.Cut(name, "-")
		first, _ := strconv.ParseUint(digits, 10, 64) // parseSegment refuses the name otherwise
		s, ok := parseSegment(a.branchAt(first), first/heightsPerPrefix, name)
		s.Earlier = true
		return s, ok
	})
}

// SegmentsWithEarlier is [Stored.Segments], and also yields those before a late start, without their sizes. The two kinds
// overlap if the writer has later found a node with all blocks.
func (st Stored) SegmentsWithEarlier(ctx context.Context, from uint64) iter.Seq2[StoredSegment, error] {
	return func(yield func(StoredSegment, error) bool) {
		earlier, err := st.archive.earlierSegments(ctx)
		if err != nil {
			yield(StoredSegment{}, err)
			return
		}
		earlier = slices.DeleteFunc(earlier, func(s Segment) bool { return s.End < from })
		slices.SortFunc(earlier, func(x, y Segment) int { return cmp.Compare(x.First, y.First) })

		for s, err := range st.Segments(ctx, from) {
			for ; err == nil && len(earlier) > 0 && earlier[0].First < s.First; earlier = earlier[1:] {
				if !yield(StoredSegment{Segment: earlier[0]}, nil) {
					return
				}
			}
			if !yield(s, err) || err != nil {
				return
			}
		}
		for _, s := range earlier {
			if !yield(StoredSegment{Segment: s}, nil) {
				return
			}
		}
	}
}

// CheckEarlier reads the segments before a late start. It checks that each has the blocks that its name promises.
func (a *Archive) CheckEarlier(ctx context.Context) error {
	segments, err := a.earlierSegments(ctx)
	for _, s := range segments {
		if _, err := a.ReadSegment(ctx, s); err != nil {
			return err
		}
	}
	return err
}

// unstoredOf returns the part of the blocks before a late start that lies below the segments which lead up to its base.
// It is nil if they reach down to block 1. earlier may be nil.
func unstoredOf(earlier *Range, segments []Segment) *Range {
	if earlier == nil {
		return nil
	}

	rest := *earlier
	for _, s := range slices.SortedFunc(slices.Values(segments), func(x, y Segment) int { return cmp.Compare(y.Last, x.Last) }) {
		if s.First <= rest.Last && rest.Last <= s.Last {
			rest.Last, rest.Above = s.First-1, progress.Mark{Height: s.Last, Hash: s.Hash}
		}
	}
	if rest.Last == 0 {
		return nil
	}
	rest.Apart = true
	return &rest
}
