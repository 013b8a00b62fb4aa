package warnings

import (
	"slices"

	"github.com/posnet/posnet/node/gossip"
)

const (
	// PrivatePeersIgnored is the event in the log of a new node that takes nothing from its private peers.
	PrivatePeersIgnored = "private peers ignored: the node was not told whether it is private"
	// PeersArePrivate is what such a node tells its owner.
	PeersArePrivate = "this new node takes no blocks from private peers until it is told whether it is private: " +
		"set --private-chain (spec.private: true), or --private-chain=false (spec.private: false) " +
		"if it may serve the chain to anyone"
)

// IgnoredPeers returns [PeersArePrivate] if the node ignores a peer, or else "".
func IgnoredPeers(peers []gossip.Peer) string {
	if slices.ContainsFunc(peers, func(p gossip.Peer) bool { return p.Ignored }) {
		return PeersArePrivate
	}
	return ""
}
