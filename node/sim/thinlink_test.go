//go:build !race || full

package sim_test

import (
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// The rates of links, in bytes a millisecond for each peer. On the first, a validator keeps pace with 20 payments a second, because the
// chain waits for it. The second is too thin for their blocks alone.
const (
	thinLink     = 11
	hopelessLink = 1
)

// onThinLink restarts a validator with a link of some rate, and measures from some time after that.
func onThinLink(rate, after uint64) outage {
	restart := strike([]int{0}, func(n *sim.Node) { n.Stop(8 * second) })
	from := failsAt + after
	return outage{plan: together(limitLink(rate), restart), from: from, to: from + sceneEnd - settled}
}

// withSecondDeath lets another validator die when the measured time begins.
func withSecondDeath(o outage) outage {
	o.plan = together(o.plan, later(o.from, die(1)))
	return o
}

// limitLink makes all that the first validator receives share one queue. When that is long, senders drop frames and
// transactions, but not their newest vote state, nor an answer with blocks.
func limitLink(ratePerPeer uint64) func(*sim.Simulation) {
	const headers, longQueue = 40, 1500 // bytes of each message; milliseconds

	return func(s *sim.Simulation) {
		receiver, rate := s.Nodes[0], ratePerPeer*uint64(len(s.Nodes)-1)
		var freeAt uint64 // microseconds
		enqueue := func(size int) (delay uint64) {
			freeAt = max(freeAt, 1000*s.Now) + 1000*uint64(size+headers)/rate
			return freeAt/1000 - s.Now
		}
		isFull := func() bool { return freeAt/1000 > s.Now+longQueue }

		s.OnSend(func(m *sim.Message) {
			switch {
			case m.To != receiver:
			case !receiver.Up(), isFull() && m.Kind != replica.FrameState:
				m.Copies = 0
			default:
				m.Delay += enqueue(len(m.Payload))
			}
		})
		s.OnGossip(func(g *sim.Gossip) {
			switch {
			case g.To != receiver:
			case !receiver.Up(), isFull():
				g.Lost = true
			default:
				g.Delay += enqueue(len(g.Raw))
			}
		})
		s.OnFetch(func(f *sim.Fetch) {
			if f.To != receiver {
				return
			}
			size := 0
			for _, b := range f.Blocks {
				size += len(b.Block) + len(b.Certificate)
			}
			f.Delay += enqueue(size)
		})
	}
}
