package catchup

import (
	"errors"
	"testing"
	"time"
)

// behindOneLink returns a new node with three honest peers, whose answers queue on one link. A block takes so long there,
// also if its request is cancelled. sent counts the blocks.
func behindOneLink(t *testing.T, tip uint64, each time.Duration) (w *world, sent *int) {
	t.Helper()
	peers := map[string]*fake{}
	w, sent = newWorld(t, peers), new(int)
	w.e.pace.blocks = firstBlocks

	var freeAt time.Duration
	answer := func(from uint64, count int) reply {
		*sent += count
		freeAt = max(freeAt, w.now) + time.Duration(count)*each
		return reply{blocks: blocks(from, from+uint64(count)-1), after: freeAt - w.now + time.Millisecond}
	}
	for _, id := range []string{"a", "b", "c"} {
		peers[id] = &fake{claims: tip, answer: answer}
	}
	return w, sent
}

func TestBlocksCrossALinkOfAnySpeedAboutOnceAndWithoutPauses(t *testing.T) {
	t.Parallel()
	const tip = 3000 // the first answers may mislead, which costs a few batches
	for _, each := range []time.Duration{time.Millisecond, 30 * time.Millisecond, 200 * time.Millisecond, time.Second} {
		w, sent := behindOneLink(t, tip, each)
		if took := w.play(w.reached(tip)); *sent > tip*11/10 || took > tip*each*11/10 {
			t.Errorf("at %v a block, %d blocks were sent for %d, in %v", each, *sent, tip, took)
		}
	}
}

func TestBatchesShrinkWhenALinkBecomesTooThinForThem(t *testing.T) {
	t.Parallel()
	const tip, each = 2000, 200 * time.Millisecond // a full batch takes longer than the timeout
	w, _ := behindOneLink(t, tip, each)
	w.e.pace.blocks = BatchBlocks
	if took := w.play(w.reached(tip)); took > 2*tip*each {
		t.Errorf("it took %v", took)
	}
}

func TestBatchesGrowIfAnswersAreSlowWhateverTheirSize(t *testing.T) {
	t.Parallel()
	const tip = 50_000
	for _, delay := range []time.Duration{2300 * time.Millisecond, 3 * time.Second, 5500 * time.Millisecond} {
		for name, before := range map[string]pace{
			"a new node":           {blocks: firstBlocks},
			"a node that was near": {blocks: BatchBlocks, took: time.Millisecond, quickest: time.Millisecond},
		} {
			peers := map[string]*fake{}
			for _, id := range []string{"a", "b", "c"} {
				peers[id] = &fake{claims: tip, answer: honest(tip, BatchBlocks, delay)}
			}
			w := newWorld(t, peers)
			w.e.pace = before
			if took, least := w.play(w.reached(tip)), tip/(Window*BatchBlocks)*delay; took > least*3/2 {
				t.Errorf("%s, with answers after %v: it took %v, and full batches take %v", name, delay, took, least)
			}
		}
	}
}

func TestOneQuickAnswerRestoresFullBatches(t *testing.T) {
	t.Parallel()
	p := pace{blocks: firstBlocks}
	p.answered(firstBlocks, requestTimeout-time.Second)
	p.timedOut(1)
	if p.blocks != 1 || p.hedgeAfter() <= hedgeAfter {
		t.Fatalf("after slow answers, the pace is %+v", p)
	}
	p.answered(1, 0)
	if p.blocks != BatchBlocks || p.hedgeAfter() != hedgeAfter {
		t.Errorf("after a quick answer, the pace is %+v", p)
	}
}

func TestPeersThatHaveAllFailedForLongAreSoonAskedAgain(t *testing.T) {
	t.Parallel()
	peers := map[string]*fake{"behind too": {claims: 0}, "pruned": {claims: 100, base: 50}}
	w := newWorld(t, peers)
	worksAt := w.now + 10*time.Minute
	answer := func(from uint64, count int) reply {
		if w.now < worksAt {
			return reply{err: errors.New("the link is down")}
		}
		return reply{blocks: blocks(from, from+uint64(count)-1)}
	}
	peers["a"], peers["b"] = &fake{claims: 100, answer: answer}, &fake{claims: 100, answer: answer}

	w.play(w.reached(100))
	if late := w.now - worksAt; late > firstCoolDown+checkInterval {
		t.Errorf("the blocks came %v after the link", late)
	}
}
