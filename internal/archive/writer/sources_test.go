package writer

import (
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
)

// changeLast falsifies the last block of an answer.
func changeLast(change func(*chain.Block)) func(*wire.Blocks) {
	return func(answer *wire.Blocks) {
		last := &answer.Blocks[len(answer.Blocks)-1]
		b, _ := chain.DecodeBlock(*last, chain.MaxBlockBytes) // the test's chain has made it
		change(b)
		*last = chain.Encode(b)
	}
}

func changeCertificate(change func(*chain.Certificate)) func(*wire.Blocks) {
	return func(answer *wire.Blocks) {
		var c chain.Certificate
		_ = chain.Decode(answer.Certificate, &c, wire.MaxBytes) // the test's chain has made it
		change(&c)
		answer.Certificate = chain.Encode(&c)
	}
}

func TestABlockThatIsNotFinalOrDoesNotFollowIsNeverStored(t *testing.T) {
	t.Parallel()
	h := grown(t, 9)
	for name, c := range map[string]struct {
		falsify func(*wire.Blocks)
		says    string
	}{
		"another parent": {changeLast(func(b *chain.Block) {
			b.Header.Parent[0]++
			b.Certificate.BlockHash = b.Header.Parent
			b.Header.Certificate = b.Certificate.Hash()
		}), "does not follow"},
		"another set":       {changeLast(func(b *chain.Block) { b.Header.Set[0]++ }), "other validators"},
		"another body":      {changeLast(func(b *chain.Block) { b.Txs = nil }), "transactions"},
		"a false signature": {changeLast(func(b *chain.Block) { b.Signature[0]++ }), "signature of its forger"},
		"a false vote":      {changeCertificate(func(c *chain.Certificate) { c.Signatures[0][0]++ }), "not proven final"},
		"no quorum":         {changeCertificate(func(c *chain.Certificate) { c.Signers, c.Signatures = []byte{0}, nil }), "not proven final"},
		"no sets":           {func(a *wire.Blocks) { a.Sets = nil }, "without its validators"},
		"no blocks":         {func(a *wire.Blocks) { a.Blocks = nil }, "no block"},
		"an earlier block":  {func(a *wire.Blocks) { a.Blocks, a.Certificate = h.Blocks(8, 8) }, "instead of 9"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			inWorld(t, h, 9, 2, func(w *world) {
				w.setAll(func(b *behaviour) { b.last = 8 })
				r := w.start()
				w.pass(10 * time.Second)
				w.nodes[1].set(func(b *behaviour) { b.down = true })
				w.nodes[0].set(func(b *behaviour) { b.last, b.falsify = 9, c.falsify })
				w.pass(time.Minute)
				w.failing(r, 8, c.says)

				w.nodes[1].set(func(b *behaviour) { b.last, b.down = 9, false })
				w.pass(10 * time.Second)
				w.healthy(r, 1, 9)
			})
		})
	}
}

func TestABadNodeAmongGoodOnesDelaysLittleAndMakesNoGap(t *testing.T) {
	t.Parallel()
	h, other := grown(t, 60), record(archivetest.New(t, "other").GrowTo(2))
	for name, change := range map[string]func(*behaviour){
		"dead":             func(b *behaviour) { b.down = true },
		"hanging":          func(b *behaviour) { b.hangs = true },
		"lagging":          func(b *behaviour) { b.last = 3 },
		"pruned":           func(b *behaviour) { b.first = 50 },
		"empty":            func(b *behaviour) { b.last = 0 },
		"lying":            func(b *behaviour) { b.falsify = func(a *wire.Blocks) { a.Certificate = nil } },
		"of another chain": func(b *behaviour) { b.history, b.last, b.private = other, 2, true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			inWorld(t, h, 0, 3, func(w *world) {
				r := w.start()
				w.pass(5 * time.Second)
				w.nodes[0].set(change)
				w.pass(requestTimeout + time.Second)

				for height := uint64(11); height <= 60; height++ {
					w.pass(time.Second)
					if s := r.Status(); s.Height < height || s.Failures > 0 {
						w.t.Fatalf("6 s after block %d: %+v", height, s)
					}
				}
				w.pass(time.Second)
				w.healthy(r, 1, 60)
			})
		})
	}
}

func TestNodesOfAnotherChainEndTheWriter(t *testing.T) {
	t.Parallel()
	other := record(archivetest.New(t, "other"))
	inWorld(t, grown(t, 0), 0, 2, func(w *world) {
		w.setAll(func(b *behaviour) { b.history = other })
		if err := w.start().wait(); !errors.Is(err, ErrOtherChain) || w.bucket.count("") > 0 {
			w.t.Errorf("got %v after %d writes", err, w.bucket.count(""))
		}
	})
}

func TestALateStartBeginsWithABaseAndHasNoGap(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 16), 8, 2, func(w *world) {
		w.setAll(func(b *behaviour) { b.first = 4 })
		r := w.start()
		w.pass(time.Minute)
		w.healthy(r, 8, 16)
		if s := r.Status(); s.Gap != nil || s.Failures > 0 {
			w.t.Errorf("got %+v", s)
		}
	}).verifies(8, 16)
}

func TestTwoWritersThatStartLateMakeNoGap(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 16), 8, 2, func(w *world) {
		w.setAll(func(b *behaviour) { b.first, b.stateDelay = 4, 2*time.Second })
		earlier := w.start()
		w.pass(3 * time.Second)
		later := w.start()
		w.pass(time.Minute)
		w.healthy(earlier, 8, 16)
		w.healthy(later, 8, 16)
	}).verifies(8, 16)
}

func TestAGapIsAcceptedOnlyWhenEveryNodeLacksTheBlock(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 16), 16, 2, func(w *world) {
		w.setAll(func(b *behaviour) { b.last = 6 })
		w.mustOnce()
		w.nodes[0].set(func(b *behaviour) { b.first, b.last = 12, 16 })
		w.nodes[1].set(func(b *behaviour) { b.down = true })

		chunks := w.bucket.count("/chunk-")
		r := w.start()
		w.pass(10 * time.Minute)
		w.failing(r, 6, "n1: connection refused; n0 has the blocks 12 to 16")

		for height := range uint64(5) { // it catches up from elsewhere, and then stands still
			w.nodes[1].set(func(b *behaviour) { b.down, b.last = false, height })
			w.pass(gapPatience - time.Second)
		}
		if n := w.bucket.count("/chunk-"); n > chunks {
			w.t.Errorf("%d chunks of a base exist while a node may get the block", n-chunks)
		}

		w.pass(gapPatience)
		w.healthy(r, 16, 16)
		if gap := r.Status().Gap; gap == nil || *gap != (progress.Gap{First: 7, Last: 11}) { // n0 has given the rest
			w.t.Errorf("the gap is %v", gap)
		}
	})
}

func TestAHaltedChainIsCompleteOnlyIfEveryNodeSaysSo(t *testing.T) {
	t.Parallel()
	h := grown(t, 6)
	for name, doubt := range map[string]func(*world){
		"a node is down":         func(w *world) { w.nodes[0].set(func(b *behaviour) { b.down = true }) },
		"all nodes are catching": func(w *world) { w.setAll(func(b *behaviour) { b.catchingUp = true }) },
	} {
		inWorld(t, h, 6, 2, func(w *world) {
			w.setAll(func(b *behaviour) { b.unsynced = true })
			r := w.start()
			w.pass(time.Minute)
			w.healthy(r, 1, 6)

			doubt(w)
			w.pass(6 * time.Minute)
			w.failing(r, 6, "blocks above 6 may exist")
			if s := r.Status(); s.Lag(time.Now()) < 6*time.Minute-time.Second {
				w.t.Errorf("%s: the lag is %s", name, s.Lag(time.Now()))
			}

			w.setAll(func(b *behaviour) { b.down, b.catchingUp = false, false })
			w.pass(10 * time.Second)
			w.healthy(r, 1, 6)
		})
	}
}

func TestBlocksThatOnlyADeadNodeHasAreAProblem(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 9), 9, 2, func(w *world) {
		answers := 0
		w.nodes[0].falsify = func(*wire.Blocks) {
			answers++
			w.nodes[0].set(func(b *behaviour) { b.down = answers >= 2 }) // after eight blocks
		}
		w.nodes[1].last = 8
		r := w.start()
		w.pass(time.Minute)
		w.failing(r, 8, "no node gives block 9")
	})
}

func TestAWriterOutlastsTheLossOfAllNodes(t *testing.T) {
	t.Parallel()
	inWorld(t, grown(t, 12), 12, 6, func(w *world) {
		w.setAll(func(b *behaviour) { b.last = 6 })
		r := w.start()
		w.pass(10 * time.Second)
		w.setAll(func(b *behaviour) { b.down = true })
		w.pass(sessionLife + time.Minute)
		w.failing(r, 6, "n3: connection refused; and 2 more")

		w.nodes[4].set(func(b *behaviour) { b.down, b.last = false, 12 })
		w.pass(probeCooldown + time.Second)
		w.healthy(r, 1, 12)
	})
}

func TestAnOldAnswerIsNoReasonForAGap(t *testing.T) {
	t.Parallel()
	nodes := newSources([]Node{&fakeNode{name: "idle"}, &fakeNode{name: "pruning"}}, nil)
	inWorld(t, grown(t, 0), 0, 0, func(w *world) {
		idle, pruning := nodes.all[0], nodes.all[1]
		idle.answered(1, 6)
		w.pass(time.Minute)
		idle.answered(1, 6)
		w.pass(time.Minute) // the writer waits for its bucket, and the chain grows
		pruning.answered(200, 300)
		if nodes.checkLost(7) {
			w.t.Error("block 7 is lost before the other node was asked again")
		}

		idle.answered(1, 6)
		if !nodes.checkLost(7) {
			w.t.Error("block 7 is not lost although both nodes lack it")
		}
	})
}
