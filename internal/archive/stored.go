package archive

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/posnet/posnet/internal/archive/bucket"
)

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

func (a *Archive) entries(ctx context.Context, dir string) ([]bucket.Entry, error) {
	entries, err := a.cfg.Bucket.Entries(ctx, a.key(dir))
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", a.Location(dir), err)
	}
	return entries, nil
}

// SnapshotBytes returns the size of a snapshot's objects.
func (a *Archive) SnapshotBytes(ctx context.Context, s Snapshot) (uint64, error) {
	entries, err := a.entries(ctx, s.Name())
	var total uint64
	for _, e := range entries {
		total += uint64(max(e.Size, 0))
	}
	return total, err
}

// StoredSegments is [Archive.Segments] with sizes and times. It lists a directory only when it has come to it.
func (a *Archive) StoredSegments(ctx context.Context, from uint64) iter.Seq2[StoredSegment, error] {
	return func(yield func(StoredSegment, error) bool) {
		for dir, err := range a.segmentDirs(ctx, from) {
			var segments []StoredSegment
			if err == nil {
				segments, err = a.storedIn(ctx, dir)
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

// segmentDirs yields the directories that may have blocks from a height on, ascending. It ends after an error.
func (a *Archive) segmentDirs(ctx context.Context, from uint64) iter.Seq2[segmentDir, error] {
	return func(yield func(segmentDir, error) bool) {
		for _, b := range a.branches {
			prefixes, err := a.prefixes(ctx, b)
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

// storedIn is [Archive.segmentsIn] with sizes and times.
func (a *Archive) storedIn(ctx context.Context, dir segmentDir) ([]StoredSegment, error) {
	name := branchDir(dir.branch.id) + prefixName(dir.prefix)
	entries, err := a.entries(ctx, name)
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

// DownloadSegment returns the object of a segment for [Archive.OpenSegment]. If that has more than limit bytes, the error
// is a [bucket.ErrTooLarge].
func (a *Archive) DownloadSegment(ctx context.Context, s Segment, limit uint64) ([]byte, error) {
	return a.download(ctx, s.Name(), int(min(limit, maxSealedBytes)))
}

// OpenSegment is [Archive.ReadSegment] for an object that was downloaded.
func (a *Archive) OpenSegment(s Segment, sealed []byte) (*SegmentContent, error) {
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
