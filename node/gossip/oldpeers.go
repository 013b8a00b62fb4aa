package gossip

import "time"

// features is what a node sends as the protocol version of libp2p's identify. Release 0.4.0 and earlier ones send none.
// The version of the program cannot replace it, because it is "dev" or any other text in builds from source.
const features = "posnet/1"

// oldPeerMemory is how long a peer of an old release counts after it has left. It may only be restarting.
const oldPeerMemory = 10 * time.Minute

// HasOldPeer reports whether a peer of release 0.4.0 or before is connected, or has been in the last ten minutes.
func (n *Network) HasOldPeer() bool {
	n.noteOldPeers()
	seen := n.oldPeerSeen.Load()
	return seen != nil && time.Since(*seen) < oldPeerMemory
}

func (n *Network) noteOldPeers() {
	for _, l := range n.peerLinks() {
		claimed, err := n.host.Peerstore().Get(l.id, "ProtocolVersion") // fails until the peer is identified
		if err == nil && claimed == "" {
			n.oldPeerSeen.Store(new(time.Now()))
			return
		}
	}
}
