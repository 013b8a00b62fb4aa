package replica

// SigningObstacle is why a validator that runs and follows the chain signs nothing in the open height. Its node then sends
// no regular vote states, so that no peer counts it as a spare. It still receives those of its peers, and fetches blocks.
type SigningObstacle int

// The obstacles.
const (
	NoObstacle SigningObstacle = iota
	// LostLog means that the consensus log lacks votes that the validator has signed in the open height.
	LostLog
	// SignedAhead means that it has signed in a later height, which the chain has not reached.
	SignedAhead
	// OtherKeys means that peers know the node key as that of a member, but the node lacks its address or its consensus key.
	OtherKeys
)

func (r *Replica) signingObstacle() SigningObstacle {
	set := r.voters()
	i, isKnownAsMember := set.ByPeer(r.cfg.Peer)
	switch {
	case !isKnownAsMember:
		return NoObstacle
	case !r.isSelf(set, set.At(i).Address):
		return OtherKeys
	case r.signingDisabled:
		return LostLog
	case r.cfg.Signer.State().Height > r.tip.height+1 && !r.ownPace.trails: // one that trails is no spare either, and needs help
		return SignedAhead
	}
	return NoObstacle
}
