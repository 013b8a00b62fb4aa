package gossip

// errTooOld is why a node of this chain that lacks /consensus/3 cannot be a peer. It is not banned, so that it can connect
// as soon as it is upgraded.
const errTooOld = wrongNode("is too old, as it lacks the protocol /consensus/3: upgrade it; " +
	"a rolling upgrade from an older release goes through 0.10.0 and 0.11.0")

// isTooOld reports whether the protocols of a peer show that [errTooOld] applies.
func (d *discovery) isTooOld(id PeerID) bool {
	ofChain := protocolsOf(d.genesis) // such a node cannot adopt a recovery
	return d.peers.supports(id, ofChain.firstConsensus) && !d.peers.supports(id, ofChain.consensus)
}
