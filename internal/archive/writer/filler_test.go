package writer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
)

// store writes segments, each given by its first and its last height.
func (w *world) store(heights ...uint64) {
	out := w.history.WriteTo(w.bucket.Bucket)
	for i := 0; i < len(heights); i += 2 {
		out.Segment(heights[i], heights[i+1])
	}
}

func segmentFrom(first uint64) string { return fmt.Sprintf("/0000000/%012d-", first) }

func TestWhatDisappearsIsStoredAgainWithAWarning(t *testing.T) {
	t.Parallel()
	h := grown(t, 16)
	for name, part := range map[string]string{
		"the oldest blocks": segmentFrom(1), "a hole": segmentFrom(3), "the newest blocks": segmentFrom(15), "all": "",
		"the genesis": h.Key("genesis.json"),
	} {
		inWorld(t, h, 16, 1, func(w *world) {
			w.store(1, 2, 3, 12, 13, 14, 15, 16)
			r := w.start()
			w.pass(time.Second)
			w.bucket.take(part)

			w.pass(idleInterval + 5*time.Second)
			w.healthy(r, 1, 16)
			w.letsPrune(r, 16)
			if s := r.Status(); s.Gap != nil || len(s.Warnings) == 0 {
				w.t.Errorf("%s: got %+v", name, s)
			}
		}).verifies(1, 16)
	}
}

func TestThePrivateMarkIsStoredAgain(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 2), 2, 1, func(w *world) {
		w.identity, w.nodes[0].private = newIdentity(t), true
		w.start()
		w.pass(10 * time.Second)
		w.bucket.take("/private")
		w.pass(idleInterval)
	}).verifies(1, 2)
}

func TestAnExchangedVolumeIsNoticedBeforeTheNextSegment(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 24), 4, 1, func(w *world) {
		r := w.start()
		w.pass(time.Second)
		volume := w.bucket.take("")
		w.pass(12 * time.Second)
		w.bucket.take("")
		w.bucket.give(volume)

		w.bucket.set(false, func(name string, store func() error) error {
			if s := r.Status(); strings.Contains(name, "/blocks/") && s.Height > 4 {
				w.t.Errorf("the writer continues after block %d, which the volume lacks", s.Height)
			}
			if strings.Contains(name, "/blocks/") {
				w.bucket.onPut = nil
			}
			return store()
		})
		w.pass(20 * time.Second)
		w.healthy(r, 1, 24)
	}).verifies(1, 24)
}

func TestOnceRepairsTheWholeArchiveAlsoAcrossARecovery(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "writer").GrowTo(8)
	c.Recover(archivetest.Recovery{Carry: true})
	inWorld(t, record(c.GrowTo(14)), 14, 1, func(w *world) {
		w.store(1, 2, 5, 5, 13, 14)
		w.bucket.take("genesis.json")
		if s := w.mustOnce(); s.Gap != nil || s.FirstHeight != 1 {
			w.t.Errorf("got %+v", s)
		}
	}).verifies(1, 14)
}

func TestNodesKeepMissingBlocksOnlyWhileOneMayHaveThem(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 16), 16, 2, func(w *world) {
		w.store(1, 3, 10, 16)
		w.nodes[0].first, w.nodes[1].first, w.nodes[1].down = 12, 7, true
		r := w.start()
		w.pass(time.Minute)
		w.healthy(r, 16, 16) // from a new base
		w.hasGap(r, 4, 9)
		w.letsPrune(r, 3)

		w.bucket.set(false, refuseAll)
		w.nodes[1].set(func(b *behaviour) { b.down = false })
		w.pass(time.Minute)
		w.letsPrune(r, 3)

		w.bucket.set(false, nil)
		w.pass(time.Minute)
		w.hasGap(r, 4, 6)
		w.letsPrune(r, 16)
	})
}

func TestAHoleThatCannotBeWrittenDelaysNoNewBlock(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 16), 10, 1, func(w *world) {
		w.store(1, 3, 6, 10)
		w.bucket.onPut = func(name string, store func() error) error {
			if strings.Contains(name, segmentFrom(4)) {
				return errRefused
			}
			return store()
		}
		r := w.start()
		w.pass(15 * time.Second)
		w.healthy(r, r.Status().SnapshotHeight, 16) // from a new base
		w.hasGap(r, 4, 5)
		w.letsPrune(r, 3)
		w.warns(r, "access denied")
	})
}

func TestAFailedBaseIsNoProblemOnceItsGapIsFilled(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 10), 10, 1, func(w *world) {
		w.store(1, 3, 6, 10)
		w.history.WriteTo(w.bucket.Bucket).Periodic(10)
		w.bucket.set(false, refuseAll)
		r := w.start()
		w.pass(fillRest - time.Second)
		if r.Status().SnapshotProblem == "" {
			w.t.Error("no base has failed")
		}

		w.bucket.set(false, nil)
		w.pass(5 * time.Second)
		w.healthy(r, 1, 10)
		if s := r.Status(); !s.SnapshotDueAt.IsZero() {
			w.t.Errorf("a snapshot is still due: %+v", s)
		}
	})
}

func TestANodeThatIsSilentForADayNoLongerDelaysPruning(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 0), 0, 0, func(w *world) {
		n, gap := newSources([]Node{&fakeNode{}}, nil).all[0], progress.Gap{First: 4, Last: 9}
		w.pass(silencePatience - time.Second)
		before := n.mayHaveAny(gap)
		w.pass(time.Second)
		if !before || n.mayHaveAny(gap) {
			w.t.Errorf("it may have the blocks before the day ends: %t, and then: %t", before, n.mayHaveAny(gap))
		}
	})
}

func TestAHoleIsFilledOnlyWithTheArchivesOwnBlocks(t *testing.T) {
	t.Parallel()
	h, c := grown(t, 12), archivetest.New(t, "writer").GrowTo(2)
	c.Pace = time.Second / 2
	fork := c.GrowTo(12)

	for name, falsify := range map[string]func(*wire.Blocks){
		"a fork":            func(a *wire.Blocks) { a.Blocks, a.Certificate = fork.Blocks(7, 10) },
		"a false signature": changeLast(func(b *chain.Block) { b.Signature[0]++ }),
	} {
		inWorld(t, h, 12, 2, func(w *world) {
			w.store(1, 6, 9, 10, 11, 12)
			w.nodes[1].down = true
			w.nodes[0].falsify = func(a *wire.Blocks) {
				if len(a.Blocks) == 4 {
					falsify(a)
				}
			}
			if _, err := w.once(); err == nil || w.bucket.count("/blocks/") > 0 {
				w.t.Errorf("%s: got %v and the segments %s", name, err, w.segments())
			}

			w.nodes[1].set(func(b *behaviour) { b.down = false })
			w.mustOnce()
		}).verifies(1, 12)
	}
}

func TestALateStartIsExtendedOnlyByANodeWithAllEarlierBlocks(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 12), 12, 1, func(w *world) {
		w.nodes[0].first = 2
		r := w.start()
		w.pass(time.Minute)
		w.healthy(r, 12, 12)
		w.letsPrune(r, 12)

		w.setAll(func(b *behaviour) { b.first = 1 })
		w.pass(time.Minute)
		w.healthy(r, 1, 12)
		if s := r.Status(); s.Gap != nil || len(s.Warnings) > 0 {
			w.t.Errorf("got %+v", s)
		}
	}).verifies(1, 12)
}

func TestAfterALateStartNodesKeepTheirEarlierBlocksUntilThoseAreStoredToo(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 12), 12, 1, func(w *world) {
		w.nodes[0].first = 4
		r := w.start()
		w.pass(time.Minute)
		w.healthy(r, 12, 12)
		w.letsPrune(r, 12)

		e, err := r.cfg.Archive.Extent(w.t.Context())
		if err != nil || e.Unstored == nil || e.Unstored.Last != 3 || e.Gap != nil || len(r.Status().Warnings) > 0 {
			w.t.Fatalf("got %+v, %v, and the status %+v; want all blocks from 4 on", e, err, r.Status())
		}
		if err := r.cfg.Archive.CheckEarlier(w.t.Context()); err != nil {
			w.t.Error(err)
		}

		// A node with a block that the archive lacks holds pruning back, even if the writer cannot store that block.
		lacking := &sources{all: []*source{{first: 3, tip: 12}}}
		if held := heldMark(e, lacking); held == nil || held.Height != 0 {
			w.t.Errorf("beside a node with block 3, nodes may prune up to %v", held)
		}
	}).verifies(12, 12)
}

func TestALostBaseIsReplacedAndLeavesAGap(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	for _, part := range []string{"/bases/", "/manifest", "/chunk-00000"} {
		inWorld(t, h, 8, 1, func(w *world) {
			w.nodes[0].first = 8
			r := w.start()
			w.pass(time.Minute)
			w.bucket.take(part)
			w.pass(snapshotsInterval)
			w.healthy(r, 12, 12)
			w.hasGap(r, 1, 7)
		})
	}
}

func TestTheProgressOfAnEarlierWriterRevealsAnEmptiedArchive(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	for _, first := range []uint64{1, 5} {
		inWorld(t, h, 12, 1, func(w *world) {
			w.nodes[0].first, w.cfg.Reported = first, progress.Mark{Height: 9, Hash: h.BlockHash(9)}
			r := w.start()
			w.pass(time.Minute)
			w.warns(r, "up to 9")
			if first == 1 {
				w.healthy(r, 1, 12)
			} else {
				w.hasGap(r, 1, 11)
			}
		})
	}
}

func TestTheGapOfAnEmptiedArchiveOutlastsRestartsUntilItIsFilled(t *testing.T) {
	t.Parallel()
	h := grown(t, 12)
	inWorld(t, h, 12, 1, func(w *world) {
		w.nodes[0].first, w.cfg.Reported = 5, progress.Mark{Height: 9, Hash: h.BlockHash(9)}
		for start := range 3 {
			s := w.mustOnce()
			if s.Gap == nil || *s.Gap != (progress.Gap{First: 1, Last: 11}) {
				w.t.Errorf("start %d: got the gap %v, want 1 to 11", start, s.Gap)
			}
			w.cfg.Reported, w.cfg.LowestFirstHeight = s.Mark(), s.LowestFirstHeight
		}

		w.setAll(func(b *behaviour) { b.first = 1 })
		if s := w.mustOnce(); s.Gap != nil {
			w.t.Errorf("a node has all blocks, and the gap is %v", s.Gap)
		}
	})
}

func TestBlocksThatARecoveryGaveUpAreNoLossOfObjects(t *testing.T) {
	t.Parallel()
	c := archivetest.New(t, "writer").GrowTo(8)
	c.Recover(archivetest.Recovery{})
	inWorld(t, record(c.GrowTo(10)), 10, 1, func(w *world) {
		w.store(1, 8)
		w.cfg.Reported = progress.Mark{Height: 12}
		if s := w.mustOnce(); len(s.Warnings) > 0 {
			w.t.Errorf("got %q", s.Warnings)
		}
	})
}
