// Package faults is what goes wrong in a simulated network, one file for each subject. A fault makes its own random choices, and counts its
// injections, which shows whether a run has tested it.
//
// No fault exceeds what the promises allow: whatever happens to messages, disks, clocks and processes, honest nodes must stay safe, and all
// Byzantine nodes together have less than a third of the stake ([sim.Node.Corrupt]). Only the group recovery loses a
// quorum permanently, and then also plays the owners who recover the chain.
//
// To add one, append it to the table of its subject, never in the middle: seeds draw faults by their position.
package faults

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/sim"
)

// The groups of faults.
const (
	networkGroup   = "network"
	clocksGroup    = "clocks"
	disksGroup     = "disks"
	podsGroup      = "pods"
	stakeGroup     = "stake"
	assetsGroup    = "assets"
	byzantineGroup = "byzantine"
	recoveryGroup  = "recovery"
	peersGroup     = "peers" // of a node that catches up
	pairsGroup     = "pairs"
	heldGroup      = "held-votes"
	sparesGroup    = "spares"
)

// define makes a fault. It holds no state: a run's is made by plan.
func define(name, about string, plan func(*injector)) sim.Fault {
	f := sim.Fault{Name: name, About: about}
	f.Plan = func(s *sim.Simulation, r *rand.Rand) { plan(&injector{s, random{r}, f}) }
	return f
}

// recurring is a fault that calls inject after some milliseconds from a to b, and again after each pause that it returns, while the faults last.
func recurring(name, about string, a, b uint64, inject func(f *injector) uint64) sim.Fault {
	return define(name, about, func(f *injector) {
		f.While(f.lasting(a, b), func() uint64 { return inject(f) })
	})
}

func group(name string, all ...sim.Fault) []sim.Fault {
	for i := range all {
		all[i].Group = name
	}
	return all
}

// All lists every fault, by group.
func All() []sim.Fault {
	return slices.Concat(
		network, clocks, pods, stakes, crashes, disks, peers, byzantineVotes, byzantineBlocks, byzantineLoad, staking, relays, assets,
		recoveries, gossip, conditions, heldVotes, spares,
	)
}

// Find returns the fault of a name.
func Find(name string) (sim.Fault, error) {
	var near []string
	for _, f := range All() {
		if f.Name == name {
			return f, nil
		}
		if strings.Contains(f.Name, name) || strings.Contains(name, f.Name) {
			near = append(near, f.Name)
		}
	}
	if len(near) > 0 {
		return sim.Fault{}, fmt.Errorf("there is no fault %q; do you mean %s?", name, strings.Join(near, " or "))
	}
	return sim.Fault{}, fmt.Errorf("there is no fault %q; posnet sim --list names them", name)
}

// injector is a fault at work in one run.
type injector struct {
	*sim.Simulation
	random
	fault sim.Fault
}

func (f *injector) injected() { f.Injected(f.fault) }

// repeat calls inject with a random running node, repeatedly while the faults last, and counts it.
func (f *injector) repeat(first uint64, pause func() uint64, inject func(*sim.Node)) {
	f.While(first, func() uint64 {
		if n := f.pick(f.Nodes); n != nil {
			inject(n)
			f.injected()
		}
		return pause()
	})
}

// alternate calls begin and end in turn while the faults last, after the times that off and on return.
func (f *injector) alternate(off, on func() uint64, begin, end func()) {
	active := false
	f.While(off(), func() uint64 {
		active = !active
		if active {
			begin()
			return on()
		}
		end()
		return off()
	})
}

type random struct{ *rand.Rand }

// between is uniform from a to b.
func (r random) between(a, b uint64) uint64 { return sim.Between(r.Rand, a, b) }

// uniform draws with [random.between] each time.
func (r random) uniform(a, b uint64) func() uint64 { return func() uint64 { return r.between(a, b) } }

// scale is from a to b, every order of magnitude equally likely: faults are mild and severe.
func (r random) scale(a, b float64) float64 { return a * math.Pow(b/a, r.Float64()) }

// lasting is a time from a to b milliseconds, drawn by [random.scale].
func (r random) lasting(a, b uint64) uint64 { return uint64(r.scale(float64(a), float64(b))) }

// times draws with [random.lasting] each time.
func (r random) times(a, b uint64) func() uint64 { return func() uint64 { return r.lasting(a, b) } }

func (r random) chance(p float64) bool { return r.Float64() < p }

// oneOf is one of some choices, each equally likely.
func oneOf[T any](r random, choices ...T) T { return choices[r.IntN(len(choices))] }

func (r random) sign(n int64) int64 { return oneOf(r, -n, n) }

// pick is one of the running nodes; nil: there is none.
func (r random) pick(nodes []*sim.Node) *sim.Node {
	up := slices.DeleteFunc(slices.Clone(nodes), func(n *sim.Node) bool { return !n.Up() })
	if len(up) == 0 {
		return nil
	}
	return up[r.IntN(len(up))]
}

// some is a random subset of nodes: never empty, and of several never all.
func (r random) some(nodes []*sim.Node) map[*sim.Node]bool {
	out := map[*sim.Node]bool{}
	for _, i := range r.Perm(len(nodes))[:1+r.IntN(max(1, len(nodes)-1))] {
		out[nodes[i]] = true
	}
	return out
}

func (r random) bytes(n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(r.IntN(256))
	}
	return b
}
