package faults_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

func TestRivalsPayEachBillOnceAmongCrashesAndThieves(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name               string
		version3, version4 uint64
		first              uint64 // the version of block 1
	}{
		{"a new chain", 1, 1, chain.Version4},
		{"a chain that switches", 2, 10, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			first := uint64(0)
			res := must(t, sim.Config{
				Seed: 1, Nodes: 4, Heights: 30, FaultLeast: 20_000, CalmHeights: 5, TxEvery: 150,
				Version3: c.version3, Version4: c.version4, UpgradeWithin: 2000,
				Faults: []sim.Fault{find(t, "crash"), find(t, "thieves"), find(t, "invalid-block-theft")},
				Decided: func(_ *sim.Node, d replica.FinalBlock) {
					if d.Block.Header.Height == 1 {
						first = d.Block.Header.Version
					}
				},
			})

			if first != c.first || res.Version != chain.Version4 {
				t.Errorf("the chain goes from version %d to %d, want from %d to 4", first, res.Version, c.first)
			}
			if n := res.Names; min(n.Singles, n.Deals, n.Cancellations, n.Again, res.Crashes) == 0 {
				t.Errorf("the run proves too little: %+v, and %d crashes", n, res.Crashes)
			}
		})
	}
}

// Few seeds of the profile have version 4, so these are given it.
func TestNoBillIsPaidTwiceAcrossARecovery(t *testing.T) {
	t.Parallel()
	profile, err := faults.FindProfile("recovery")
	if err != nil {
		t.Fatal(err)
	}
	seeds := number(t, "POSNET_SIM_SEEDS", 10)
	if testing.Short() {
		seeds = min(seeds, 2)
	}

	for seed := range seeds {
		t.Run(fmt.Sprint(seed+1), func(t *testing.T) {
			t.Parallel()
			cfg := profile.Scenario(seed + 1)
			cfg.Profile += " with version 4" // posnet sim does not repeat it
			cfg.Version3, cfg.Version4 = 1, 1+seed%2*4
			must(t, cfg)
		})
	}
}
