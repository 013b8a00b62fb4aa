package catchup

import (
	"slices"
	"testing"
	"time"
)

func TestBlocksThatAreAppliedTogetherAreAllCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, map[string]*fake{"a": {claims: 300, answer: honest(300, BatchBlocks, time.Millisecond)}})
	w.sharing = 49
	w.play(w.reached(300))
	if w.e.applied != 300 || len(w.blamed) > 0 {
		t.Errorf("%d blocks are counted and %v blamed, want 300 and no peer", w.e.applied, w.blamed)
	}
}

func TestAWrongBlockWithinABatchIsBlamedOnItsPeer(t *testing.T) {
	t.Parallel()
	liar := &fake{claims: 100, answer: func(from uint64, count int) reply {
		out := blocks(from, from+uint64(count)-1)
		out[len(out)/2].Block = []byte("forged")
		return reply{blocks: out}
	}}
	w := newWorld(t, map[string]*fake{"liar": liar})
	w.sharing = BatchBlocks
	w.play(func() bool { return len(w.blamed) > 0 })
	if w.height != 50 || !slices.Equal(w.blamed, []string{"liar"}) {
		t.Errorf("height %d, blamed %v; want 50 and the liar", w.height, w.blamed)
	}
}
