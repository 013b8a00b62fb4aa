package faults

import (
	"slices"

	"github.com/posnet/posnet/node/sim"
)

// relays is drawn in addition to the faults of a seed, not among them: see [Profile.Scenario].
var relays = group(networkGroup,
	define("relayed-links", "only one or two nodes can be dialled; the links of the others run through them, and fail with them", func(f *injector) {
		type circuit struct {
			relay *sim.Node // nil: none runs
			from  uint64    // the time at which it works
		}
		nodes := slices.Clone(f.Nodes())
		f.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		count := min(1+f.IntN(2), len(nodes))
		reachable, undialled, circuits := nodes[:count], nodes[count:], map[[2]int]circuit{}
		relayed := func(a, b *sim.Node) bool { return slices.Contains(undialled, a) && slices.Contains(undialled, b) }
		f.change(func(m *sim.Message) bool { return relayed(m.From, m.To) }, func(m *sim.Message) { m.Delay *= 2 })
		f.sever(func(a, b *sim.Node) bool {
			if !relayed(a, b) {
				return false
			}
			pair := [2]int{min(a.Index, b.Index), max(a.Index, b.Index)}
			c := circuits[pair]
			if c.relay == nil || !c.relay.Up() { // it takes longest to notice a relay that vanishes without closing its connections
				c = circuit{f.pick(reachable), f.Now() + f.lasting(250, 6000)}
				circuits[pair] = c
			}
			return c.relay == nil || f.Now() < c.from
		})
	}),
)
