//go:build !race || full

package sim_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"

	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// The times between which a scene is measured, unless it has its own. The first waits are over by then.
const (
	settled  = 15 * second
	sceneEnd = settled + 30*second
)

// scenesLast shows what builds up only slowly. The table then differs, and the failure of its test has the figures.
var scenesLast = flag.Duration("scenes-last", 0, "measure every scene for so long, such as 10m")

// The one-way delays between the validators of a scene.
const (
	near  = 2
	apart = 40
)

// scene is a row of the table in testdata/scenes.txt. Its chain has the default settings, equal stakes, 20 payments a
// second, and disks that take a millisecond for a sync.
type scene struct {
	name string
	outage

	needsSeven bool // four validators would halt
	inShort    bool // this form runs with -short: it is near, and has no more validators than it needs

	worksOff     bool // the backlog of a halt, so that most payments are quick again
	keepsPace    bool // all validators do, so every node must call them online
	hasSpare     bool // a validator has returned before another dies, so payments hardly pause
	isNotAwaited bool // its troubled validators cannot forge, and no first or periodic wait is measured
}

var scenes = []scene{
	{name: "healthy", keepsPace: true},
	{name: "one dies", plan: die(0), from: failsAt},
	{name: "one is dead", plan: die(0), isNotAwaited: true},
	{name: "one is frozen", plan: freeze(forever), isNotAwaited: true},
	{name: "one has syncs of 30 ms", plan: slowDisk, keepsPace: true},
	{name: "one has syncs of 150 ms", plan: slowDisks(150, 0)}, // too slow to keep pace
	{name: "one has a round trip of 600 ms", plan: farAway(300), keepsPace: true},
	{name: "one trails", plan: trail(0), isNotAwaited: true},
	{name: "one catches up slowly", plan: catchUpSlowly},
	{name: "one shuts down", plan: shutDown(0), from: failsAt, isNotAwaited: true},
	{name: "all restart in turn", plan: restartInTurn(0), from: failsAt},
	{name: "one is heard late by two", plan: heardLate(2), keepsPace: true},
	{name: "one restarts on a thin link", outage: onThinLink(thinLink, 1*minute), keepsPace: true},
	{name: "one is on a hopeless link", outage: onThinLink(hopelessLink, 2*minute), isNotAwaited: true},
	{name: "backlog of a halt, 192 kbit/s", outage: haltWithBacklog(kbit192, 50, 0), worksOff: true},
	{name: "backlog of a halt, 512 kbit/s", outage: haltWithBacklog(kbit512, 50, 0), worksOff: true},
	{name: "backlog at 100 a second, 1 Mbit/s", outage: haltWithBacklog(kbit1000, 10, 0), worksOff: true},
	{name: "full blocks, 512 kbit/s, no spare", outage: missFullBlocks(kbit512, 90*second), hasSpare: true},
	{name: "full blocks, 1 Mbit/s, no spare", outage: missFullBlocks(kbit1000, 60*second), hasSpare: true},

	{name: "one is dead, one is slow", plan: together(slowDisk, die(1))},
	{name: "one catches up slowly, one dies", plan: together(catchUpSlowly, later(settled, die(1)))},
	{name: "one on a thin link, one dies later", outage: withSecondDeath(onThinLink(thinLink, 2*minute)), hasSpare: true},
	{name: "two are dead", plan: die(0, 1), needsSeven: true, isNotAwaited: true},
	{name: "two shut down", plan: shutDown(0, 1), from: failsAt, needsSeven: true, isNotAwaited: true},
	{name: "two trail", plan: trail(0, 1), needsSeven: true, isNotAwaited: true},
	{name: "two are slow", plan: slowDisks(30, 0, 1), keepsPace: true},
	{name: "one is dead, one trails", plan: together(die(0), trail(1)), needsSeven: true, isNotAwaited: true},
	{name: "one is dead, the others restart", plan: together(die(0), restartInTurn(1)), from: failsAt, needsSeven: true},

	{name: "one is dead for 15 min", outage: longAfter(15*minute, die(0)), isNotAwaited: true},
	{name: "one trails for 15 min", outage: longAfter(15*minute, trail(0)), isNotAwaited: true},
	{name: "two are dead for 15 min", outage: longAfter(15*minute, die(0, 1)), needsSeven: true, isNotAwaited: true},
	{name: "one is dead at the periodic wait", outage: longAfter(10*minute-5*second, die(0))},
}

// allScenes returns each scene for each number of validators and each distance.
func allScenes() (all []scene) {
	for _, validators := range []int{4, 7} {
		for _, link := range []uint64{near, apart} {
			for _, s := range scenes {
				if validators == 7 || !s.needsSeven {
					all = append(all, s.with(validators, link))
				}
			}
		}
	}
	return all
}

func (s scene) with(validators int, link uint64) scene {
	s.validators, s.link = validators, link
	s.name = fmt.Sprintf("%d at %d ms: %s", validators, link, s.name)
	s.inShort = link == near && (validators == 4 || s.needsSeven)
	s.from, s.to = cmp.Or(s.from, settled), cmp.Or(s.to, sceneEnd)
	if *scenesLast > 0 {
		s.to = s.from + uint64(scenesLast.Milliseconds())
	}

	if s.plan == nil {
		s.plan = together()
	}
	s.plan = together(allDisksTake(1), s.plan)
	return s
}

// longAfter measures a plan from some time on. Until shortly before, the chain is idle, which is quick to simulate.
func longAfter(from uint64, plan func(*sim.Simulation)) outage {
	return outage{plan: plan, idleUntil: from - settled, from: from, to: from + sceneEnd - settled}
}

// later delays a plan, whose failure then happens at that time.
func later(at uint64, plan func(*sim.Simulation)) func(*sim.Simulation) {
	return func(s *sim.Simulation) { s.After(at-failsAt, func() { plan(s) }) }
}

// strike is a plan that does something to some validators at failsAt.
func strike(validators []int, hit func(*sim.Node)) func(*sim.Simulation) {
	return func(s *sim.Simulation) {
		for _, i := range validators {
			s.After(failsAt, func() { hit(s.Nodes[i]) })
		}
	}
}

// die makes machines vanish, so that their connections stay open.
func die(validators ...int) func(*sim.Simulation) {
	return strike(validators, func(n *sim.Node) { n.Crash(disk.All(), forever) })
}

func shutDown(validators ...int) func(*sim.Simulation) {
	return strike(validators, func(n *sim.Node) { n.Stop(forever) })
}

// restartInTurn stops each validator from the first on for two seconds, as a rollout does.
func restartInTurn(first int) func(*sim.Simulation) {
	return func(s *sim.Simulation) {
		for i, n := range s.Nodes[first:] {
			s.After(failsAt+uint64(i)*4*second, func() { n.Stop(2 * second) })
		}
	}
}

// trail reboots validators, which then cannot get the blocks that they have missed.
func trail(validators ...int) func(*sim.Simulation) {
	return strike(validators, func(n *sim.Node) {
		n.Crash(disk.All(), 8*second)
		n.OnFetch(func(f *sim.Fetch) {
			if f.To == n {
				f.Blocks, f.Err = nil, errors.New("the blocks are pruned")
			}
		})
	})
}

// catchUpSlowly reboots the first validator, which then gets two blocks in a tenth of a second.
var catchUpSlowly = strike([]int{0}, func(n *sim.Node) {
	n.Crash(disk.All(), 8*second)
	n.OnFetch(func(f *sim.Fetch) {
		if f.To == n {
			f.Blocks, f.Delay = f.Blocks[:min(len(f.Blocks), 2)], 100
		}
	})
})

// heardLate makes what the first validator sends take six seconds to so many of its peers.
func heardLate(peers int) func(*sim.Simulation) {
	return strike([]int{0}, func(n *sim.Node) {
		n.OnSend(func(m *sim.Message) {
			if m.From == n && m.To.Index >= len(n.Nodes)-peers {
				m.Delay = 6 * second
			}
		})
	})
}

func slowDisks(ms uint64, validators ...int) func(*sim.Simulation) {
	return func(s *sim.Simulation) {
		for _, i := range validators {
			delaySyncs(s.Nodes[i], ms)
		}
	}
}

// farAway makes all that the first validator sends and receives take so long.
func farAway(oneWay uint64) func(*sim.Simulation) {
	return func(s *sim.Simulation) {
		isFar := func(a, b *sim.Node) bool { return a.Index == 0 || b.Index == 0 }
		s.OnSend(func(m *sim.Message) {
			if isFar(m.From, m.To) {
				m.Delay = oneWay
			}
		})
		s.OnGossip(func(g *sim.Gossip) {
			if isFar(g.From, g.To) {
				g.Delay = oneWay
			}
		})
		s.OnFetch(func(f *sim.Fetch) {
			if isFar(f.By, f.To) {
				f.Delay = 2 * oneWay
			}
		})
	}
}
