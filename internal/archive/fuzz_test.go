package archive_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

func FuzzOpen(f *testing.F) {
	k := keysOf(f, "owner")
	f.Add(sealed(f, k, sample))
	f.Add(sealed(f, keysOf(f), sample))
	f.Add(zeros("\x00\x50", 2))

	f.Fuzz(func(t *testing.T, in []byte) {
		for _, object := range [][]byte{in, archive.WithChecksum(in)} {
			if content, err := k.Open(object); err == nil && len(content) > archive.MaxObjectBytes {
				t.Errorf("it expands to %d bytes", len(content))
			}
		}
	})
}

// An object that a listing accepts is read by the name that it has.
func FuzzNames(f *testing.F) {
	segment, base := segmentName(7, 9), baseName(7)
	for _, name := range []string{segment, base, strings.Replace(segment, "0007", "+007", 1), strings.Replace(base, "Z", "", 1)} {
		f.Add(name)
	}

	f.Fuzz(func(t *testing.T, name string) {
		a := named(t, name)
		for s, err := range a.Segments(t.Context(), 1) {
			if err == nil && (s.Name() != name || s.First == 0 || s.First > s.Last) {
				t.Errorf("%q is read as %+v", name, s)
			}
		}
		snapshots, _ := a.Snapshots(t.Context())
		for _, s := range snapshots {
			if !strings.HasPrefix(name, s.Name()) || s.Height == 0 {
				t.Errorf("%q is read as %+v", name, s)
			}
		}
	})
}

func contentOf(t testing.TB, b *archivetest.Bucket, name string) []byte {
	t.Helper()
	content, err := keysOf(t).Open(b.Objects[name])
	must(t, err)
	return content
}

// contentReaders decode a segment and a manifest. Both also decode the blocks in these, and the second verifies a proof.
func contentReaders(t testing.TB) []hostile.Reader {
	c, b := archivetest.New(t, "fuzz").GrowTo(4), archivetest.NewBucket()
	w := c.WriteTo(b)
	a, segment, manifest := w.Archive, w.Segment(3, 4), w.State(4)+"manifest"
	first, err := a.FirstSegment(t.Context())
	must(t, err)
	state, err := a.CheckState(c.Genesis, c.State(4).Described())
	must(t, err)

	return []hostile.Reader{
		{
			Name: "segment", Samples: [][]byte{contentOf(t, b, segment)}, Factor: 8, Fixed: 16 << 10,
			Read: func(in []byte) (any, error) { return a.SegmentOf(*first, in) },
		},
		{
			Name: "manifest", Samples: [][]byte{contentOf(t, b, manifest)}, Factor: 8, Fixed: 256 << 10,
			Read: func(in []byte) (any, error) { return a.StateOf(state, in) },
		},
	}
}

func FuzzContents(f *testing.F) { hostile.FuzzAll(f, contentReaders(f)) }

func TestALengthThatLiesAllocatesNothing(t *testing.T) {
	for _, r := range contentReaders(t) {
		r.Check(t)
	}
}

func TestANewerFormatOrProtocolAsksForANewerRelease(t *testing.T) {
	t.Parallel()
	for _, r := range contentReaders(t) {
		newer := bytes.Clone(r.Samples[0])
		newer[1] = 2
		if _, err := r.Read(newer); err == nil || !strings.Contains(err.Error(), "it has format 2") {
			t.Errorf("%s: %v", r.Name, err)
		}
	}

	blocks, certificate := archivetest.New(t, "newer").GrowTo(1).Blocks(1, 1)
	blocks[0][2] = chain.HeaderVersion + 1
	if _, err := named(t).DecodeBlocks(blocks, certificate); err == nil || !strings.Contains(err.Error(), "a newer release") {
		t.Errorf("got %v", err)
	}
}
