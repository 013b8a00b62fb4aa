package feed

import (
	"errors"
	"math"
	"runtime"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/peers"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/snapshot"
)

// newFeed serves a private chain whose tip can be pinned at once.
func newFeed(t *testing.T) (*Feed, *httpapitest.Solo) {
	t.Helper()
	solo := httpapitest.New(t)
	for range snapshot.Every {
		solo.Forge()
	}
	g, err := chain.ParseGenesis(solo.Genesis())
	if err != nil {
		t.Fatal(err)
	}
	states := peers.NewBlockServer(solo.Store(), g, nil, nil).Source
	t.Cleanup(states.Close)

	return &Feed{
		Genesis: g, GenesisHash: g.Hash(), Private: true, Store: solo.Store(), States: states,
		Synced: func() bool { return false }, SyncTarget: func() (uint64, bool) { return 100, true },
		Recoveries: func() *recovery.List { return nil },
	}, solo
}

func TestARangeHasTheBlocksThatTheNodeHasFromItsHeightOn(t *testing.T) {
	t.Parallel()
	f, solo := newFeed(t)
	solo.Prune(5)
	for from, want := range map[uint64]int{4: 0, 5: 12, 16: 1, 17: 0, math.MaxInt64: 0} {
		raw, err := f.Blocks(from)
		if err != nil {
			t.Fatal(err)
		}
		a, err := wire.DecodeBlocks(raw)
		if err != nil {
			t.Fatal(err)
		}

		if a.Genesis != f.GenesisHash || !a.Private || a.Synced || !a.CatchingUp || a.First != 5 || a.Tip != 16 {
			t.Errorf("from %d: the node is described as %+v", from, a)
		}
		if len(a.Blocks) != want || len(a.Sets) != min(want, 1) || (len(a.Certificate) > 0) != (want > 0) {
			t.Errorf("from %d: %d blocks and %d sets, want %d blocks", from, len(a.Blocks), len(a.Sets), want)
		}
	}
}

func TestANodeThatKeepsPaceConfirmsTheEndOfTheChainOnlyIfItHasEveryBlock(t *testing.T) {
	t.Parallel()
	f, _ := newFeed(t)
	f.Synced = func() bool { return true }
	for target, isEnd := range map[uint64]bool{16: true, 17: false} {
		f.SyncTarget = func() (uint64, bool) { return target, false }
		raw, err := f.Blocks(17)
		if err != nil {
			t.Fatal(err)
		}

		a, err := wire.DecodeBlocks(raw)
		if err != nil || a.Synced != isEnd || a.CatchingUp == isEnd {
			t.Errorf("with the target %d: got %+v and %v", target, a, err)
		}
	}
}

func TestAStateIsPinnedAndThenDescribedWithItsProof(t *testing.T) {
	t.Parallel()
	f, solo := newFeed(t)
	solo.Prune(5)
	if _, err := f.State(t.Context(), 16); !errors.Is(err, httpapi.ErrNotFound) {
		t.Errorf("before it is pinned: got %v", err)
	}

	state := &wire.State{}
	for len(state.Manifest) == 0 {
		runtime.Gosched() // another goroutine computes the manifest
		raw, err := f.State(t.Context(), state.Height)
		if err != nil {
			t.Fatal(err)
		}
		state, err = wire.DecodeState(raw)
		if err != nil {
			t.Fatal(err)
		}
	}
	manifest, err := snapshot.DecodeManifest(state.Manifest)
	if err != nil || state.Height != 16 || len(state.Proof) == 0 {
		t.Fatalf("got %v, the height %d and %d steps", err, state.Height, len(state.Proof))
	}

	if chunk, err := f.Chunk(16, 0); err != nil || chain.Sum(chunk) != manifest.Sum(0) {
		t.Errorf("the first chunk is not the one of the manifest: %v", err)
	}
	if _, err := f.Chunk(16, uint64(manifest.Chunks())); !errors.Is(err, httpapi.ErrNotFound) {
		t.Errorf("after the last chunk: got %v", err)
	}
	f.States.Release()
	if _, err := f.Chunk(16, 0); !errors.Is(err, httpapi.ErrNotFound) {
		t.Errorf("after its release: got %v", err)
	}
}
