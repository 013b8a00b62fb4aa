package faults

import (
	"slices"

	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// A validator with a slow disk holds its votes back for some milliseconds of each height. These faults strike in them.
var heldVotes = group(heldGroup,
	whileHolding("held-votes-crash", "a slow validator crashes while it holds votes back", func(f *injector) func(*sim.Node) {
		return func(n *sim.Node) { n.Crash(f.anyLoss(), f.between(1, 500)) }
	}),

	whileHolding("held-votes-no-space", "the disk of a slow validator becomes full while it holds votes back",
		func(f *injector) func(*sim.Node) {
			full := f.fullDisks(noSpace)
			return func(n *sim.Node) {
				full.fill(n, oneOf(f.random, 0.3, 1), f.lasting(20, 2000))
				if f.IntN(2) == 0 {
					f.crashAnother(n)
				}
			}
		}),

	whileHolding("held-votes-needed", "another validator crashes while a slow one holds votes back", func(f *injector) func(*sim.Node) {
		return f.crashAnother
	}),

	whileHolding("held-votes-release-crash", "a slow validator crashes while it writes the votes that it has held back",
		func(f *injector) func(*sim.Node) {
			left := map[*sim.Node]int{} // operations of its disk until the crash
			for _, n := range f.Validators() {
				n.WatchDisk(disk.Watcher{After: func(disk.Op) {
					left[n]--
					if left[n] == 0 {
						n.Crash(f.anyLoss(), f.between(1, 500))
					}
				}})
			}
			return func(n *sim.Node) {
				f.crashAnother(n)
				left[n] = 1 + f.IntN(8)
			}
		}),

	whileHolding("held-votes-power-loss", "all machines lose power while a slow validator holds votes back", func(f *injector) func(*sim.Node) {
		return func(*sim.Node) { f.crashAll(f.anyLoss(), 1, 1000) }
	}),
)

// whileHolding is a fault that gives the first validator a slow disk, and in a set of seven also the second. It calls the
// function that plan returns with one of them that holds votes back, about once a second.
func whileHolding(name, about string, plan func(*injector) func(*sim.Node)) sim.Fault {
	return define(name, about, func(f *injector) {
		slow := f.Validators()[:max(1, (len(f.Validators())-1)/3)]
		for _, n := range slow {
			slowDown(n, f.uniform(10, 30))
		}

		strike := plan(f)
		f.While(1, func() uint64 {
			n := f.pick(slow)
			if n == nil || !n.Replica.View().HoldsVotes {
				return f.between(1, 10)
			}
			strike(n)
			f.injected()
			return f.between(100, 2000)
		})
	})
}

// crashAnother crashes a running validator other than n, whose votes the chain may then need.
func (f *injector) crashAnother(n *sim.Node) {
	others := slices.DeleteFunc(slices.Clone(f.Validators()), func(other *sim.Node) bool { return other == n })
	if other := f.pick(others); other != nil {
		other.Crash(f.anyLoss(), f.between(100, 1500))
	}
}

// planHeldVotes makes a chain busy enough for votes to be late, and adds other faults to every second run.
func planHeldVotes(cfg *sim.Config) {
	r := source(cfg.Seed, "held votes")
	cfg.FaultLeast, cfg.TxEvery = 5000, sim.Between(r, 40, 120)
	if r.IntN(2) == 0 {
		others := Profile{Name: "chaos", most: 2}.draw(r)
		cfg.Faults = append(cfg.Faults, slices.DeleteFunc(others, ofAssets)...)
	}
}
