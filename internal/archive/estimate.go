package archive

import (
	"bytes"
	"context"
	"slices"
)

// maxSampledDirs bounds the listings of an estimate.
const maxSampledDirs = 16

// Span is the blocks that [Stored.EstimateBlockBytes] counts.
type Span struct {
	First, Last uint64
	// Includes may leave out further segments. It must not be nil.
	Includes func(StoredSegment) bool
}

// EstimateBlockBytes returns the compressed size of the stored blocks in a span. It leaves out overlaps and the headers of
// encryption. Of a long chain it lists only some directories. Each other one counts like the lighter of the listed ones
// before and after it, so the result is rather too low.
func (st Stored) EstimateBlockBytes(ctx context.Context, span Span) (uint64, error) {
	var dirs []segmentDir
	for dir, err := range st.dirs(ctx, span.First) {
		if err != nil {
			return 0, err
		}
		if dir.prefix <= span.Last/heightsPerPrefix {
			dirs = append(dirs, dir)
		}
	}

	var total, previousBytes uint64
	previous := -1
	for _, i := range sampleOf(len(dirs)) {
		size, err := st.blockBytesIn(ctx, dirs[i], span)
		if err != nil {
			return 0, err
		}
		skipped := uint64(i - previous - 1)
		total += skipped*min(previousBytes, size) + size
		previous, previousBytes = i, size
	}
	return total, nil
}

// sampleOf returns ascending indexes below n. It has two at each end, because the outer directories are not full.
func sampleOf(n int) []int {
	var indexes []int
	if n <= maxSampledDirs {
		for i := range n {
			indexes = append(indexes, i)
		}
		return indexes
	}

	const inner = maxSampledDirs - 2
	for i := range inner {
		indexes = append(indexes, 1+i*(n-3)/(inner-1))
	}
	return slices.Concat([]int{0}, indexes, []int{n - 1})
}

func (st Stored) blockBytesIn(ctx context.Context, dir segmentDir, span Span) (uint64, error) {
	segments, err := st.segmentsIn(ctx, dir)
	if err != nil {
		return 0, err
	}
	segments = slices.DeleteFunc(segments, func(s StoredSegment) bool {
		return s.End < span.First || s.First > span.Last || !span.Includes(s)
	})
	if len(segments) == 0 {
		return 0, nil
	}
	header, err := st.headerBytes(ctx, segments[len(segments)/2].Segment)
	if err != nil {
		return 0, err
	}

	var total uint64
	next := span.First
	for _, s := range segments {
		first, last := max(s.First, next), min(s.End, span.Last)
		if first <= last && s.Bytes > header {
			total += (s.Bytes - header) * (last - first + 1) / (s.Last - s.First + 1)
		}
		next = max(next, last+1)
	}
	return total, nil
}

// headerBytes returns what the recipients add to a segment. With each post-quantum key, that is more than a small block has.
func (st Stored) headerBytes(ctx context.Context, s Segment) (uint64, error) {
	sealed, err := st.archive.download(ctx, s.Name(), maxSealedBytes)
	if err != nil || !bytes.HasPrefix(sealed, []byte(ageMagic)) {
		return 0, err
	}
	stanzas, _, _ := bytes.Cut(sealed, []byte("\n--- "))
	return uint64(len(stanzas)), nil
}
