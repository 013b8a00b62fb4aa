package archive_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

var genesis = chain.Hash{1}

// named returns an archive of empty objects.
func named(t testing.TB, names ...string) *archive.Archive {
	t.Helper()
	b := archivetest.NewBucket()
	for _, name := range names {
		b.Objects[genesis.String()+"/"+name] = nil
	}
	a, err := archive.New(archive.Config{Bucket: b, Genesis: genesis, Strict: true})
	must(t, err)
	return a
}

func segmentName(first, last uint64) string {
	return archive.Segment{Branch: genesis, First: first, Last: last}.Name()
}

func snapshotName(height uint64, base bool) string {
	return archive.Snapshot{Base: base, Branch: genesis, Height: height, Time: time.Unix(int64(height), 0)}.Name()
}

func baseName(height uint64) string { return snapshotName(height, true) + "manifest" }

func describe(e *archive.Extent) string {
	text := fmt.Sprintf("%d to %d", e.First, e.Height)
	if e.Gap != nil {
		text += fmt.Sprintf(", gap %d to %d", e.Gap.First, e.Gap.Last)
	}
	if e.OnlyInBase {
		text += ", only in the base"
	}
	if e.Snapshot != nil {
		text += fmt.Sprintf(", snapshot %d", e.Snapshot.Height)
	}
	return text
}

func TestTheExtentFollowsFromTheNames(t *testing.T) {
	t.Parallel()
	const p = archive.HeightsPerPrefix
	s, base := segmentName, baseName
	for name, c := range map[string]struct {
		objects []string
		want    string
	}{
		"empty":                  {nil, "0 to 0"},
		"overlaps":               {[]string{s(1, 9), s(3, 5), s(1, 4)}, "1 to 9"},
		"a deleted start":        {[]string{s(4, 9)}, "0 to 9"},
		"a late start":           {[]string{base(7), s(7, 9)}, "7 to 9, snapshot 7"},
		"only a base":            {[]string{base(7)}, "7 to 7, only in the base, snapshot 7"},
		"a filled start":         {[]string{s(1, 6), base(7), s(7, 9)}, "1 to 9, snapshot 7"},
		"a start filled in part": {[]string{s(4, 6), base(7), s(7, 9)}, "7 to 9, snapshot 7"},
		"a gap":                  {[]string{s(1, 3), base(7), s(7, 9)}, "7 to 9, gap 4 to 6, snapshot 7"},
		"a filled gap":           {[]string{s(1, 3), s(2, 8), base(7), s(7, 9)}, "1 to 9, snapshot 7"},
		"a gap with its start":   {[]string{s(1, 3), s(4, 4), base(7), s(7, 9)}, "7 to 9, gap 5 to 6, snapshot 7"},
		"a gap with its end":     {[]string{s(1, 3), s(6, 6), base(7), s(7, 9)}, "7 to 9, gap 4 to 5, snapshot 7"},
		"a gap between bases":    {[]string{base(3), base(7), s(7, 9)}, "7 to 9, gap 4 to 6, snapshot 7"},
		"two gaps":               {[]string{s(1, 1), base(3), s(3, 4), base(7), s(7, 9)}, "7 to 9, gap 5 to 6, snapshot 7"},
		"the later gap filled":   {[]string{s(1, 1), base(3), s(3, 7), base(7), s(7, 9)}, "3 to 9, gap 2 to 2, snapshot 7"},
		"an unfinished base":     {[]string{s(1, 3), snapshotName(7, true) + "chunk-00000"}, "1 to 3"},
		"an unfinished state": {
			[]string{s(1, 9), snapshotName(3, false) + "manifest", snapshotName(7, false) + "chunk-00000"}, "1 to 9, snapshot 3",
		},
		"two prefixes":           {[]string{s(1, p-1), s(p, p+5)}, "1 to 100005"},
		"a base at a prefix":     {[]string{s(1, p-1), base(p), s(p, p+5)}, "1 to 100005, snapshot 100000"},
		"a gap across prefixes":  {[]string{s(1, 3), base(3 * p), s(3*p, 3*p)}, "300000 to 300000, gap 4 to 299999, snapshot 300000"},
		"a late start far above": {[]string{base(3*p + 1), s(3*p+1, 3*p+2)}, "300001 to 300002, snapshot 300001"},
	} {
		e, err := named(t, c.objects...).Extent(t.Context())
		must(t, err)
		if got := describe(e); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestSegmentsAreListedInOrderAcrossPrefixes(t *testing.T) {
	t.Parallel()
	const p = archive.HeightsPerPrefix
	want := []string{segmentName(5, p-1), segmentName(p, p+9), segmentName(p, p+1), segmentName(2*p, 2*p)}
	a := named(t, append([]string{segmentName(1, 4)}, want...)...)

	var got []string
	for s, err := range a.Segments(t.Context(), p-1) {
		must(t, err)
		got = append(got, s.Name())
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if !a.EndsSegment(p-1) || a.EndsSegment(p) {
		t.Error("a segment must end with the last height of its prefix")
	}
}

func TestASegmentWithImpossibleHeightsIsForeign(t *testing.T) {
	t.Parallel()
	for _, name := range []string{segmentName(0, 3), segmentName(5, 4), segmentName(5, archive.HeightsPerPrefix)} {
		if s, err := named(t, name).FirstSegment(t.Context()); err == nil {
			t.Errorf("%s is read as %+v", name, s)
		}
	}
}
