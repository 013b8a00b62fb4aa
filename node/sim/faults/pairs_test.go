//go:build !race || full

package faults

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// pair is what a seed of the profile draws.
type pair struct {
	names        [2]string // sorted
	oneValidator bool
	lowLimit     bool
}

func pairOf(seed uint64) pair {
	cfg := pairScenario(seed)
	return pair{
		names:        [2]string(slices.Sorted(slices.Values(Names(cfg.Faults)))),
		oneValidator: isOfOneValidator(sim.Stream(seed, pairChoice)),
		lowLimit:     cfg.Params.Staking.AbsentLimit == lowAbsentLimit,
	}
}

// firstSeeds returns the first seed that draws each pair.
func firstSeeds() map[pair]uint64 {
	count := len(conditions) * (len(conditions) + 1) / 2 * 4
	seeds := map[pair]uint64{}
	for seed := uint64(1); len(seeds) < count; seed++ {
		if p := pairOf(seed); seeds[p] == 0 {
			seeds[p] = seed
		}
	}
	return seeds
}

func runPair(t *testing.T, cfg sim.Config) sim.Result {
	t.Helper()
	res, err := sim.Run(cfg)
	if err != nil || len(res.Violations) > 0 {
		t.Fatalf("error: %v; violations: %v; see it again: %s", err, res.Violations, Again(cfg))
	}
	return res
}

// Each pair runs on one validator and on two, with the default absentLimit and with a low one.
func TestEveryPairOfConditionsLeavesTheChainRunning(t *testing.T) {
	t.Parallel()
	distantReturns := pair{names: [2]string{"distant-validator", "returning-validator"}, oneValidator: true, lowLimit: true}
	slowIsNeeded := pair{names: [2]string{"dead-validator", "slow-validator"}}

	for p, seed := range firstSeeds() {
		isRepeated := p.oneValidator && p.names[0] == p.names[1]
		if isRepeated || (testing.Short() && p != distantReturns && p != slowIsNeeded) {
			continue
		}
		t.Run(fmt.Sprintf("%+v", p), func(t *testing.T) {
			t.Parallel()
			res := runPair(t, pairScenario(seed))
			if p == distantReturns && res.Kinds["enter"] == 0 {
				t.Error("no validator has left the set and entered again: the run proves nothing")
			}
		})
	}
}

// Blocks that follow each other without a pause keep a distant node a round trip behind, and no validator waits for it.
func TestADistantValidatorEntersTheSetOfAChainThatNeverPauses(t *testing.T) {
	t.Parallel()
	cfg := pairScenario(1)
	cfg.Nodes, cfg.TxEvery, cfg.Link, cfg.FaultLeast = 4, 0, 10, 18_000
	cfg.Params.MaxIdle, cfg.Params.ProposeTimeout, cfg.Params.Staking.AbsentLimit = 1, 1500, lowAbsentLimit
	cfg.Faults = []sim.Fault{condition("distant reboot", "", func(f *injector, n *sim.Node) {
		// It misses about 120 blocks. With many more, it is late twice while it catches up, and then waits for 10 s: see package lag.
		f.Later(1000, func() { n.Stop(3300) })
		f.Later(2000, func() { f.moveAway(n, 300) })
	})}

	var left, returned bool
	cfg.Decided = func(n *sim.Node, b replica.FinalBlock) {
		_, isMember := b.Set.Index(n.Nodes[0].Address())
		if n.Index == 1 && n.Faulty {
			left, returned = left || !isMember, left && isMember
		}
	}
	runPair(t, cfg)
	if !returned {
		t.Errorf("the validator is not back in the set; it has left it: %t", left)
	}
}

// With an absentLimit of 1,000, the first validator would have left the set, and could not enter without a block.
func TestAFailureDuringALongRebootDoesNotHaltTheChain(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it needs 5,000 blocks")
	}
	cfg := pairScenario(1)
	cfg.Nodes, cfg.TxEvery, cfg.Link, cfg.FaultLeast, cfg.FaultTime = 4, 0, 5, 110_000, 110_000
	cfg.Params.MaxIdle, cfg.Params.Staking.AbsentLimit = 1, chain.DefaultParams().Staking.AbsentLimit

	var heightAtFailure uint64
	cfg.Faults = []sim.Fault{condition("long reboot", "", func(f *injector, n *sim.Node) {
		f.Later(1000, func() { n.Stop(95_000) })
		f.Later(95_000, func() {
			heightAtFailure = f.Reference.Height
			f.Nodes[1].Stop(20_000)
		})
	})}
	runPair(t, cfg)
	if heightAtFailure < 5000 {
		t.Errorf("the reboot took only %d blocks: the run proves nothing", heightAtFailure)
	}
}
