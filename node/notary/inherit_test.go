package notary

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

// joined is the history of a node that began with the block of a height, and has since removed those below first.
func (w *world) joined(began, first uint64, inherited *Path) *History {
	h := w.history(first)
	h.Kept = slices.DeleteFunc(h.Kept, func(height uint64) bool { return height < began })
	h.Inherited = inherited
	return h
}

// replacedTwice is a chain of six blocks whose only validator is replaced after the second and after the fourth.
func replacedTwice(t testing.TB, chainID string) *world {
	w := newWorld(t, chainID, members(0, 1))
	for i := 1; i <= 2; i++ {
		w.block(nil)
		w.block(members(i, 1))
	}
	w.block(nil)
	w.block(nil)
	return w
}

// Each node joins from the one before, which then leaves. Validators change, blocks are pruned, and recoveries happen meanwhile.
func TestAProofSurvivesAnyNumberOfSuccessors(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		stakes := rapid.SliceOfN(rapid.Uint64Range(0, 3), 3, 3).Filter(func(s []uint64) bool { return len(members(0, s...)) > 0 })
		w := &recoveredWorld{world: newWorld(t, "any", members(0, stakes.Draw(r, "stakes")...))}
		w.block(nil)
		began, first := uint64(1), uint64(1)
		var inherited *Path
		node := func() *History {
			h := w.joined(began, first, inherited)
			h.Recoveries = w.list
			return h
		}

		for range rapid.IntRange(1, 12).Draw(r, "steps") {
			validators := members(rapid.IntRange(0, 4).Draw(r, "first validator"), stakes.Draw(r, "stakes")...)
			height := rapid.Uint64Range(first, uint64(len(w.blocks))).Draw(r, "height")
			switch rapid.SampledFrom([]string{"change", "change", "change", "join", "join", "prune", "recover"}).Draw(r, "step") {
			case "change":
				w.block(validators)
				w.block(nil)
			case "recover":
				w.adopt(w.draft(validators, false))
			case "prune":
				first = height
			case "join":
				offered, err := ProveBlock(t.Context(), w.genesis, node(), height)
				require.NoError(r, err)
				began, first, inherited = height, height, nil
				inherited, _, err = node().Inherit(t.Context(), w.genesis, offered)
				require.NoError(r, err)
			}
		}

		height := rapid.Uint64Range(first, uint64(len(w.blocks))).Draw(r, "proven height")
		path, err := ProveBlock(t.Context(), w.genesis, node(), height)
		require.NoError(r, err)
		if proven, err := path.Check(w.genesis, w.list); err != nil || proven != w.hashOf(height) {
			r.Fatalf("the proof of block %d shows %s: %v", height, proven, err)
		}
	})
}

func TestOnlyAValidPathToAnOwnBlockIsInherited(t *testing.T) {
	t.Parallel()
	w := replacedTwice(t, "heirs")
	fork := newWorld(t, "heirs", members(0, 1)) // as the first validator could sign it long after it has left
	for range 5 {
		fork.block(nil)
	}
	path := func(heights ...int) *Path {
		p := &Path{}
		for _, height := range heights {
			p.Blocks = append(p.Blocks, w.blocks[height-1])
		}
		return p
	}

	for says, p := range map[string]*Path{
		"no blocks":            path(),
		"nothing shows":        path(2, 5),
		"ends at block 4":      path(2, 4),
		"do not ascend":        path(1, 1, 2, 4, 5),
		"another block 5":      {Blocks: fork.blocks[4:]},
		"among those that you": {Recovery: chain.Hash{1}, Blocks: path(2, 4, 5).Blocks},
	} {
		if _, _, err := w.joined(5, 5, nil).Inherit(t.Context(), w.genesis, p); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}

	short, height, err := w.joined(5, 5, nil).Inherit(t.Context(), w.genesis, path(1, 2, 3, 4, 5, 6))
	require.NoError(t, err)
	if height != 6 || !bytes.Equal(short.Encode(), path(2, 4, 6).Encode()) {
		t.Errorf("a padded path became one of %d blocks to height %d, want the blocks 2, 4 and 6", len(short.Blocks), height)
	}
}

// Nodes store this encoding. Never change the file.
func TestAStoredPathClosesAGap(t *testing.T) {
	t.Parallel()
	w := replacedTwice(t, "stored")
	if _, err := ProveBlock(t.Context(), w.genesis, w.joined(5, 6, nil), 6); !errors.Is(err, ErrGap) {
		t.Fatalf("without the path: %v", err)
	}

	stored, err := os.ReadFile("testdata/inherited-path.cbor")
	require.NoError(t, err)
	inherited, err := DecodePath(stored)
	require.NoError(t, err)
	path, err := ProveBlock(t.Context(), w.genesis, w.joined(5, 6, inherited), 6)
	require.NoError(t, err)
	_, err = path.Check(w.genesis, nil)
	require.NoError(t, err)
}
