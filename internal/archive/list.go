package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/posnet/posnet/node/archive/progress"
)

var errForeign = errors.New("it is no part of an archive")

func (a *Archive) list(ctx context.Context, dir string) ([]string, error) {
	names, err := a.cfg.Bucket.List(ctx, a.key(dir))
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", a.Location(dir), err)
	}
	return names, nil
}

// listed returns what parse makes of the names in a directory. A name that it refuses is foreign.
func listed[T any](ctx context.Context, a *Archive, dir string, parse func(name string) (T, bool)) ([]T, error) {
	names, err := a.list(ctx, dir)
	if err != nil {
		return nil, err
	}

	all := make([]T, 0, len(names))
	for _, name := range names {
		value, ok := parse(name)
		if ok {
			all = append(all, value)
		} else if err := a.foreign(dir + name); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// foreign reports an object or a directory that is no part of an archive.
func (a *Archive) foreign(name string) error {
	if a.cfg.Strict {
		return a.Blame(name, errForeign)
	}
	a.Warn("%s is no part of an archive, and is ignored", a.Location(name))
	return nil
}

// prefixes lists the directories of a branch that may have blocks that count, ascending.
func (a *Archive) prefixes(ctx context.Context, b branch) ([]uint64, error) {
	prefixes, err := listed(ctx, a, branchDir(b.id), parsePrefix)
	slices.Sort(prefixes)

	n, _ := slices.BinarySearch(prefixes, b.last/heightsPerPrefix+1)
	if n < len(prefixes) {
		a.warnOfLostBlocks(b)
	}
	return prefixes[:n], err
}

// segmentsIn lists the segments of one directory that have blocks that count, in the order of their first blocks.
func (a *Archive) segmentsIn(ctx context.Context, b branch, prefix uint64) ([]Segment, error) {
	parse := func(name string) (Segment, bool) { return parseSegment(b, prefix, name) }
	segments, err := listed(ctx, a, branchDir(b.id)+prefixName(prefix), parse)
	return a.counting(b, segments), err
}

// counting sorts segments, and removes those that have only blocks which a recovery has given up.
func (a *Archive) counting(b branch, segments []Segment) []Segment {
	if slices.ContainsFunc(segments, func(s Segment) bool { return s.Last > b.last }) {
		a.warnOfLostBlocks(b)
	}
	segments = slices.DeleteFunc(segments, func(s Segment) bool { return s.First > b.last })
	slices.SortFunc(segments, func(x, y Segment) int {
		return cmp.Or(cmp.Compare(x.First, y.First), cmp.Compare(y.Last, x.Last), x.Hash.Compare(y.Hash))
	})
	return segments
}

// Segments yields the segments with blocks from a height on, in the order of their first blocks. They may overlap, and
// there may be gaps. It ends after an error.
func (a *Archive) Segments(ctx context.Context, from uint64) iter.Seq2[Segment, error] {
	return func(yield func(Segment, error) bool) {
		for _, b := range a.branches {
			for s, err := range a.segmentsOf(ctx, b, from) {
				if !yield(s, err) || err != nil {
					return
				}
			}
		}
	}
}

func (a *Archive) segmentsOf(ctx context.Context, b branch, from uint64) iter.Seq2[Segment, error] {
	return func(yield func(Segment, error) bool) {
		prefixes, err := a.prefixes(ctx, b)
		if err != nil {
			yield(Segment{}, err)
			return
		}

		skipped, _ := slices.BinarySearch(prefixes, from/heightsPerPrefix)
		for _, prefix := range prefixes[skipped:] {
			segments, err := a.segmentsIn(ctx, b, prefix)
			if err != nil {
				yield(Segment{}, err)
				return
			}
			for _, s := range segments {
				if s.End >= from && !yield(s, nil) {
					return
				}
			}
		}
	}
}

// FirstSegment returns the segment that begins first, or nil.
func (a *Archive) FirstSegment(ctx context.Context) (*Segment, error) {
	return firstOf(a.Segments(ctx, 1))
}

func (a *Archive) firstIn(ctx context.Context, b branch) (*Segment, error) {
	return firstOf(a.segmentsOf(ctx, b, 1))
}

func firstOf(segments iter.Seq2[Segment, error]) (*Segment, error) {
	for s, err := range segments {
		if err != nil {
			return nil, err
		}
		return &s, nil
	}
	return nil, nil
}

// LastSegment returns the segment that reaches furthest among those that begin below a height, or nil.
func (a *Archive) LastSegment(ctx context.Context, below uint64) (*Segment, error) {
	for _, b := range slices.Backward(a.branches) {
		prefixes, err := a.prefixes(ctx, b)
		if err != nil {
			return nil, err
		}

		n, _ := slices.BinarySearch(prefixes, below/heightsPerPrefix+1)
		for _, prefix := range slices.Backward(prefixes[:n]) {
			segments, err := a.segmentsIn(ctx, b, prefix)
			if err != nil {
				return nil, err
			}
			segments = slices.DeleteFunc(segments, func(s Segment) bool { return s.First >= below })
			if len(segments) > 0 {
				last := slices.MaxFunc(segments, func(x, y Segment) int { return cmp.Compare(x.End, y.End) })
				return &last, nil
			}
		}
	}
	return nil, nil
}

// SegmentsAfter lists the segments that follow one in its directory and reach further. That usually takes one request. It
// returns [ErrShrunk] if that segment no longer exists.
func (a *Archive) SegmentsAfter(ctx context.Context, last Segment) ([]Segment, error) {
	prefix := last.First / heightsPerPrefix
	dir := branchDir(last.Branch) + prefixName(prefix)
	names, err := a.cfg.Bucket.ListFrom(ctx, a.key(dir), last.baseName())
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", a.Location(dir), err)
	}
	if !slices.Contains(names, last.baseName()) {
		return nil, ErrShrunk
	}

	var later []Segment
	for _, name := range names {
		if s, ok := parseSegment(a.branchAt(last.First), prefix, name); ok && s.End > last.End {
			later = append(later, s)
		}
	}
	return later, nil
}

// LastGap returns the last range of the heights from first to last that no segment has, or nil. It lists all those heights.
func (a *Archive) LastGap(ctx context.Context, first, last uint64) (*progress.Gap, error) {
	var gap *progress.Gap
	next := first
	for s, err := range a.Segments(ctx, first) {
		if err != nil {
			return nil, err
		}
		if s.First > last {
			break
		}
		if s.First > next {
			gap = &progress.Gap{First: next, Last: s.First - 1}
		}
		next = max(next, s.End+1)
	}

	if next <= last {
		gap = &progress.Gap{First: next, Last: last}
	}
	return gap, nil
}

// Snapshots lists the snapshots whose blocks count, ascending. Some may be unfinished: see [Archive.IsComplete].
func (a *Archive) Snapshots(ctx context.Context) ([]Snapshot, error) {
	var all []Snapshot
	for _, b := range a.branches {
		found, err := a.snapshotsOf(ctx, b)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// snapshotsOf lists the snapshots of a branch that count, ascending. A base comes before a state of its height.
func (a *Archive) snapshotsOf(ctx context.Context, b branch) ([]Snapshot, error) {
	var all []Snapshot
	for _, base := range []bool{true, false} {
		parse := func(name string) (Snapshot, bool) { return parseSnapshot(base, b, name) }
		found, err := listed(ctx, a, snapshotsDir(base, b.id), parse)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(found, func(s Snapshot) bool { return s.Height > b.last })...)
	}
	all, err := marks{archive: a, branch: b.id}.apply(ctx, all)
	slices.SortStableFunc(all, func(x, y Snapshot) int { return cmp.Compare(x.Height, y.Height) })
	return all, err
}

// anyChunks is the number of chunks of a snapshot whose manifest was not read.
const anyChunks = math.MaxInt

// partsOf lists the objects of a snapshot that has at most so many chunks.
func (a *Archive) partsOf(ctx context.Context, s Snapshot, chunks int) ([]string, error) {
	return listed(ctx, a, s.Name(), func(name string) (string, bool) { return name, isSnapshotPart(name, chunks) })
}

// IsComplete reports whether a snapshot has its manifest.
func (a *Archive) IsComplete(ctx context.Context, s Snapshot) (bool, error) {
	names, err := a.partsOf(ctx, s, anyChunks)
	return slices.Contains(names, manifestName), err
}

// WasCompleted reports whether a snapshot has its manifest, or once had it. If not, its writer was interrupted or is
// still busy.
func (a *Archive) WasCompleted(ctx context.Context, s Snapshot) (bool, error) {
	names, err := a.partsOf(ctx, s, anyChunks)
	return slices.Contains(names, manifestName) || slices.ContainsFunc(names, isDoneName), err
}

// HasOwnRecipients reports whether a snapshot is marked as written for exactly the recipients of [Config.Keys].
func (a *Archive) HasOwnRecipients(ctx context.Context, s Snapshot) (bool, error) {
	names, err := a.partsOf(ctx, s, anyChunks)
	return slices.Contains(names, a.cfg.Keys.doneName()), err
}
