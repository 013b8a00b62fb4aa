package writer

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

func blockAt(at time.Time, empty bool) *archive.Block {
	return &archive.Block{Header: chain.Header{Time: uint64(at.UnixMilli())}, Empty: empty}
}

func TestWhenABatchIsDue(t *testing.T) {
	t.Parallel()
	type block struct {
		age   time.Duration
		empty bool
	}
	for name, c := range map[string]struct {
		blocks []block
		due    time.Duration
	}{
		"five minutes after its first empty block":   {[]block{{time.Minute, true}, {0, true}}, 4 * time.Minute},
		"five seconds after its first transaction":   {[]block{{time.Minute, true}, {time.Second, false}, {0, false}}, 4 * time.Second},
		"a transaction does not prolong the minutes": {[]block{{299 * time.Second, true}, {0, false}}, time.Second},
		"a forger's clock does not prolong the wait": {[]block{{-time.Hour, false}}, 5 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			var b batch
			for _, block := range c.blocks {
				b.add(blockAt(time.Now().Add(-block.age), block.empty))
			}

			time.Sleep(c.due - time.Millisecond)
			early := b.isDue(0)
			time.Sleep(time.Millisecond)
			if early || !b.isDue(0) {
				t.Errorf("%s: due just before %s: %t, and then: %t", name, c.due, early, b.isDue(0))
			}
		})
	}
}

func TestASegmentEndsAtItsSizeAndWithItsPrefix(t *testing.T) {
	t.Parallel()
	h := grown(t, 1)
	for name, c := range map[string]struct {
		first uint64
		sizes []int
		want  string
	}{
		"8 MiB":           {1, []int{4 << 20, 4 << 20, 1, 8 << 20}, "1-2 3-3 4-4"},
		"100,000 heights": {99_998, []int{1, 1, 1, 1}, "99998-99999 100000-100001"},
	} {
		inWorld(t, h, 1, 1, func(w *world) {
			o := newSession(New(Config{Archive: w.archive()})).output
			o.genesis = h.Genesis
			for i, size := range c.sizes {
				b := &archive.Block{Raw: make([]byte, size), Header: chain.Header{Height: c.first + uint64(i)}}
				if err := o.add(w.t.Context(), b); err != nil {
					w.t.Fatal(err)
				}
			}
			if err := o.flush(w.t.Context()); err != nil || w.segments() != c.want {
				w.t.Errorf("%s: got %s, %v, want %s", name, w.segments(), err, c.want)
			}
		})
	}
}
