package notary

import (
	"encoding/json"
	"errors"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

var document32 = chain.Sum([]byte(document))

// Whatever became of the validators and however much is removed: the proof holds, and has no block that it does not need.
func TestEveryHistoryGivesAProof(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		stakes := rapid.SliceOfN(rapid.Uint64Range(0, 5), 6, 6).Filter(func(s []uint64) bool { return len(members(0, s...)) > 0 })
		w := newWorld(t, "any", members(0, stakes.Draw(r, "stakes")...))
		changes := 0
		for range rapid.IntRange(0, 25).Draw(r, "blocks") {
			var next []stake.Validator
			if rapid.Bool().Draw(r, "change") {
				changes++
				next = members(0, stakes.Draw(r, "stakes")...)
			}
			w.block(next)
		}
		w.block(nil, w.memo(Memo(document32)))
		p, err := w.prove(rapid.Uint64Range(1, uint64(len(w.blocks))).Draw(r, "first"))
		if err != nil {
			r.Fatal(err)
		}
		if _, err := p.Check(w.hash, document32); err != nil {
			r.Fatal(err)
		}
		if len(p.Blocks) > changes+1 {
			r.Fatalf("%d blocks for %d changes", len(p.Blocks), changes)
		}
	})
}

// The size that docs/performance.md#the-size-of-a-proof gives.
func TestAProofStaysSmall(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name         string
		changes      int
		next         func(i int) []stake.Validator
		blocks, most int // most bytes of JSON
	}{
		{"no change", 0, nil, 1, 5 << 10},
		{"two changes of half of the validators", 2, func(i int) []stake.Validator { return members(2*i, 100, 100, 100, 100) }, 3, 9 << 10},
		{"1000 small stakes", 1000, func(i int) []stake.Validator { return members(0, 100+uint64(i), 100, 100, 100) }, 0, 20 << 10},
		{"100 times another half", 100, func(i int) []stake.Validator { return members(2*i, 100, 100, 100, 100) }, 101, 200 << 10},
	} {
		w := newWorld(t, "devnet", members(0, 100, 100, 100, 100))
		for i := range c.changes {
			w.block(c.next(i + 1))
		}
		w.block(nil, w.memo(Memo(document32)))
		p := w.mustProve(uint64(len(w.blocks)))
		text, err := json.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Check(w.hash, document32); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		t.Logf("%s: %d blocks, %d bytes", c.name, len(p.Blocks), len(text))
		if len(text) > c.most || c.blocks > 0 && len(p.Blocks) != c.blocks {
			t.Errorf("%s: the proof has %d blocks and %d bytes", c.name, len(p.Blocks), len(text))
		}
	}
}

// A node that removed blocks before it kept what proofs need, or took over a state, still proves what the validators it knows can show.
func TestAGapIsAnErrorUnlessTheValidatorsBridgeIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "gap", members(0, 10, 10, 10, 10))
	w.block(members(0, 10, 10, 10, 11))
	w.block(members(1, 10, 10, 11, 10))
	w.block(members(4, 10, 10, 10, 10))
	w.block(nil, w.memo(Memo(document32)))
	prove := func(height, first uint64) error {
		h := w.history(first)
		h.Kept = nil
		_, err := Prove(t.Context(), w.genesis, h, height, placed([][]byte{w.memo(Memo(document32))}, 0))
		return err
	}
	if err := prove(2, 2); err != nil {
		t.Errorf("the validators differ little from those of the genesis: %v", err)
	}
	if err := prove(4, 4); !errors.Is(err, ErrGap) {
		t.Errorf("no validator of the genesis is left: %v", err)
	}
}
