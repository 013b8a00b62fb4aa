package faults

import (
	"slices"

	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

var network = group(networkGroup,
	define("message-loss", "messages are lost", func(f *injector) {
		p := 0.01 + 0.2*f.Float64()
		f.lose(func(*sim.Message) bool { return f.chance(p) })
	}),

	define("message-delay", "messages are late, and a few very late", func(f *injector) {
		usual, rare := f.lasting(10, 400), 0.01*f.Float64()
		f.change(func(*sim.Message) bool { return true }, func(m *sim.Message) {
			m.Delay += f.between(0, 2*usual)
			if f.chance(rare) {
				m.Delay += f.lasting(500, 5000)
			}
		})
	}),

	define("message-duplication", "messages arrive several times", func(f *injector) {
		p, most, spread := f.scale(0.02, 0.8), 1+f.IntN(4), f.lasting(1, 10_000)
		f.change(func(m *sim.Message) bool { return m.Copies > 0 && f.chance(p) }, func(m *sim.Message) {
			m.Copies += 1 + f.IntN(most)
			m.Spread = max(m.Spread, spread)
		})
	}),

	define("message-reordering", "messages overtake each other", func(f *injector) {
		p, window := f.scale(0.05, 1), f.lasting(20, 1500)
		f.change(func(*sim.Message) bool { return f.chance(p) }, func(m *sim.Message) { m.Delay += f.between(0, window) })
	}),

	// The real transport authenticates messages, and closes a connection with a damaged one. Decoding and verification must withstand
	// them nevertheless.
	define("message-corruption", "bits flip in messages, bytes are cut off and added", func(f *injector) {
		p := f.scale(0.002, 0.2)
		f.change(func(m *sim.Message) bool { return m.Copies > 0 && len(m.Payload) > 0 && f.chance(p) }, func(m *sim.Message) {
			b := slices.Clone(m.Payload)
			switch f.IntN(8) {
			case 0:
				b = b[:f.IntN(len(b))]
			case 1:
				b = append(b, byte(f.Uint32()))
			case 2:
				m.Kind = byte(f.IntN(int(replica.FrameTxAnswer) + 2))
			default:
				for range 1 + f.IntN(4) {
					b[f.IntN(len(b))] ^= 1 << f.IntN(8)
				}
			}
			m.Payload, m.Damaged = b, true
		})
	}),

	define("late-messages", "messages arrive half a minute to five minutes late, or a second time that late", func(f *injector) {
		p := f.scale(0.002, 0.1)
		f.change(func(m *sim.Message) bool { return m.Copies > 0 && f.chance(p) }, func(m *sim.Message) {
			if f.IntN(2) == 0 {
				m.Delay += f.lasting(30_000, 300_000)
			} else {
				m.Copies++
				m.Spread = max(m.Spread, f.lasting(30_000, 300_000))
			}
		})
	}),

	define("partition", "the network splits into two parts", func(f *injector) {
		f.partition(f.times(100, 10_000), f.times(500, 30_000))
	}),

	define("partition-one-way", "some nodes receive nothing from the others, which still receive from them", func(f *injector) {
		var deaf map[*sim.Node]bool // receive nothing from outside
		f.sever(func(from, to *sim.Node) bool { return deaf[to] && !deaf[from] })
		f.While(f.between(100, 5000), func() uint64 {
			if deaf != nil {
				deaf = nil
				return f.between(500, 10_000)
			}
			deaf = map[*sim.Node]bool{}
			for _, n := range f.Nodes {
				deaf[n] = f.IntN(2) == 0
			}
			return f.between(500, 15_000)
		})
	}),

	define("partition-flapping", "the network splits and reunites several times a second, each time differently", func(f *injector) {
		apart, together := f.lasting(30, 800), f.lasting(30, 800)
		f.partition(f.uniform(10, 2*together), f.uniform(10, 2*apart))
	}),

	define("isolated-node", "single nodes, in turn, are cut off from all others", func(f *injector) {
		var alone *sim.Node
		f.sever(func(from, to *sim.Node) bool { return alone != nil && (from == alone || to == alone) })
		f.alternate(f.times(100, 5000), f.times(500, 60_000),
			func() { alone = oneOf(f.random, f.Nodes...) }, func() { alone = nil })
	}),

	define("slow-link", "the links of one node, or between two nodes, are slow for a while", func(f *injector) {
		var one, other *sim.Node // other nil: one is slow to all
		delay := uint64(0)
		between := func(a, b *sim.Node) bool { return a == one && (other == nil || b == other) }
		slow := func(m *sim.Message) bool { return between(m.From, m.To) || between(m.To, m.From) }
		f.change(slow, func(m *sim.Message) { m.Delay += delay + f.between(0, delay/10) })
		f.alternate(f.times(50, 3000), f.times(1000, 60_000),
			func() {
				delay = f.lasting(200, 2000)
				one, other = f.pick(f.Nodes), nil
				if f.IntN(2) == 0 {
					other = f.pick(f.Nodes)
				}
			},
			func() { one = nil })
	}),

	define("bandwidth", "a node sends only so many bytes a second, and messages queue up", func(f *injector) {
		const backlog = 5000    // most milliseconds that a message waits: beyond, the queue is full and it is lost
		rate := f.scale(8, 400) // bytes a millisecond
		busy := map[*sim.Node]float64{}
		f.OnSend(func(m *sim.Message) {
			now := float64(f.Now)
			switch begins := max(now, busy[m.From]); {
			case m.Copies == 0:
			case begins-now > backlog:
				m.Copies = 0
				f.injected()
			default:
				busy[m.From] = begins + float64(len(m.Payload)*m.Copies)/rate
				if wait := uint64(busy[m.From] - now); wait > 0 {
					m.Delay += wait
					f.injected()
				}
			}
		})
	}),

	define("burst-loss", "all messages are lost for some hundred milliseconds", func(f *injector) {
		lost := false
		f.sever(func(_, _ *sim.Node) bool { return lost })
		f.alternate(f.times(100, 5000), f.times(50, 1500), func() { lost = true }, func() { lost = false })
	}),

	define("votes-only-loss", "votes are lost, and nothing else", func(f *injector) { f.loseKind(replica.FrameVote) }),

	define("proposals-only-loss", "proposals are lost, and nothing else", func(f *injector) {
		f.loseKind(replica.FrameProposal, replica.FrameDraft, replica.FrameSeal, replica.FrameShortDraft, replica.FrameTxAnswer)
	}),

	define("lost-broadcast-to-some", "proposals and votes reach only some of the nodes", func(f *injector) {
		type source struct {
			from *sim.Node
			kind byte
		}
		type broadcast struct {
			payload *byte // of the latest: all that are sent of it share it
			missed  map[*sim.Node]bool
		}
		partial, share := f.scale(0.1, 1), 0.2+0.6*f.Float64()
		latest := map[source]broadcast{}
		f.lose(func(m *sim.Message) bool {
			if m.Kind == replica.FrameState || m.Kind == replica.FrameEvidence || len(m.Payload) == 0 {
				return false
			}
			key := source{m.From, m.Kind}
			b := latest[key]
			if b.payload != &m.Payload[0] {
				b = broadcast{payload: &m.Payload[0]}
				if f.chance(partial) {
					b.missed = map[*sim.Node]bool{}
					for _, n := range f.Nodes {
						b.missed[n] = f.chance(share)
					}
				}
				latest[key] = b
			}
			return b.missed[m.To] && m.Copies > 0
		})
	}),
)

// relays is drawn in addition to the faults of a seed, not among them: see [Profile.Scenario].
var relays = group(networkGroup,
	define("relayed-links", "only one or two nodes can be dialled; the links of the others run through them, and fail with them", func(f *injector) {
		type circuit struct {
			relay *sim.Node // nil: none runs
			from  uint64    // the time at which it works
		}
		nodes := slices.Clone(f.Nodes)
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
				c = circuit{f.pick(reachable), f.Now + f.lasting(250, 6000)}
				circuits[pair] = c
			}
			return c.relay == nil || f.Now < c.from
		})
	}),
)

// change changes the messages that match while the faults last, and counts them.
func (f *injector) change(match func(*sim.Message) bool, change func(*sim.Message)) {
	f.OnSend(func(m *sim.Message) {
		if match(m) {
			change(m)
			f.injected()
		}
	})
}

func (f *injector) lose(match func(*sim.Message) bool) {
	f.change(match, func(m *sim.Message) { m.Copies = 0 })
}

func (f *injector) loseKind(kinds ...byte) {
	p := 0.1 + 0.7*f.Float64()
	f.lose(func(m *sim.Message) bool { return slices.Contains(kinds, m.Kind) && m.Copies > 0 && f.chance(p) })
}

// sever loses all messages between two nodes while cut reports true, also responses to a node that catches up.
func (f *injector) sever(cut func(from, to *sim.Node) bool) {
	f.lose(func(m *sim.Message) bool { return m.Copies > 0 && cut(m.From, m.To) })
	f.OnFetch(func(x *sim.Fetch) {
		if f.Faulty && (cut(x.To, x.By) || cut(x.By, x.To)) {
			x.Lost = true
			f.injected()
		}
	})
}

// partition splits the nodes in two repeatedly, each time differently.
func (f *injector) partition(whole, split func() uint64) {
	var half map[*sim.Node]bool
	f.sever(func(from, to *sim.Node) bool { return half != nil && half[from] != half[to] })
	f.alternate(whole, split, func() { half = f.some(f.Nodes) }, func() { half = nil })
}
