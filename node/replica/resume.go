package replica

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// ErrResumed ends a replica whose stop for DoubleIdentity was lifted. The next replica that is opened votes.
var ErrResumed = errors.New("signing is resumed")

// quietHeights is how many blocks must become final without a signature of another process before a stop is lifted.
const quietHeights = 2

// resumeGate decides when a validator that lost its sign-state may sign again.
//
// The permission ([Config].ResumeAbove) states that every other process with the key has ended, and has signed nothing
// above some height. A replica signs only at the height after its tip. So once the tip has reached that height, no slot
// and no lock of the other process matters any more.
//
// The node cannot prove that a process has ended, but it checks what it can:
//   - A signature of another process above the height disproves the permission. That also keeps a permission from
//     lifting a later stop.
//   - The height may come from a node that lags. If a quorum of the other validators has been at height h or below
//     since this process started, block h+1 was not final before, and the other process has signed at most at h+1.
type resumeGate struct {
	highestForeign uint64                 // the highest height at which another process is known to have signed
	heard          map[chain.Address]bool // the other validators that were not ahead of this node
	quorumHeardAt  uint64                 // the open height at which those became a quorum; 0: not yet
}

func (g *resumeGate) noteForeign(height uint64) {
	g.highestForeign = max(g.highestForeign, height)
}

// noteState records that another validator is at peerHeight, while this node is at ownHeight with the given set.
func (g *resumeGate) noteState(set *stake.Set, from chain.Address, peerHeight, ownHeight uint64) {
	if g.quorumHeardAt != 0 || peerHeight > ownHeight {
		return
	}
	if g.heard == nil {
		g.heard = map[chain.Address]bool{}
	}
	g.heard[from] = true

	var sum uint64
	for i := range set.Len() {
		if v := set.At(i); g.heard[v.Address] {
			sum += v.Stake
		}
	}
	if set.Quorum(sum) {
		g.quorumHeardAt = ownHeight
	}
}

// open reports whether a node at tip may use a permission to sign above a height. Height 0 is no permission.
func (g *resumeGate) open(above, tip uint64) bool {
	if above == 0 || g.highestForeign > above || g.quorumHeardAt == 0 {
		return false
	}
	lastUnsafe := max(above, g.quorumHeardAt+1)
	return tip >= lastUnsafe && tip-lastUnsafe >= quietHeights
}

// noteStateForResume passes the vote state of the validator at position i of the set to the gate; i is -1 for others.
func (r *Replica) noteStateForResume(i int, s *chain.VoteState) {
	if i < 0 || !r.core.Halted() {
		return
	}
	set := r.core.Rules().Set
	if from := set.At(i).Address; from != r.cfg.Self {
		r.resume.noteState(set, from, s.Height, r.core.Height())
	}
}

// resumeIfPermitted lifts the stop of the signer once that is safe, and then ends the replica with [ErrResumed]. A crash
// leaves the signer stopped or resumed, and the tip is durable in both cases.
func (r *Replica) resumeIfPermitted() {
	if r.cfg.ResumeAbove == nil || r.err != nil || r.diskFull || !r.core.Halted() {
		return
	}
	stop, stopped := r.cfg.Signer.Stopped()
	if !stopped {
		return
	}

	r.resume.noteForeign(stop.Seen.Height) // it may be from before this process
	above := r.cfg.ResumeAbove()
	if !r.resume.open(above, r.tip.height) {
		return
	}

	err := r.cfg.Signer.Resume()
	if r.writeFailed("record that signing is resumed", err) {
		return
	}
	r.log.Warn("signing resumed", "permitted_above", above, "height", r.tip.height)
	r.fail(ErrResumed)
}
