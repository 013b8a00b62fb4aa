package sim

import (
	"bytes"
	"math/rand/v2"

	"github.com/posnet/posnet/node/chain"
)

// Gossip is a transaction on its way from the node that took it from a client to another. Faults may change all but From
// and To. The bytes of Raw are shared: replace, never modify them.
type Gossip struct {
	From, To *Node
	Raw      []byte
	Delay    uint64 // milliseconds
	Lost     bool   // the node gets it only with a block
}

// OnGossip calls see with every transaction on its way to a node, until the faults end.
func (s *Simulation) OnGossip(see func(*Gossip)) { s.gossips = append(s.gossips, see) }

// Submit offers a transaction to every node. They refuse one that is late, which is no error.
func (s *Simulation) Submit(raw []byte, r *rand.Rand) {
	if s.cfg.Link > 0 {
		s.SubmitTo(s.Nodes[r.IntN(len(s.Nodes))], raw)
		return
	}
	first := s.Nodes[int(chain.Sum(raw)[0])%len(s.Nodes)]
	for _, n := range s.Nodes {
		s.spread(Gossip{From: first, To: n, Raw: raw, Delay: Between(r, minDelay, maxDelay)})
	}
}

// SubmitTo offers a transaction to one node at once, and to the others a hop later: a node that takes a transaction from
// a client sends it to every peer.
func (s *Simulation) SubmitTo(first *Node, raw []byte) {
	for _, n := range s.Nodes {
		g := Gossip{From: first, To: n, Raw: raw}
		if n != first {
			g.Delay = s.hop()
		}
		s.spread(g)
	}
}

// spread lets the faults change a transaction, and offers it to its node. It arrives earlier if the node executes a block
// meanwhile, unless a fault has changed it, or the run measures with links of a fixed delay.
func (s *Simulation) spread(sent Gossip) {
	g := sent
	if s.Faulty && g.From != g.To {
		for _, see := range s.gossips {
			see(&g)
		}
	}

	unchanged := g.Delay == sent.Delay && bytes.Equal(g.Raw, sent.Raw)
	switch {
	case g.Lost:
	case g.To.link != nil && g.From != g.To:
		offer := func() { g.To.offer(&arrival{raw: g.Raw}, g.Delay) }
		g.To.link.send(g.From, parcel{left: len(g.Raw) + headerBytes, arrived: offer})
	case unchanged && s.cfg.Link == 0:
		g.To.offer(g.To.arrivals.expect(g.Raw), g.Delay)
	default:
		g.To.offer(&arrival{raw: g.Raw}, g.Delay)
	}
}

// offer adds a transaction to a node's pool some milliseconds from now, if its process still runs then.
func (n *Node) offer(tx *arrival, after uint64) {
	n.schedule(n.life, after, func() {
		admitted := n.deliver(tx)
		if admitted {
			n.Replica.PoolChanged()
		}
	})
}

// Approved returns a transfer of the load with an approval in place of its signature: other valid bytes with the same
// id. It returns nil for other transactions, and if the chain would refuse the result.
func (s *Simulation) Approved(raw []byte) []byte {
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return nil
	}
	tx := &signed.Tx
	sender := s.load.byAddr[tx.From]
	if sender == nil || s.Reference.Version < chain.Version3 || tx.Fee < s.Reference.Next.MinFee*tx.Weight(1) {
		return nil
	}

	approval := chain.Approve(s.GenesisHash, tx.ID(), chain.Signer{Account: tx.From, Key: tx.From}, sender.key.Sign)
	return chain.Encode(&chain.SignedTx{Tx: *tx, Approvals: []chain.Approval{approval}})
}
