package writer

import (
	"slices"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
)

// coverage is what the archive lacks, and what follows from that for the nodes. [progress.Status] explains the fields.
type coverage struct {
	first, lowestFirst uint64
	coldObject         string
	gap                *progress.Gap
	missing, unchecked uint64
	filling            bool
	held               *progress.Mark
}

// coverageOf compares an extent with what the nodes have. lowestFirst is the lowest e.First so far, or 0.
func coverageOf(e *archive.Extent, nodes *sources, lowestFirst uint64) coverage {
	c := coverage{first: e.First, gap: e.Gap, missing: countBlocks(e.Holes), unchecked: countBlocks(e.Unchecked)}
	c.filling = slices.ContainsFunc(wanted(e, nodes), func(s archive.Range) bool { return nodes.fillerOf(s, s.Above) != nil })
	c.held = heldMark(e, nodes)
	c.lowestFirst = lowestFirst

	// By its names, an archive that was emptied and continued from a base has only begun late.
	if e.First > lowestFirst && c.gap == nil {
		c.gap = &progress.Gap{First: lowestFirst, Last: e.First - 1}
		c.missing = c.gap.Blocks()
	}
	return c
}

func (c coverage) apply(s *progress.Status) {
	s.FirstHeight, s.Gap, s.Held = c.first, c.gap, c.held
	s.LowestFirstHeight, s.ColdObject = c.lowestFirst, c.coldObject
	s.MissingBlocks, s.UncheckedBlocks, s.Filling = c.missing, c.unchecked, c.filling
}

func countBlocks(spans []archive.Range) (n uint64) {
	for _, s := range spans {
		n += s.Blocks()
	}
	return n
}

// wanted returns the ranges that the writer tries to fill, ascending. The blocks before a late start join the others only
// if one node has them all: a part could not be executed, and is stored apart.
func wanted(e *archive.Extent, nodes *sources) []archive.Range {
	switch {
	case e.Earlier != nil && nodes.any(func(n *source) bool { return n.has(1) && n.has(e.Earlier.Above.Height) }):
		return append([]archive.Range{*e.Earlier}, e.Holes...)
	case e.Unstored != nil:
		return append([]archive.Range{*e.Unstored}, e.Holes...)
	}
	return e.Holes
}

// heldMark returns the last stored block below all that nodes must keep, or nil if they need keep none. A gap that no node
// can fill holds nothing.
func heldMark(e *archive.Extent, nodes *sources) *progress.Mark {
	var held *progress.Mark
	for _, spans := range [][]archive.Range{wanted(e, nodes), e.Unchecked} {
		i := slices.IndexFunc(spans, func(s archive.Range) bool {
			return nodes.any(func(n *source) bool { return n.mayHaveAny(s.Gap) })
		})
		if i >= 0 && (held == nil || spans[i].Below.Height < held.Height) {
			held = new(spans[i].Below)
		}
	}
	return held
}

// needsBase reports whether no restore reaches the archive's end, and filling is not going to change that.
func needsBase(e *archive.Extent, nodes *sources) bool {
	if e.First > 0 {
		return false
	}

	lowest := uint64(1) // that a restore needs
	if n := len(e.Bases); n > 0 {
		lowest = e.Bases[n-1].Height + 1
	}
	return slices.ContainsFunc(e.Holes, func(s archive.Range) bool {
		hasFirst := nodes.any(func(n *source) bool { return n.has(max(s.First, lowest)) })
		return s.Last >= lowest && (!hasFirst || nodes.fillerOf(s, s.Above) == nil)
	})
}
