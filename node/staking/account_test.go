package staking_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// What people are told of their stake's return is held against the chain, block by block.
func TestStakeComesBackNotBeforeItsBlocksAndNotLongAfterItsTime(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		pace := rapid.Uint64Range(1, 10_000).Draw(r, "pace")
		unbonding := rapid.Uint64Range(1, 30*pace).Draw(r, "unbonding time")
		solo := httpapitest.New(t, func(g *chain.Genesis) {
			g.Params.SetDelay, g.Params.EvidenceMaxAge = rapid.Uint64Range(2, 12).Draw(r, "set delay"), rapid.Uint64Range(1, 40).Draw(r, "blocks for evidence")
			g.Params.Staking.Unbonding = unbonding
		})
		solo.Pace = pace
		for range rapid.IntRange(2, 30).Draw(r, "blocks before") {
			solo.Forge()
		}
		self := solo.Validator.Public()
		if _, err := solo.Submit(t.Context(), solo.Sign(solo.Validator, chain.Tx{
			Kind: chain.TxAdjust, Nonce: 1, To: self, Fee: 1000, ValidUntil: 1000, Payload: chain.TargetPayload(20 * chain.UnitsPerPOS),
		})); err != nil {
			r.Fatal(err)
		}
		type told struct{ height, blocks, until uint64 }
		var all []told
		for solo.Forge(); ; solo.Forge() {
			a, err := solo.Stake(t.Context(), self)
			if err != nil {
				r.Fatal(err)
			}
			if a.Total.Bonded != 20*chain.UnitsPerPOS {
				r.Fatalf("%d are bonded", a.Total.Bonded)
			}
			if len(a.Leaving) == 0 {
				break
			}
			if a.Total.Leaving != 5*chain.UnitsPerPOS || a.Leaving[0].Amount != a.Total.Leaving || a.Validators[0].Leaving != a.Total.Leaving {
				r.Fatalf("%+v leave", a)
			}
			all = append(all, told{a.Height, a.Leaving[0].Blocks, uint64(a.Leaving[0].Until.UnixMilli())})
		}
		height, now := solo.Tip(), solo.Status().BlockTime.UnixMilli()
		for _, x := range all {
			if x.height+x.blocks > height {
				r.Errorf("at height %d it should take %d blocks at least, and it came back at %d", x.height, x.blocks, height)
			}
			if late := int64(x.until) - now; late < 0 || late > int64(unbonding+4*pace) {
				r.Errorf("at height %d it should be back %d ms later than it was", x.height, late)
			}
		}
	})
}
