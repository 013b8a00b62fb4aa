package replica

import (
	"maps"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/stake"
)

// After a halt, a block has the whole backlog, and may take seconds on a thin link. A validator that voted against it
// meanwhile would get as large a block in the next round, and one that requested it would get it several times. Either
// keeps its link full, and the chain halted.
//
// So the transport reports when a frame with a block begins to arrive. While a proposal is on its way, the node declines
// other copies and extends its propose step. A faulty forger can use that to prolong its round, so the extension has a
// limit: see [Replica.patience].

// maxPatience is in milliseconds. A block of the default size takes as long at 70 kbit/s.
const maxPatience = 120_000

// arrivingBlocks has the frames with a block that have begun to arrive. Its times are of [Ports].Uptime.
type arrivingBlocks struct {
	since map[chain.PublicKey]uint64 // by the node key of a validator; its next frame ends the entry

	// congestedUntil follows a frame that has taken longer than the propose timeout, by as long as it took. Until then,
	// what was sent meanwhile may still be waiting for the link.
	congestedUntil uint64

	extended   consensus.Timer // of the last propose step that was extended
	extendedAt uint64          // when that began
	patience   uint64          // for that step
}

func (a *arrivingBlocks) beginHeight(set *stake.Set) {
	maps.DeleteFunc(a.since, func(key chain.PublicKey, _ uint64) bool { return !hasPeer(set, key) })
}

// noteFrame takes any frame of a peer. One that has taken longer than slow shows congestion.
func (a *arrivingBlocks) noteFrame(key chain.PublicKey, slow, now uint64) {
	since, hasBegun := a.since[key]
	if took := now - since; hasBegun && took > slow {
		a.congestedUntil = max(a.congestedUntil, now+took)
	}
	delete(a.since, key)
}

// BlockBegins reports that the next frame of the peer with a node key has begun to arrive, and has a block or a part of one.
func (r *Replica) BlockBegins(key chain.PublicKey) {
	if hasPeer(r.core.Rules().Set, key) {
		r.arriving.since[key] = r.cfg.Ports.Uptime()
	}
}

// isOnItsWay reports whether the missing proposal of a round presumably is. The beginning of a frame does not show its
// round, so any block counts that comes from the forger, or from the peer that was asked for it.
func (r *Replica) isOnItsWay(round uint64) bool {
	a, now := &r.arriving, r.cfg.Ports.Uptime()
	isCongested := now < a.congestedUntil
	if (len(a.since) == 0 && !isCongested) || !r.core.LacksProposal(round) {
		return false
	}

	// What is older than the patience does not count: that peer may have died within its frame.
	rules, oldest := r.core.Rules(), now-min(now, r.patience(round))
	isSending := func(key chain.PublicKey) bool {
		since, hasBegun := a.since[key]
		return hasBegun && since >= oldest
	}
	forger := rules.Set.At(rules.Set.Winner(rules.Seed, rules.Height, round)).Keys.Peer
	if isSending(forger) || (round < requestedRounds && isSending(r.requests[round].asked.key)) {
		return true
	}
	return isCongested && r.standings.sentFrameAfter(forger, oldest)
}

// needsNoCopy reports whether this node declines the proposal of a round because it is on its way. Once a quorum has voted
// for the block, others may be locked on it, and a sender that never finishes must not keep it from this node.
func (r *Replica) needsNoCopy(round uint64) bool {
	return r.isOnItsWay(round) && !r.core.LacksQuorumBlock(round)
}

// awaitsArrivingBlock reports whether a timer would end a propose step that is extended because its block is on its way.
func (r *Replica) awaitsArrivingBlock(t consensus.Timer) bool {
	current := consensus.Timer{Height: r.core.Height(), Round: r.core.Round(), Step: r.core.StepName()}
	if t != current || t.Step != consensus.StepPropose || !r.isOnItsWay(t.Round) {
		return false
	}

	a, now := &r.arriving, r.cfg.Ports.Uptime()
	if a.extended != t {
		a.extended, a.extendedAt, a.patience = t, now, r.patience(t.Round)
	}
	return now < a.extendedAt+a.patience
}

// patience is for how many milliseconds this node waits for a block that is on its way. That is short in round 0, whose drafts
// are small. Later it is as long as the chain has been without a block: enough for the backlog of that time on a link that
// carries the load, and a faulty forger can only double a wait that has another cause.
func (r *Replica) patience(round uint64) uint64 {
	short := maxDraftWaits * r.tip.params.ProposeTimeout
	if round == 0 {
		return short
	}
	sinceTip := max(r.cfg.Ports.Now(), r.tip.time) - r.tip.time
	return max(short, min(sinceTip, maxPatience))
}
