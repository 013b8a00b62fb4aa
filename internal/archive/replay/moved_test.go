package replay

import (
	"errors"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
)

// movingTo makes a restore continue in the archives of these buckets.
func (r reader) movingTo(buckets ...*archivetest.Bucket) reader {
	r.cfg.MovedTo = nil
	for _, b := range buckets {
		a, err := archive.New(archive.Config{
			Bucket: b, Genesis: r.genesis, Recoveries: r.recoveries, Keys: archive.Keys{Identities: r.identities},
		})
		must(r.t, err)
		r.cfg.MovedTo = append(r.cfg.MovedTo, a)
	}
	return r
}

// lateArchive has the blocks from first on in earlier/, a base, and segments from there to last.
func lateArchive(t *testing.T, c *archivetest.Chain, first, base, last uint64) *archivetest.Bucket {
	b := archivetest.NewBucket()
	w := c.WriteTo(b)
	w.Earlier(first, base)
	w.Base(base)
	w.Segment(base, last)
	return b
}

func TestARestoreContinuesThroughTheEarlierBlocksOfEachLaterArchive(t *testing.T) {
	t.Parallel()
	c, w, old := newWorld(t, 16)
	w.Segment(1, 5)
	w.Periodic(3)
	second, third := lateArchive(t, c, 4, 9, 11), lateArchive(t, c, 12, 14, 16)

	old.movingTo(second).restore().covers(c, 1, 11).warns("")
	old.movingTo(second, third).restore().covers(c, 1, 16)
	old.with(until(4)).movingTo(second).restore().covers(c, 1, 4)
	old.with(Config{Since: Latest, Until: Point{Height: 7}}).movingTo(second).restore().covers(c, 3, 7)
	old.with(Config{MinHeight: 12}).movingTo(second).restore().fails("12 to 12 are missing")

	before := old.with(Config{Before: Point{Height: 8}}).movingTo(second, third).restore().covers(c, 1, 7)
	if before.result.LeftOut != 9 {
		t.Errorf("%d blocks are left out, want those up to 16", before.result.LeftOut)
	}

	gap, _ := errors.AsType[*GapError](old.movingTo(third).restore().err)
	if gap == nil || gap.First != 6 || gap.Last != 11 {
		t.Errorf("got the gap %v, want 6 to 11", gap)
	}
	old.movingTo(archivetest.NewBucket()).restore().fails("no archive of this chain")
}

func TestALaterArchiveReplacesWhatTheOldOneLacks(t *testing.T) {
	t.Parallel()
	c, w, old := newWorld(t, 12)
	w.Segment(1, 3)
	middle := w.Segment(4, 5)
	w.Segment(6, 7)

	old.without(middle).movingTo(lateArchive(t, c, 4, 10, 12)).restore().covers(c, 1, 12)
	old.withDamaged(middle).movingTo(lateArchive(t, c, 4, 10, 12)).restore().covers(c, 1, 12)
	old.withDamaged(middle).movingTo(lateArchive(t, c, 6, 10, 12)).restore().blames(middle)

	extended := lateArchive(t, c, 9, 10, 12) // a node with all blocks has returned
	c.WriteTo(extended).Segment(1, 10)
	old.movingTo(extended).restore().covers(c, 1, 12)
}

func TestARestoreCrossesARecoveryAmongTheEarlierBlocks(t *testing.T) {
	t.Parallel()
	c, w, old := newWorld(t, 6)
	w.Segment(1, 4)
	moved := archivetest.NewBucket()
	c.WriteTo(moved).Earlier(3, 6)
	c.Recover(archivetest.Recovery{Carry: true})
	w = c.GrowTo(12).WriteTo(moved)
	w.Earlier(7, 10)
	w.Base(10)
	w.Segment(10, 12)

	old.trusting(c.Recoveries).movingTo(moved).restore().covers(c, 1, 12)
	if _, unknown := errors.AsType[*archive.UnknownBranchError](old.movingTo(moved).restore().err); !unknown {
		t.Error("a restore without the record does not ask for it")
	}
}

func TestTheArchivesOfAMoveUnderRelease0110AreRestoredTogether(t *testing.T) {
	t.Parallel()
	r := reader{t: t, bucket: readFixture(t, "testdata/0.11.0.zip"), identities: []age.Identity{archivetest.Identity(t, "fixture")}}
	must(t, r.genesis.UnmarshalText([]byte(genesisOfRelease0110)))

	o := r.movingTo(readFixture(t, movedArchive)).restore()
	must(t, o.err)
	if got := o.result; got.FirstHeight != 1 || got.Blocks != 22 || got.Transactions <= 18 {
		t.Errorf("got %+v, want all 22 blocks, with the payments after the move", got)
	}
}
