package replay

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/archive"
)

func TestBeforeEndsWithTheLastBlockBeforeIt(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 8)
	w.Segment(1, 4)
	w.Segment(5, 8)
	w.Periodic(3)
	w.Periodic(6)
	at := func(height uint64, later time.Duration) Point { return Point{Time: c.Time(height).Add(later)} }

	for _, want := range []struct {
		since, before Point
		first, last   uint64
	}{
		{Point{}, at(5, 0), 1, 4},
		{Latest, at(6, 0), 3, 5},
		{Latest, at(6, time.Millisecond), 6, 6},
		{Latest, Point{Height: 6}, 3, 5},
		{Latest, Point{Height: 9}, 6, 8},
	} {
		for _, o := range r.with(Config{Since: want.since, Before: want.before}).both().cover(c, want.first, want.last) {
			if o.result.LeftOut != 8-want.last {
				t.Errorf("before %s: %d blocks are left out, want %d", want.before, o.result.LeftOut, 8-want.last)
			}
		}
	}

	r.with(Config{Before: at(1, 0)}).restore().fails("no block before 2026-01-01T00:00:01Z")
	for _, late := range []Point{at(8, time.Millisecond), {Height: 10}} {
		began := func(Progress) { t.Errorf("before %s: it has begun", late) }
		r.with(Config{Before: late, OnProgress: began}).both().fail("ends with block 8", ErrEndsEarly.Error())
	}
}

func TestOnlyAFinalBlockShowsThatNoOtherIsBeforeATime(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 4)
	w.Segment(1, 2)
	w.Segment(4, 4)
	r = r.with(Config{Before: Point{Time: c.Time(3)}})
	r.restore().fails("the blocks 3 to 3 are missing")

	_, otherCertificate := c.Blocks(2, 2)
	unproven := w.Segment(3, 3, func(blocks []archive.Block) { blocks[0].Certificate = otherCertificate })
	r.both().blame(unproven)
}
