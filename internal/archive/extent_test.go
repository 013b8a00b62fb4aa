package archive_test

import (
	"fmt"
	"slices"
	"strings"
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
	return archiveIn(t, bucketOf(names...))
}

func bucketOf(names ...string) *archivetest.Bucket {
	b := archivetest.NewBucket()
	for name := range strings.FieldsSeq(strings.Join(names, " ")) {
		b.Objects[genesis.String()+"/"+name] = nil
	}
	return b
}

func archiveIn(t testing.TB, b *archivetest.Bucket) *archive.Archive {
	t.Helper()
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

// whole names all parts of a snapshot, separated by blanks.
func whole(dir string) string { return dir + "chunk-00000 " + dir + "genesis.json " + dir + "manifest" }

func baseName(height uint64) string { return whole(snapshotName(height, true)) }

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
		"a deleted start":        {[]string{s(4, 9)}, "0 to 9, gap 1 to 3"},
		"a late start":           {[]string{base(7), s(7, 9)}, "7 to 9, snapshot 7"},
		"only a base":            {[]string{base(7)}, "7 to 7, only in the base, snapshot 7"},
		"a filled start":         {[]string{s(1, 6), base(7), s(7, 9)}, "1 to 9, snapshot 7"},
		"a start filled in part": {[]string{s(4, 6), base(7), s(7, 9)}, "7 to 9, gap 1 to 3, snapshot 7"},
		"a gap":                  {[]string{s(1, 3), base(7), s(7, 9)}, "7 to 9, gap 4 to 6, snapshot 7"},
		"a filled gap":           {[]string{s(1, 3), s(2, 8), base(7), s(7, 9)}, "1 to 9, snapshot 7"},
		"a gap with its start":   {[]string{s(1, 3), s(4, 4), base(7), s(7, 9)}, "7 to 9, gap 5 to 6, snapshot 7"},
		"a gap with its end":     {[]string{s(1, 3), s(6, 6), base(7), s(7, 9)}, "7 to 9, gap 4 to 5, snapshot 7"},
		"a gap between bases":    {[]string{base(3), base(7), s(7, 9)}, "7 to 9, gap 4 to 6, snapshot 7"},
		"two gaps":               {[]string{s(1, 1), base(3), s(3, 4), base(7), s(7, 9)}, "7 to 9, gap 5 to 6, snapshot 7"},
		"the later gap filled":   {[]string{s(1, 1), base(3), s(3, 7), base(7), s(7, 9)}, "3 to 9, gap 2 to 2, snapshot 7"},
		"an unfinished base":     {[]string{s(1, 3), snapshotName(7, true) + "chunk-00000"}, "1 to 3"},
		"an unfinished state": {
			[]string{s(1, 9), whole(snapshotName(3, false)), snapshotName(7, false) + "chunk-00000"}, "1 to 9, snapshot 3",
		},
		"a hole":                 {[]string{s(1, 3), s(6, 9)}, "0 to 9, gap 4 to 5"},
		"a hole after a base":    {[]string{base(3), s(3, 4), s(6, 9)}, "0 to 9, gap 5 to 5, snapshot 3"},
		"a missing prefix":       {[]string{s(1, p-1), s(2*p, 2*p)}, "0 to 200000, gap 100000 to 199999"},
		"a base without a chunk": {[]string{snapshotName(7, true) + "manifest", s(7, 9)}, "0 to 9, gap 1 to 6"},
		"a state before a base":  {[]string{whole(snapshotName(3, false)), base(7), s(7, 9)}, "7 to 9, gap 1 to 6, snapshot 7"},
		"a state above the end":  {[]string{s(1, 3), whole(snapshotName(7, false))}, "0 to 3, gap 4 to 7, snapshot 7"},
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

func TestAnInventoryRemembersWhatNamesNoLongerShow(t *testing.T) {
	t.Parallel()
	lastChunk := snapshotName(7, true) + "chunk-00001"
	for name, c := range map[string]struct {
		objects []string
		deleted string
		want    string
	}{
		"where the archive began": {[]string{segmentName(1, 6)}, segmentName(1, 6), "7 to 9, gap 1 to 6, snapshot 7"},
		"the last chunk":          {[]string{lastChunk}, lastChunk, "0 to 9, gap 1 to 6"},
	} {
		b := bucketOf(append(c.objects, baseName(7), segmentName(7, 9))...)
		v := archiveIn(t, b).NewInventory()
		must(t, v.List(t.Context()))
		before := v.Extent()

		b.Remove(genesis.String() + "/" + c.deleted)
		must(t, v.List(t.Context()))
		if got := describe(v.Extent()); before.Gap != nil || got != c.want {
			t.Errorf("%s: got %s and then %s, want %s", name, describe(before), got, c.want)
		}
	}
}

func TestADirectoryWithManyHolesNeedsLittleMemoryAndHidesNone(t *testing.T) {
	t.Parallel()
	var names []string
	for height := uint64(1); height < 2000; height += 2 {
		names = append(names, segmentName(height, height))
	}
	e, err := named(t, names...).Extent(t.Context())
	must(t, err)

	for height := uint64(2); height < 1999; height += 2 {
		if !slices.ContainsFunc(e.Holes, func(s archive.Range) bool { return s.First <= height && height <= s.Last }) {
			t.Fatalf("block %d counts as stored", height)
		}
	}
	if len(e.Holes) > 256 || e.Height != 1999 {
		t.Errorf("%d holes up to block %d", len(e.Holes), e.Height)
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
