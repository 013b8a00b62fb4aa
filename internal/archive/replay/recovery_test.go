//go:build !race || full

package replay

import (
	"fmt"
	"path"
	"testing"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/node/recovery"
)

// recovered returns the chain of [newWorld] with a recovery after block 8, and its writer.
func recovered(r reader, how archivetest.Recovery) (*archivetest.Chain, *archivetest.Writer, *recovery.Record) {
	c := archivetest.New(r.t, "test").GrowTo(8)
	record := c.Recover(how)
	return c.GrowTo(12), c.WriteTo(r.bucket), record
}

func TestARecoveryIsFollowedOnlyWithItsRecord(t *testing.T) {
	t.Parallel()
	for _, carry := range []bool{false, true} {
		t.Run(fmt.Sprint("carry=", carry), func(t *testing.T) {
			t.Parallel()
			_, before, r := newWorld(t, 8)
			before.Segment(1, 8)
			c, w, record := recovered(r, archivetest.Recovery{Carry: carry})
			w.Segment(9, 12)
			w.State(9)
			w.State(10)
			w.State(11)

			r.both().fail(record.ID.String(), "from block 9", "not given")
			r.with(Config{Since: Latest}).both().fail(record.ID.String())
			r = r.trusting(c.Recoveries)
			r.both().cover(c, 1, 12).warn("")
			for height := uint64(9); height <= 11; height++ {
				r.with(since(height+1)).restore().covers(c, height, 12).warns("")
			}
		})
	}
}

func TestLostBlocksAreIgnoredWithAWarning(t *testing.T) {
	t.Parallel()
	_, old, r := newWorld(t, 14)
	old.Segment(1, 6)
	old.Segment(7, 10) // it spans the recovery
	lost, lostState := old.Segment(11, 14), old.State(13)
	c, w, record := recovered(r, archivetest.Recovery{})
	trusting := r.trusting(c.Recoveries)

	trusting.both().cover(c, 1, 8).warn("has blocks above 8")
	r.verify().warns("a copy of a recovery that was not given")

	w.Segment(9, 12)
	trusting.both().cover(c, 1, 12).warn("has blocks above 8")
	trusting.with(Config{Since: Latest}).both().cover(c, 1, 12)
	for _, stray := range []string{lostState + "stray", path.Dir(path.Dir(lost)) + "/0000003/stray"} {
		trusting.withObject(stray, nil).verify().blames(stray)
	}

	r.both().fail(record.ID.String())
	r.with(until(8)).both().cover(c, 1, 8)
	r.with(Config{Until: Point{Time: c.Time(9)}}).both().fail(record.ID.String())
	r.with(Config{Since: Latest, Until: Point{Time: c.Time(8).Add(5 * c.Pace)}}).both().fail(record.ID.String())
}

func TestOnlyAHeightLeadsIntoAnAbandonedBranch(t *testing.T) {
	t.Parallel()
	abandoned, old, r := newWorld(t, 10)
	old.Segment(1, 10)
	old.State(9)
	_, w, record := recovered(r, archivetest.Recovery{})
	w.Segment(9, 12)

	all := r.with(until(9)).both().cover(abandoned, 1, 9)
	all.warn("abandoned branch")
	if got := all[1].result.Abandoned; got == nil || got.First != 9 || got.Fingerprint != record.ID {
		t.Errorf("want the recovery that replaces block 9, got %v", got)
	}
	if got := r.with(until(8)).restore().covers(abandoned, 1, 8).result.Abandoned; got != nil {
		t.Errorf("block 8 was kept, got %v", got)
	}
	r.with(Config{Since: Latest, Until: Point{Height: 10}}).both().cover(abandoned, 9, 10).warn("abandoned branch")
	r.with(until(11)).both().fail(record.ID.String()) // only the live chain has it
}

func TestABranchWithOnlyASnapshotIsNoticed(t *testing.T) {
	t.Parallel()
	_, old, r := newWorld(t, 10)
	old.Segment(1, 10)
	c, w, record := recovered(r, archivetest.Recovery{})
	w.Base(12)

	r.both().fail(record.ID.String())
	byTime := Config{Until: Point{Time: c.Time(10)}}
	r.with(byTime).both().fail(record.ID.String(), "from block 9") // only the copy of the record shows that
	r.with(until(10)).both().warn("from height 9 on")
	r.trusting(c.Recoveries).restore().covers(c, 12, 12)
}

func TestTheBranchOfAReplacedRecordIsIgnored(t *testing.T) {
	t.Parallel()
	_, old, r := newWorld(t, 8)
	old.Segment(1, 8)
	abandoned, w, first := recovered(r, archivetest.Recovery{})
	lost := w.Segment(9, 12)
	w.State(11)
	c, w, second := recovered(r, archivetest.Recovery{Replaces: first})
	w.Segment(9, 10)

	r.trusting(abandoned.Recoveries).both().fail(second.ID.String())
	r = r.trusting(c.Recoveries)
	r.with(Config{Since: Latest}).both().cover(c, 1, 10).warn("its recovery was replaced")
	r.withObject(lost+".copy", nil).verify().blames(lost + ".copy")
}

func TestASecondRecoveryNeedsTheNewerRecord(t *testing.T) {
	t.Parallel()
	_, old, r := newWorld(t, 8)
	old.Segment(1, 8)
	c, w, _ := recovered(r, archivetest.Recovery{Carry: true})
	w.Segment(9, 12)
	first := c.Recoveries
	second := c.Recover(archivetest.Recovery{})
	w = c.GrowTo(15).WriteTo(r.bucket)
	w.Segment(13, 15)
	w.State(14)

	r.both().fail(first.Fingerprint().String())
	r.trusting(first).both().fail(second.ID.String())
	r = r.trusting(c.Recoveries)
	r.both().cover(c, 1, 15).warn("")
	r.with(Config{Since: Latest}).both().cover(c, 14, 15)
	r.without(c.Key("recoveries/")).verify().blames(c.Key("recoveries/" + second.ID.String() + ".json"))
}

func TestBeforeFollowsRecoveries(t *testing.T) {
	t.Parallel()
	abandoned, old, r := newWorld(t, 10)
	old.Segment(1, 8)
	old.Segment(9, 10)
	c, w, record := recovered(r, archivetest.Recovery{})
	w.Segment(9, 12)
	before := func(height uint64) Config { return Config{Before: Point{Time: c.Time(height)}} }

	r.with(before(9)).restore().covers(c, 1, 8)
	r.with(before(10)).restore().fails(record.ID.String())
	r.with(Config{Before: Point{Height: 11}}).restore().covers(abandoned, 1, 10).warns("abandoned branch")

	r = r.trusting(c.Recoveries)
	for _, last := range []uint64{8, 9} {
		if o := r.with(before(last+1)).restore().covers(c, 1, last); o.result.LeftOut != 12-last {
			t.Errorf("%d blocks above %d are left out", o.result.LeftOut, last)
		}
	}
}

func TestACarriedBlockEndsAReplayBeforeItsTime(t *testing.T) {
	t.Parallel()
	_, old, r := newWorld(t, 8)
	old.Segment(1, 8)
	c, w, _ := recovered(r, archivetest.Recovery{Carry: true})
	w.Segment(9, 12)
	r.trusting(c.Recoveries).with(Config{Before: Point{Time: c.Time(9)}}).restore().covers(c, 1, 8)
}
