package archive

import (
	"context"
	"iter"
	"time"

	"github.com/posnet/posnet/internal/archive/bucket"
)

// Stored is an archive by the sizes of its objects. It is for those who weigh them, or read ahead.
type Stored struct{ archive *Archive }

// Stored returns that view of the archive. It makes no request.
func (a *Archive) Stored() Stored { return Stored{archive: a} }

// StoredSegment is a segment with what the listing says about its object. Zero values are unknown.
type StoredSegment struct {
	Segment
	Bytes    uint64
	StoredAt time.Time // by the bucket's clock; copying the archive renews it
}

// segmentDir is a directory with segments.
type segmentDir struct {
	branch branch
	prefix uint64
}

// SnapshotBytes returns the size of a snapshot's objects.
func (st Stored) SnapshotBytes(ctx context.Context, s Snapshot) (uint64, error) {
	entries, err := entriesOf(ctx, st.archive, s.Name())
	var total uint64
	for _, e := range entries {
		total += uint64(max(e.Size, 0))
	}
	return total, err
}

// Segments is [Archive.Segments] with sizes and times. It lists a directory only when it has come to it.
func (st Stored) Segments(ctx context.Context, from uint64) iter.Seq2[StoredSegment, error] {
	return func(yield func(StoredSegment, error) bool) {
		for dir, err := range st.dirs(ctx, from) {
			var segments []StoredSegment
			if err == nil {
				segments, err = st.segmentsIn(ctx, dir)
			}
			if err != nil {
				yield(StoredSegment{}, err)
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

// dirs yields the directories that may have blocks from a height on, ascending. It ends after an error.
func (st Stored) dirs(ctx context.Context, from uint64) iter.Seq2[segmentDir, error] {
	return func(yield func(segmentDir, error) bool) {
		for _, b := range st.archive.branches {
			prefixes, err := st.archive.prefixes(ctx, b)
			if err != nil {
				yield(segmentDir{}, err)
				return
			}
			for _, prefix := range prefixes {
				if prefix >= from/heightsPerPrefix && !yield(segmentDir{branch: b, prefix: prefix}, nil) {
					return
				}
			}
		}
	}
}

// segmentsIn is [Archive.segmentsIn] with sizes and times.
func (st Stored) segmentsIn(ctx context.Context, dir segmentDir) ([]StoredSegment, error) {
	a, name := st.archive, branchDir(dir.branch.id)+prefixName(dir.prefix)
	entries, err := entriesOf(ctx, a, name)
	if err != nil {
		return nil, err
	}

	segments := make([]Segment, 0, len(entries))
	for _, e := range entries {
		s, ok := parseSegment(dir.branch, dir.prefix, e.Name)
		if ok {
			segments = append(segments, s)
		} else if err := a.foreign(name + e.Name); err != nil {
			return nil, err
		}
	}

	byName := make(map[string]*bucket.Entry, len(entries))
	for i := range entries {
		byName[entries[i].Name] = &entries[i]
	}
	stored := make([]StoredSegment, 0, len(segments))
	for _, s := range a.counting(dir.branch, segments) {
		e := byName[s.baseName()]
		stored = append(stored, StoredSegment{Segment: s, Bytes: uint64(max(e.Size, 0)), StoredAt: e.Modified})
	}
	return stored, nil
}

// Download returns the object of a segment for [Stored.Open]. If that has more than limit bytes, the error
// is a [bucket.ErrTooLarge].
func (st Stored) Download(ctx context.Context, s Segment, limit uint64) ([]byte, error) {
	return st.archive.download(ctx, s.Name(), int(min(limit, maxSealedBytes)))
}

// Open is [Archive.ReadSegment] for an object that was downloaded.
func (st Stored) Open(s Segment, sealed []byte) (*SegmentContent, error) {
	a := st.archive
	o, err := a.cfg.Keys.open(sealed)
	if err != nil {
		return nil, a.Blame(s.Name(), err)
	}
	content, err := a.decodeSegment(s, o)
	if err != nil {
		return nil, a.Blame(s.Name(), err)
	}
	return content, nil
}
