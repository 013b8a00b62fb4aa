package archivetest

import (
	"filippo.io/age"

	"github.com/posnet/posnet/internal/archive"
)

// Writer stores the parts of a chain that a test chooses. Its methods return the names of objects in the bucket.
type Writer struct {
	Archive *archive.Archive

	chain   *Chain
	private bool
}

// WriteTo stores the genesis and the recoveries that the chain has by now. With recipients, the chain is private.
func (c *Chain) WriteTo(b *Bucket, recipients ...age.Recipient) *Writer {
	c.t.Helper()
	a, err := archive.New(archive.Config{
		Bucket: b, Genesis: c.Hash, Recoveries: c.Recoveries, Keys: archive.Keys{Recipients: recipients},
	})
	c.must(err)

	w := &Writer{Archive: a, chain: c, private: len(recipients) > 0}
	if w.private {
		c.must(a.MarkPrivate(c.t.Context()))
	}
	c.must(a.WriteGenesis(c.t.Context(), c.Genesis))
	c.must(a.WriteRecoveries(c.t.Context()))
	return w
}

// Key returns the name in the bucket of an object of the chain.
func (c *Chain) Key(name string) string { return c.Hash.String() + "/" + name }

// Segment stores blocks. The changes may falsify them first.
func (w *Writer) Segment(first, last uint64, changes ...func([]archive.Block)) string {
	c := w.chain
	c.t.Helper()
	blocks, err := w.Archive.DecodeBlocks(c.Blocks(first, last))
	c.must(err)
	for _, change := range changes {
		change(blocks)
	}

	s, err := w.Archive.WriteSegment(c.t.Context(), blocks, w.private)
	c.must(err)
	return c.Key(s.Name())
}

// Earlier stores blocks as those before a late start.
func (w *Writer) Earlier(first, last uint64) {
	c := w.chain
	c.t.Helper()
	blocks, err := w.Archive.DecodeBlocks(c.Blocks(first, last))
	c.must(err)
	_, err = w.Archive.WriteEarlier(c.t.Context(), blocks, w.private)
	c.must(err)
}

// State stores a snapshot where release 0.5.0 did, and returns its directory. The changes may falsify it first.
func (w *Writer) State(h uint64, changes ...func(*State)) string {
	return w.snapshot(archive.Snapshot{Height: h}, changes)
}

// Base is [Writer.State] for a base.
func (w *Writer) Base(h uint64, changes ...func(*State)) string {
	return w.snapshot(archive.Snapshot{Height: h, Base: true}, changes)
}

// Periodic is [Writer.State] for a periodic snapshot.
func (w *Writer) Periodic(h uint64) string {
	return w.snapshot(archive.Snapshot{Height: h, Periodic: true}, nil)
}

func (w *Writer) snapshot(kind archive.Snapshot, changes []func(*State)) string {
	c := w.chain
	c.t.Helper()
	offered := c.State(kind.Height)
	described := offered.Described()
	state, err := w.Archive.CheckState(c.Genesis, described)
	c.must(err)
	state.Base, state.Periodic = kind.Base, kind.Periodic

	for _, change := range changes {
		change(offered)
	}
	*described = *offered.Described() // which state still refers to
	for i, chunk := range offered.Chunks {
		c.must(w.Archive.WriteChunk(c.t.Context(), state, i, chunk))
	}
	c.must(w.Archive.CompleteSnapshot(c.t.Context(), state))
	return c.Key(state.Name())
}
