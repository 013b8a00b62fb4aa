package sim

import "github.com/posnet/posnet/node/replica"

// hasDrafts reports whether the transport of a node carries drafts and seals. In every third run half of the nodes are
// of a release without them. An attacker sees whole proposals, and makes its own drafts.
func (n *Node) hasDrafts() bool {
	released := n.cfg.Seed%3 == 0 && n.Index%2 == 1
	return !released && !n.Byzantine
}

// peers are the nodes that a broadcast of this one reaches.
func (n *Node) peers() (peers []*Node) {
	for _, to := range n.Nodes {
		if to != n && to.twinOf != n && n.twinOf != to {
			peers = append(peers, to)
		}
	}
	return peers
}

func (n *Node) broadcast(kind byte, payload []byte) {
	n.released(kind, payload)
	if kind != replica.FrameDraft {
		for _, to := range n.peers() {
			n.transmit(n, to, kind, payload)
		}
		return
	}

	n.draftDelays = map[*Node]uint64{}
	for _, to := range n.peers() {
		if n.hasDrafts() && to.hasDrafts() {
			n.draftDelays[to] = n.hop()
			n.filterAndDispatch(&Message{From: n, To: to, Kind: kind, Payload: payload, Delay: n.draftDelays[to], Copies: 1})
		}
	}
}

// broadcastSeal gives each seal the delay of its draft, since a stream keeps their order. Only faults change it.
func (n *Node) broadcastSeal(seal, proposal []byte) {
	n.released(replica.FrameProposal, proposal)
	for _, to := range n.peers() {
		delay, drafted := n.draftDelays[to]
		if !drafted {
			n.transmit(n, to, replica.FrameProposal, proposal)
			continue
		}
		n.filterAndDispatch(&Message{
			From: n, To: to, Kind: replica.FrameSeal, Payload: seal, Sealed: proposal, Delay: delay, Copies: 1,
		})
	}
}
