package replica

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// View is the state of a replica at one moment.
type View struct {
	Height    uint64 // last decided
	Hash      chain.Hash
	Time      uint64
	Round     uint64
	Step      consensus.StepName
	Voting    bool
	Set       *stake.Set // that votes on the next height
	Seed      chain.Hash // seed(Height)
	Params    chain.Params
	Protocol  uint64 // version in force; Params tell only version 1 from the later ones
	Due       bool   // there is a reason for the next block
	DiskFull  bool   // paused until there is space
	Validator bool   // in the set of the next height

	// A member of Set is online if it can vote, and trails if it is there but too far behind. Both are present, and
	// neither is lost. This node's own validator counts too, unless it cannot sign.
	Online     uint64 // stake
	OnlineBy   map[chain.Address]bool
	Trailing   uint64 // stake
	TrailingBy map[chain.Address]bool
	JustOnline uint64 // the part of Online and Trailing that was seen in the last half of PresenceWindow
	Trails     bool   // this node does, whether or not it is a member

	FarBehind []chain.PublicKey // the peers, members or not, for which [Replica.IsFarBehind] holds; in any order

	Obstacle     SigningObstacle // of this node's validator
	SignedHeight uint64          // the last at which that has signed

	HoldsVotes bool // votes of the next height wait, because others will probably decide it sooner

	AwaitsChain bool // the chain has begun, and this node signs nothing until it has block 1

	Recoveries *recovery.List    // adopted; nil: none
	Recovery   *RecoveryProgress // nil unless the node lacks the block of the newest of them

	Version       uint64                   // of the protocol, that this node wants of the next block
	OtherVersions map[chain.Address]uint64 // that others have proposed instead, by forger

	// HeardQuorum: since startup validators with more than two thirds of the stake, this node included, have sent it their vote
	// states. Until then, and while a validator may not vote because of it, Responded is the stake of those that
	// have, and Missing are the others.
	HeardQuorum bool
	Responded   uint64
	Missing     []stake.Validator
}

// FaultTolerant reports whether the chain continues if any one validator stops. A node that trails cannot tell,
// because another validator that trails may be ahead of it.
func (v *View) FaultTolerant() bool { return !v.Trails && v.Set.FaultTolerant(v.OnlineBy) }

// IsPresent reports whether a member is online or trails.
func (v *View) IsPresent(member chain.Address) bool {
	return v.OnlineBy[member] || v.TrailingBy[member]
}

// Present is the stake of the members that are online or trail.
func (v *View) Present() uint64 { return v.Online + v.Trailing }

// HasQuorumPresent reports whether this node is in contact with a quorum, and so knows where the chain is. The chain may
// still be halted, until enough of that stake has caught up.
func (v *View) HasQuorumPresent() bool { return v.Set.Quorum(v.Present()) }

// ForLag returns the view from which package lag decides whether this node is behind. Its Online is all stake that is
// present: a node that is behind would otherwise look cut off to itself, get shorter deadlines, and stay behind.
func (v *View) ForLag() *View {
	if v.Trailing == 0 {
		return v
	}
	present := *v
	present.Online, present.Trailing = v.Present(), 0
	return &present
}

// View returns the state of the replica.
func (r *Replica) View() View {
	v := View{
		Height: r.tip.height, Hash: r.tip.hash, Time: r.tip.time, Round: r.core.Round(), Step: r.core.StepName(),
		Voting: r.core.Voting(), Set: r.voters(), Seed: r.tip.seed, Params: r.tip.params, Protocol: r.tip.version,
		Due: r.hasWork(), DiskFull: r.diskFull, Trails: r.ownPace.trails,
	}
	v.Obstacle, v.SignedHeight = r.signingObstacle(), r.cfg.Signer.State().Height
	v.HoldsVotes = len(r.held.effects) > 0
	v.AwaitsChain = r.awaitsChain()
	v.Voting = v.Voting && !v.AwaitsChain
	v.Version = r.signalledVersion
	if v.Round > 0 { // else it may still be decided
		v.OtherVersions = r.core.OtherVersions()
	}
	r.viewStandings(&v)
	r.viewListening(&v)
	r.viewRecovery(&v)
	return v
}

// viewStandings adds the standings of the members to a view.
func (r *Replica) viewStandings(v *View) {
	v.OnlineBy, v.TrailingBy = map[chain.Address]bool{}, map[chain.Address]bool{}
	now := r.cfg.Ports.Uptime()
	for key := range r.standings.peers {
		if r.IsFarBehind(key) {
			v.FarBehind = append(v.FarBehind, key)
		}
	}

	for i := range v.Set.Len() {
		m := v.Set.At(i)
		standing, isJustSeen := r.standings.of(m.Keys.Peer, now), r.standings.sentStateWithin(m.Keys.Peer, PresenceWindow/2, now)
		if r.isSelf(v.Set, m.Address) {
			standing, isJustSeen, v.Validator = r.ownStanding(), true, true
		}

		switch standing {
		case down:
			continue
		case trailing:
			v.Trailing += m.Stake
			v.TrailingBy[m.Address] = true
		case level:
			v.Online += m.Stake
			v.OnlineBy[m.Address] = true
		}
		if isJustSeen {
			v.JustOnline += m.Stake
		}
	}
}
