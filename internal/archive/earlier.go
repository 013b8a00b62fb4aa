package archive

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/archive/progress"
)

// An archive that is set up after pruning has begun starts with a base. The nodes still have blocks before that base, which
// they may delete only once the archive has them. Nothing can execute those blocks, since the state before them is gone.
// So they are stored apart, where no reader takes the missing ones below them for a gap.

// WriteEarlier is [Archive.WriteSegment] for such blocks.
func (a *Archive) WriteEarlier(ctx context.Context, blocks []Block, private bool) (Segment, error) {
	return a.writeSegment(ctx, blocks, private, true)
}

// earlierSegments lists those of [Archive.WriteEarlier].
func (a *Archive) earlierSegments(ctx context.Context) ([]Segment, error) {
	return listed(ctx, a, earlierDir, func(name string) (Segment, bool) {
		digits, _, _ := strings.Cut(name, "-")
		first, _ := strconv.ParseUint(digits, 10, 64) // parseSegment refuses the name otherwise
		s, ok := parseSegment(wholeBranch(a.cfg.Genesis), first/heightsPerPrefix, name)
		s.Earlier = true
		return s, ok
	})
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
