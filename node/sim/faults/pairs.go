package faults

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// Most failures are partial, and each condition here is harmless alone. The profile pairs draws two of them, for one
// validator or for two.

const (
	// pairTime is how many milliseconds the conditions of a pair last. Those that end earlier do so within half of it.
	pairTime = 24_000
	// lowAbsentLimit lets a validator leave the set within seconds, so that it has to enter again.
	lowAbsentLimit = 10
)

var conditions = group(pairsGroup,
	condition("dead-validator", "a validator is down", func(f *injector, n *sim.Node) {
		f.soon(func() { n.Crash(disk.All(), pairTime) })
	}),

	condition("frozen-validator", "the process of a validator is paused", func(f *injector, n *sim.Node) {
		f.soon(func() { n.Freeze(pairTime) })
	}),

	condition("slow-validator", "each sync of a validator's disk takes 30 milliseconds", func(f *injector, n *sim.Node) {
		slowDown(n, func() uint64 {
			f.injected()
			return 30
		})
	}),

	condition("distant-validator", "a validator is 100 or 300 milliseconds away from the others", func(f *injector, n *sim.Node) {
		f.moveAway(n, oneOf[uint64](f.random, 100, 300))
	}),

	condition("returning-validator", "a validator reboots, which takes some seconds", func(f *injector, n *sim.Node) {
		f.soon(func() { n.Stop(f.between(4000, 8000)) })
	}),

	condition("unoptimized", "a validator holds no votes back, and notices late that a peer is gone or ahead", func(f *injector, n *sim.Node) {
		n.Unoptimized = true
		f.injected()
	}),
)

// condition is a fault of one validator.
func condition(name, about string, plan func(*injector, *sim.Node)) sim.Fault {
	return define(name, about, func(f *injector) {
		victim := f.Validators()[0]
		if f.Shared == nil {
			f.Shared = pairsGroup // the next condition is the second
		} else if !isOfOneValidator(f.Stream(pairChoice)) {
			victim = f.Validators()[len(f.Validators())-1]
		}
		plan(f, victim)
	})
}

// pairChoice names the random source that decides whether one validator has both conditions.
const pairChoice = "one validator or two"

func isOfOneValidator(r *rand.Rand) bool { return r.IntN(3) == 0 }

// soon injects a fault once, when the chain runs.
func (f *injector) soon(inject func()) {
	f.Later(f.between(1000, 4000), func() {
		inject()
		f.injected()
	})
}

// slowDown makes each sync of a node take the milliseconds that delay returns.
func slowDown(n *sim.Node, delay func() uint64) {
	n.WatchDisk(disk.Watcher{After: func(op disk.Op) {
		if isSync(op) {
			n.Lag(delay())
		}
	}})
}

// moveAway delays all that a node sends and receives by some milliseconds.
func (f *injector) moveAway(n *sim.Node, oneWay uint64) {
	f.change(func(m *sim.Message) bool { return m.From == n || m.To == n }, func(m *sim.Message) { m.Delay += oneWay })
	f.OnGossip(func(g *sim.Gossip) {
		if g.From == n || g.To == n {
			g.Delay += oneWay
		}
	})
	f.OnFetch(func(x *sim.Fetch) {
		if f.Faulty && (x.By == n || x.To == n) {
			x.Delay += 2 * oneWay
		}
	})
}

// pairScenario is a chain with 20 payments a second, and the default settings. Every second one has a low absentLimit.
func pairScenario(seed uint64) sim.Config {
	r := random{source(seed, "pair")}
	params := chain.DefaultParams()
	params.Staking.MinStake = 1
	if r.IntN(2) == 0 {
		params.Staking.AbsentLimit = lowAbsentLimit
	}

	return sim.Config{
		Seed: seed, Profile: pairsGroup, Nodes: oneOf(r, 4, 4, 4, 7), Params: &params,
		Heights: 1, FaultLeast: pairTime, FaultTime: pairTime, CalmHeights: 5, TxEvery: 50,
		Faults: []sim.Fault{oneOf(r, conditions...), oneOf(r, conditions...)},
		Begin:  watchLiveness,
	}
}

// The longest times in milliseconds for which a chain may stall although it could continue, and for which a running
// validator may stay outside the set of a running chain.
const (
	longestStall   = 6000
	longestOutside = 8000
)

// watchLiveness checks the promises that hold while the conditions last.
func watchLiveness(s *sim.Simulation) {
	const every = 100
	var height, stalled uint64
	outside := map[*sim.Node]uint64{}

	s.While(every, func() uint64 {
		isMember := members(s)
		canContinue := hasRunningQuorum(s, isMember)

		stalled += every
		if s.Reference.Height > height || !canContinue {
			height, stalled = s.Reference.Height, 0
		}
		if stalled > longestStall {
			s.ReportViolation("liveness: the chain stays at height %d, although more than two thirds of the stake run", height)
		}

		for _, n := range s.Validators() {
			outside[n] += every
			if isMember(n) || !n.Runs() || !canContinue {
				outside[n] = 0
			}
			if outside[n] > longestOutside {
				s.ReportViolation("liveness: %s runs, and does not enter the set", n.Name)
			}
		}
		return every
	})
}

// members tells who is in the set on the node with the most blocks.
func members(s *sim.Simulation) func(*sim.Node) bool {
	up := slices.DeleteFunc(slices.Clone(s.Nodes), func(n *sim.Node) bool { return !n.Up() })
	if len(up) == 0 {
		return func(*sim.Node) bool { return false }
	}

	set := slices.MaxFunc(up, func(a, b *sim.Node) int { return cmp.Compare(a.Height, b.Height) }).Replica.View().Set
	return func(n *sim.Node) bool {
		_, isMember := set.Index(n.Address())
		return isMember
	}
}

// hasRunningQuorum reports whether running validators have more than two thirds of the stake. Only a chain with a low
// absentLimit may be halted by the members of its shrunken set.
func hasRunningQuorum(s *sim.Simulation, isMember func(*sim.Node) bool) bool {
	var running, total uint64
	for _, n := range s.Validators() {
		if s.Genesis.Params.Staking.AbsentLimit == lowAbsentLimit && !isMember(n) {
			continue
		}
		total += n.Stake
		if n.Runs() {
			running += n.Stake
		}
	}
	return 3*running > 2*total
}
