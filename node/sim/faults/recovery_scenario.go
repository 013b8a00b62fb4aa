package faults

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
)

// besideRecovery are faults that need no share of the stake, and so can be added to the loss of a quorum.
var besideRecovery = []string{
	"message-loss", "message-delay", "message-duplication", "message-reordering", "partition", "burst-loss",
	"crash", "crash-mixed", "crash-in-write", "crash-at-start", "power-loss", "no-space", "fsync-error",
}

// recoveryScenario is a short run with any combination of complications.
func recoveryScenario(seed uint64) sim.Config {
	r := random{source(seed, "recovery")}
	params := chain.DefaultParams()
	params.Staking.MinStake = 1
	params.SetDelay = r.between(2, 4)
	params.BlockReward = r.between(0, 1) * 7
	params.MaxIdle = oneOf[uint64](r, 0, 1000, 1000, 1000)

	lasts := r.between(6000, 16_000)
	cfg := sim.Config{
		Seed: seed, Profile: recoveryGroup, Nodes: oneOf(r, 3, 4, 4, 4, 5, 5, 6, 7), Params: &params,
		Heights: 1, FaultLeast: lasts, FaultTime: lasts, CalmHeights: 2, TxEvery: r.between(300, 600), MaxEvents: 4_000_000,
	}
	if r.chance(0.15) {
		cfg.Version3 = r.between(1, 6)
	}
	planVersion4(&cfg)
	if r.chance(0.7) { // otherwise shares of exactly a third and two thirds occur
		for range cfg.Nodes {
			cfg.Weights = append(cfg.Weights, r.lasting(150_000, 1_500_000))
		}
	} else {
		cfg.Weights = slices.Repeat([]uint64{1_000_000}, cfg.Nodes)
	}

	twoBranches, witness := recoveries[len(recoveries)-2], recoveries[len(recoveries)-1]
	cfg.Faults = []sim.Fault{recoveries[0]}
	for _, f := range recoveries[1:] {
		odds := 0.4
		switch f.Name {
		case twoBranches.Name, witness.Name:
			continue
		case "recovery-all-lost":
			odds = 0.05
		case "recovery-pruned", "recovery-older-file", "recovery-stalled":
			odds = 0.15
		}
		if r.chance(odds) {
			cfg.Faults = append(cfg.Faults, f)
		}
	}
	if r.chance(0.25) {
		other, _ := Find(oneOf(r, besideRecovery...)) // a test checks the names
		cfg.Faults = append(cfg.Faults, other)
	}

	// The other complications would leave these two little chance.
	switch source(seed, "two branches").IntN(20) {
	case 0:
		cfg.Faults = []sim.Fault{recoveries[0], twoBranches}
		cfg.FaultLeast, cfg.FaultTime = 16_000, 16_000
	case 1:
		cfg.Faults = []sim.Fault{recoveries[0], witness}
		cfg.FaultLeast, cfg.FaultTime = 16_000, 16_000
		cfg.Nodes, cfg.Weights = 4, []uint64{120_000, 140_000, 140_000, 600_000}
	}
	return cfg
}
