package quorum

import (
	"context"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// WarnOfLastRelay warns before a private chain bars the only owner that the others can reach. The decision does not
// depend on it, so errors are only warnings too.
func (g Guard) WarnOfLastRelay(ctx context.Context, tx *chain.Tx) {
	bars, err := tx.Barred()
	if err != nil || !bars {
		return
	}
	self, err := g.Nodes.Node(ctx)
	if err != nil || !self.Private {
		return
	}
	peers, err := g.Nodes.Peers(ctx)
	if err != nil {
		g.Warn("whether another validator is reachable is not known: %v", err)
		return
	}

	if isLastReachable(tx.To, self, peers.Peers) {
		g.Warn("%s belongs to the only owner that the others can reach. They would keep using its node as their relay, "+
			"so it could halt the chain. Make another validator reachable first, with spec.peering or --announce", tx.To)
	}
}

// isLastReachable reports whether the owner of a validator is reachable, and the validators of other owners are not. A
// node counts as reachable if it announces an address, or relays a connection of the node that is asked.
func isLastReachable(validator chain.Address, self *api.Node, peers []api.Peer) bool {
	own := api.Peer{PeerID: self.PeerID, Owner: self.Owner, Announced: self.Announced}
	if self.Validator {
		own.Validator = self.Address.String()
	}
	nodes := append(slices.Clone(peers), own)

	at := slices.IndexFunc(nodes, func(p api.Peer) bool { return p.Validator == validator.String() })
	if at < 0 {
		return false // it is offline, so nothing depends on it
	}
	barred := nodes[at]

	ownerReachable := false
	for _, n := range nodes {
		relays := func(p api.Peer) bool { return strings.Contains(p.Address, "/p2p/"+n.PeerID+"/p2p-circuit") }
		reachable := n.Announced != "" || slices.ContainsFunc(peers, relays)
		sameOwner := n.PeerID == barred.PeerID || (n.Owner != "" && n.Owner == barred.Owner)
		switch {
		case !reachable:
		case sameOwner:
			ownerReachable = true
		case n.Validator != "":
			return false
		}
	}
	return ownerReachable
}
