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
	highestForeign uint64                   // the highest height at which another process is known to have signed
	reported       map[chain.Address]uint64 // the lowest open height that each other validator has reported
}

func (g *resumeGate) noteForeign(height uint64) {
	g.highestForeign = max(g.highestForeign, height)
}

func (g *resumeGate) noteReport(validator chain.Address, height uint64) {
	if g.reported == nil {
		g.reported = map[chain.Address]uint64{}
	}
	if earlier, ok := g.reported[validator]; !ok || height < earlier {
		g.reported[validator] = height
	}
}

// open reports whether a node at tip may use a permission to sign above a height. Height 0 is no permission.
func (g *resumeGate) open(set *stake.Set, above, tip uint64) bool {
	if above == 0 || g.highestForeign > above || tip < quietHeights {
		return false
	}
	settled := tip - quietHeights // the other process must have signed at or below this height

	var confirming uint64
	for i := range set.Len() {
		v := set.At(i)
		if height, ok := g.reported[v.Address]; ok && height < settled {
			confirming += v.Stake
		}
	}
	return above <= settled && set.Quorum(confirming)
}

// noteStateForResume passes the vote state of the validator at position i of the set to the gate; i is -1 for others.
func (r *Replica) noteStateForResume(i int, s *chain.VoteState) {
	if i < 0 || !r.core.Halted() {
		return
	}
	if from := r.core.Rules().Set.At(i).Address; from != r.cfg.Self {
		r.resume.noteReport(from, s.Height)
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
	if !r.resume.open(r.tip.set, above, r.tip.height) {
		return
	}

	err := r.cfg.Signer.Resume()
	if r.writeFailed("record that signing is resumed", err) {
		return
	}
	r.log.Warn("signing resumed", "permitted_above", above, "height", r.tip.height)
	r.fail(ErrResumed)
}
