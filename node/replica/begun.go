package replica

import "github.com/posnet/posnet/node/signer"

// awaitsChain reports whether the chain has begun, and this node has neither a block nor a signature. It may be new, or
// may have lost its volume: a quorum of such validators would finalise a second block 1.
//
// Such a node takes no part in height 1, and gets that block by catching up. Its core sees no messages, so that it can
// still begin the height if the setting was a mistake and is withdrawn.
func (r *Replica) awaitsChain() bool {
	if r.tip.height > 0 || r.cfg.ChainBegun == nil {
		return false
	}
	return r.cfg.ChainBegun() && r.cfg.Signer.State() == signer.Slot{}
}
