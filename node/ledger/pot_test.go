package ledger

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func rewardOf(amount uint64) func(*chain.Genesis) {
	return func(g *chain.Genesis) {
		g.Params.BlockReward = amount
		g.Params.Authority = bank.address()
	}
}

// mintedBy commits an empty block so many milliseconds after the last, and returns what it adds to the supply.
func (w *world) mintedBy(t *testing.T, after uint64) uint64 {
	t.Helper()
	before := w.system.Supply
	w.reach(t, w.system.Height+1, after)
	return w.system.Supply - before
}

func TestMoreBlocksMintNoMore(t *testing.T) {
	t.Parallel()
	for _, blocks := range []uint64{1, 6, 60} {
		w := assetWorld(t, rewardOf(pos))
		before := w.system.Supply
		w.reach(t, w.system.Height+blocks, 60_000/blocks)
		if minted := w.system.Supply - before; minted != 6*pos {
			t.Errorf("%d blocks in a minute mint %d, want 6 POS", blocks, minted)
		}
	}
}

func TestAClockThatIsAheadGainsAThousandthOfAReward(t *testing.T) {
	t.Parallel()
	w := assetWorld(t, rewardOf(pos))
	if minted := w.mintedBy(t, 10_000); minted != pos || w.last.Income != 1000 || w.system.Protocol.Pot != pos-1000 {
		t.Errorf("the block mints %d, earns %d and leaves %d in the pot", minted, w.last.Income, w.system.Protocol.Pot)
	}
}

func TestAfterAPauseABlockEarnsAtMostOneReward(t *testing.T) {
	t.Parallel()
	w := assetWorld(t, rewardOf(pos))
	for _, want := range []uint64{1000 * pos, pos} {
		if minted := w.mintedBy(t, day); minted != want || w.last.Income != pos {
			t.Errorf("after a day a block mints %d and earns %d, want %d and 1 POS", minted, w.last.Income, want)
		}
	}

	lower := w.last.Params
	lower.BlockReward = 1
	w.block(t, w.decideParams(bank, lower))
	if minted := w.mintedBy(t, day); minted != 0 {
		t.Errorf("%d are minted into a pot that is above its limit", minted)
	}
}

func TestHugeRewardsStopAtTheLargestSupply(t *testing.T) {
	t.Parallel()
	w := assetWorld(t, rewardOf(1<<60))
	w.mintedBy(t, 16*10_000) // the product is 2^64
	if w.system.Supply != chain.MaxSupply {
		t.Errorf("the supply is %d, want the largest", w.system.Supply)
	}
}

func TestTheFirstBlockOfVersion3MintsNothing(t *testing.T) {
	t.Parallel()
	for _, earlier := range []uint64{0, 2} {
		w := stakingWorld(t, rewardOf(pos))
		w.reach(t, earlier, 1000)

		in := w.input()
		in.Version = 3
		in.Time += day
		out, err := w.apply(in)
		if err != nil {
			t.Fatal(err)
		}
		if out.System.Supply != w.system.Supply || out.Income != 0 {
			t.Errorf("block %d mints %d and earns %d", in.Height, out.System.Supply-w.system.Supply, out.Income)
		}
	}
}
