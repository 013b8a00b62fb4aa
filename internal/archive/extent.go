package archive

import (
	"context"
	"math"
	"slices"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// Extent is how far an archive reaches according to the names of its objects. It looks only at both ends and around the
// bases, so it does not notice an object that was deleted in between.
type Extent struct {
	// First is the height from which every block can be executed: 1, or that of a base. It is 0 if there is no such height.
	First uint64
	Gap   *progress.Gap // the one below First, or nil

	Height uint64 // of the last block; 0: there is none
	Hash   chain.Hash
	// OnlyInBase means that no segment has that block yet.
	OnlyInBase bool

	Snapshot *Snapshot // the newest complete one, or nil
}

// Extent reads a few listings.
func (a *Archive) Extent(ctx context.Context) (*Extent, error) {
	bases, newest, err := a.completeSnapshots(ctx)
	if err != nil {
		return nil, err
	}
	e := &Extent{Snapshot: newest}

	last, err := a.LastSegment(ctx, math.MaxUint64)
	if err != nil {
		return nil, err
	}
	if last != nil {
		e.Height, e.Hash = last.End, last.EndHash
	}
	if n := len(bases); n > 0 && bases[n-1].Height > e.Height {
		e.Height, e.Hash, e.OnlyInBase = bases[n-1].Height, bases[n-1].Hash, true
	}

	e.First, e.Gap, err = a.findStart(ctx, bases)
	return e, err
}

// completeSnapshots returns all bases, and the newest snapshot of either kind or nil.
func (a *Archive) completeSnapshots(ctx context.Context) (bases []Snapshot, newest *Snapshot, err error) {
	all, err := a.Snapshots(ctx)
	if err != nil {
		return nil, nil, err
	}

	for _, s := range slices.Backward(all) {
		if !s.Base && newest != nil {
			continue
		}
		complete, err := a.IsComplete(ctx, s)
		if err != nil {
			return nil, nil, err
		}
		if complete && newest == nil {
			newest = &s
		}
		if complete && s.Base {
			bases = append(bases, s)
		}
	}
	slices.Reverse(bases)
	return bases, newest, nil
}

// findStart returns [Extent.First] and [Extent.Gap].
func (a *Archive) findStart(ctx context.Context, bases []Snapshot) (start uint64, gap *progress.Gap, err error) {
	first, err := a.FirstSegment(ctx)
	if err != nil {
		return 0, nil, err
	}
	if first != nil && first.First == 1 {
		start = 1
	}

	var previous uint64 // the height of the base before
	for _, base := range bases {
		if first != nil && base.Height+1 < first.First {
			previous = base.Height
			continue // the blocks after it are missing
		}
		below, err := a.gapBelow(ctx, base.Height, previous)
		if err != nil {
			return 0, nil, err
		}
		previous = base.Height

		switch {
		case below != nil && below.First > 1:
			start, gap = base.Height, below
		case start == 0:
			start = base.Height
		}
	}
	return start, gap, nil
}

// gapBelow returns the last blocks that are missing between two bases, or nil. previous is 0 for the first base. It lists
// only the last heights: a gap that is filled in part is found if fewer than heightsPerPrefix blocks follow it.
func (a *Archive) gapBelow(ctx context.Context, base, previous uint64) (*progress.Gap, error) {
	first := max(previous+1, base-min(base, heightsPerPrefix))
	gap, err := a.LastGap(ctx, first, base-1)
	if gap == nil || gap.First > first {
		return gap, err
	}

	before, err := a.LastSegment(ctx, first)
	gap.First = previous + 1
	if before != nil {
		gap.First = max(gap.First, before.End+1)
	}
	return gap, err
}
