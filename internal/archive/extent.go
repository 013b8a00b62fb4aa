package archive

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// Extent is how far an archive reaches, and what it lacks, according to the names of its objects.
type Extent struct {
	// First is the height from which every block can be executed: 1, or that of a base. It is 0 if there is no such height.
	First uint64
	Gap   *progress.Gap // the last of Holes, or nil

	Height uint64 // of the last block; 0: there is none
	Hash   chain.Hash
	// OnlyInBase means that no segment has that block yet.
	OnlyInBase bool
	Last       *Segment // the one that reaches furthest, or nil

	Holes []Range // the blocks that the archive should have and lacks, ascending
	// Earlier is the blocks before the base of an archive that began late, or nil. They are no gap.
	Earlier *Range
	// Unstored is the part of Earlier that [Archive.WriteEarlier] has not stored either, or nil.
	Unstored *Range
	// Unchecked is the blocks in directories that were not listed, ascending. All other fields count them as stored.
	Unchecked []Range

	Bases    []Snapshot // those that lack no part, ascending
	Snapshot *Snapshot  // the newest of any kind that lacks no part, or nil
	// ForeignMark means that a writer with other recipients has completed Snapshot.
	ForeignMark bool
}

// Range is consecutive blocks, with the nearest stored blocks whose hashes are known. A mark is zero if there is none.
type Range struct {
	progress.Gap
	Below, Above progress.Mark
	Apart        bool // it is [Extent].Unstored
}

// Extent reads a few listings: see [Inventory.List].
func (a *Archive) Extent(ctx context.Context) (*Extent, error) {
	v := a.NewInventory()
	if err := v.List(ctx); err != nil {
		return nil, err
	}
	return v.Extent(), nil
}

// Extent is what the inventory knows now. The caller must not change it.
func (v *Inventory) Extent() *Extent {
	if v.extent != nil {
		return v.extent
	}

	x := &v.snapshots
	e := &Extent{Bases: x.bases, Snapshot: x.newest, ForeignMark: x.foreignMark}
	e.addBlocks(v.dirs)
	e.addEnd(x.reached)
	if x.beginsWithBase && (v.lowestStart == 0 || v.lowestStart >= x.bases[0].Height) {
		e.excuseLateStart()
		e.Unstored = unstoredOf(e.Earlier, v.earlier)
	}
	e.findStart()

	knowsStart := e.First > 0 && (len(v.dirs) == 0 || !v.dirs[0].listedAt.IsZero())
	if knowsStart && (v.lowestStart == 0 || e.First < v.lowestStart) {
		v.lowestStart = e.First
	}
	v.extent = e
	return e
}

// addBlocks finds the last segment, and what is missing or unchecked below it.
func (e *Extent) addBlocks(dirs []*blockDir) {
	var below progress.Mark
	next := uint64(1) // the lowest height that is not accounted for
	addHoleBefore := func(first uint64, above progress.Mark) {
		if first > next {
			e.Holes = append(e.Holes, Range{First: next, Last: first - 1, Below: below, Above: above})
		}
	}

	for _, d := range dirs {
		if d.listedAt.IsZero() {
			addHoleBefore(d.first(), progress.Mark{})
			e.Unchecked = append(e.Unchecked, Range{First: d.first(), Last: d.last(), Below: below})
			next = d.last() + 1
			continue
		}
		for _, r := range d.runs {
			addHoleBefore(r.first, r.head)
			below, next, e.Last = r.last, r.last.Height+1, d.newest
		}
	}
	e.Height, e.Hash = below.Height, below.Hash
}

// addEnd accounts for snapshots above the last segment. reached is the height of the newest that was completed.
func (e *Extent) addEnd(reached uint64) {
	addHoleUpTo := func(last uint64, above progress.Mark) {
		if last > e.Height {
			below := progress.Mark{Height: e.Height, Hash: e.Hash}
			e.Holes = append(e.Holes, Range{First: e.Height + 1, Last: last, Below: below, Above: above})
		}
	}

	if n := len(e.Bases); n > 0 && e.Bases[n-1].Height > e.Height {
		base := e.Bases[n-1]
		addHoleUpTo(base.Height-1, progress.Mark{Height: base.Height, Hash: base.Hash})
		e.Height, e.Hash, e.OnlyInBase = base.Height, base.Hash, true
	}
	addHoleUpTo(reached, progress.Mark{})
}

// excuseLateStart moves the blocks up to the first base from Holes to Earlier, unless a segment begins below that base.
func (e *Extent) excuseLateStart() {
	base := e.Bases[0]
	if len(e.Holes) == 0 || e.Holes[0].First > 1 || e.Holes[0].Last < base.Height-1 {
		return
	}

	hole, start := &e.Holes[0], progress.Mark{Height: base.Height, Hash: base.Hash}
	e.Earlier = &Range{First: 1, Last: min(hole.Last, base.Height), Above: start}
	hole.First, hole.Below = base.Height+1, start
	if hole.First > hole.Last {
		e.Holes = e.Holes[1:]
	}
}

// findStart sets First and Gap.
func (e *Extent) findStart() {
	switch {
	case len(e.Holes) > 0:
		e.Gap = &e.Holes[len(e.Holes)-1].Gap
		if i := slices.IndexFunc(e.Bases, func(base Snapshot) bool { return base.Height >= e.Gap.Last }); i >= 0 {
			e.First = e.Bases[i].Height
		}
	case e.Earlier != nil:
		e.First = e.Bases[0].Height
	case e.Height > 0:
		e.First = 1
	}
}
