package faults

import (
	"bytes"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
)

// noticedWithin is how long nodes take to notice a silent link and to relay transactions around it, in milliseconds.
const noticedWithin = 3000

// gossip makes the pools differ, so that drafts name what a node does not hold. It is drawn in addition to the faults of
// a seed, not among them: see [Profile.Scenario].
var gossip = group(networkGroup,
	define("transaction-loss", "some nodes get a transaction only with its block", func(f *injector) {
		p := f.scale(0.05, 0.6)
		f.changeGossip(func(*sim.Gossip) bool { return f.chance(p) }, func(g *sim.Gossip) { g.Lost = true })
	}),

	define("transaction-delay", "transactions reach some nodes after the draft that names them", func(f *injector) {
		p, most := f.scale(0.2, 1), f.lasting(50, 3000)
		f.changeGossip(func(*sim.Gossip) bool { return f.chance(p) }, func(g *sim.Gossip) { g.Delay += f.between(1, most) })
	}),

	define("transaction-variants", "nodes hold the same transaction with different signatures", func(f *injector) {
		p := f.scale(0.1, 0.6)
		f.OnGossip(func(g *sim.Gossip) {
			if !f.chance(p) {
				return
			}
			if other := f.Approved(g.Raw); other != nil {
				g.Raw = other
				f.injected()
			}
		})
	}),

	define("dead-link", "the link of two nodes silently carries nothing for a while, in one direction or both", func(f *injector) {
		var one, other *sim.Node // nil: all links work
		var both bool
		var since uint64
		dead := func(from, to *sim.Node) bool { return from == one && to == other || both && from == other && to == one }
		f.sever(dead)
		f.changeGossip(func(g *sim.Gossip) bool { return dead(g.From, g.To) }, func(g *sim.Gossip) {
			g.Lost = g.Lost || f.Now < since+noticedWithin
			g.Delay *= 2
		})
		f.alternate(f.times(50, 2000), f.times(1000, 30_000),
			func() {
				order := f.Perm(len(f.Nodes))
				one, other = f.Nodes[order[0]], f.Nodes[order[len(order)-1]]
				both, since = f.chance(0.5), f.Now
			},
			func() { one, other = nil, nil })
	}),
)

// changeGossip is [injector.change] for transactions.
func (f *injector) changeGossip(match func(*sim.Gossip) bool, change func(*sim.Gossip)) {
	f.OnGossip(func(g *sim.Gossip) {
		if match(g) {
			change(g)
			f.injected()
		}
	})
}

// shortDraftOf encodes the short draft of a block that may be invalid, and the answer with all its transactions. The ids
// are those of no pool.
func shortDraftOf(b *chain.Block, height uint64) (short, answer []byte) {
	empty := *b
	empty.Txs = nil
	empty.Header.TxRoot = chain.MerkleRoot(nil)
	ids := make([]byte, len(b.Txs)*len(chain.Hash{}))
	all := chain.TxRequest{TxRoot: b.Header.TxRoot, Wanted: bytes.Repeat([]byte{0xff}, (len(b.Txs)+7)/8)}

	short = chain.Encode(&chain.ShortDraft{Height: height, Block: chain.Encode(&empty), TxRoot: b.Header.TxRoot, IDs: ids})
	return short, chain.Encode(&chain.TxAnswer{Request: all, Txs: b.Txs})
}
