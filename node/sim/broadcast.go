package sim

import "github.com/posnet/posnet/node/replica"

// hasDrafts reports whether the transport of a node carries drafts and seals. In every third run half of the nodes are
// of a release without them. An attacker sees whole proposals, and makes its own drafts.
func (n *Node) hasDrafts() bool {
	released := n.cfg.Seed%3 == 0 && n.Index%2 == 1
	return !released && !n.Byzantine
}

// hasShortDrafts reports whether it carries short drafts too. In another third of the runs, every third node is of a
// release that has only whole ones.
func (n *Node) hasShortDrafts() bool {
	released := n.cfg.Seed%3 == 1 && n.Index%3 == 2
	return !released && n.hasDrafts()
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
	if kind == replica.FrameDraft {
		n.broadcastDraft(nil, payload)
		return
	}
	n.released(kind, payload)
	for _, to := range n.peers() {
		n.transmit(n, to, kind, payload)
	}
}

// broadcastDraft sends the short form, if there is one, wherever it can be read. The real transport does so only if
// that saves enough, but the blocks of most runs are small.
func (n *Node) broadcastDraft(short, whole []byte) {
	n.released(replica.FrameDraft, whole)
	n.draftDelays = map[*Node]uint64{}
	for _, to := range n.peers() {
		if !n.hasDrafts() || !to.hasDrafts() {
			continue
		}
		m := &Message{From: n, To: to, Kind: replica.FrameDraft, Payload: whole, Delay: n.hop(), Copies: 1}
		if short != nil && n.hasShortDrafts() && to.hasShortDrafts() {
			m.Kind, m.Payload = replica.FrameShortDraft, short
		}
		n.draftDelays[to] = m.Delay
		n.filterAndDispatch(m)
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
