package replica

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
)

// Votes take four of a validator's five syncs for a block. On a slow disk they leave after the others have decided. The
// validator then falls behind, and all payments wait for it when its turn to forge comes.
//
// So a slow validator whose votes have been late holds them back, for as long as the first would take to become durable.
// If the others decide meanwhile, that vote could not have counted, and the validator writes only the block. Otherwise it
// votes, and holds nothing back until its votes have been late again.
//
// To the core and to the peers, a held vote is a slow message. Records and signatures keep their order, and a held vote
// is neither recorded nor signed, so a crash leaves the state of a validator that has not reached that step.

const (
	// lateBlocks is how many certificates in a row must lack a validator's precommit before it holds its votes back. It has
	// then signed the three blocks for which the operator's rollouts wait.
	lateBlocks = 4
	// syncsOfAVote are those of the consensus log and of the sign-state.
	syncsOfAVote = 2
	// slowSync is the time in milliseconds from which a validator holds votes back. A faster one keeps pace with them.
	slowSync = 10
	// longestPause is how many milliseconds after its last precommit a validator votes in any case. That shows whether its
	// votes are still late, and gives the alerts the times of its syncs. On a quiet chain it holds few votes back.
	longestPause = 5000
)

// heldVotes decides which effects of the core wait.
type heldVotes struct {
	late         int    // certificates of other forgers in a row for which this validator's precommit was late
	precommitted uint64 // the Uptime of its last precommit
	signing      recentMean
	committing   recentMean

	effects []consensus.Effect // the records and votes of the open height that wait, in order
}

// delay is for how many milliseconds a vote is held back.
func (h *heldVotes) delay(now uint64) uint64 {
	// Commits also grow with their blocks, and signatures are too rare now to show that the disk has recovered.
	sync := min(h.signing.millis(), h.committing.millis())
	if sync < slowSync || h.late < lateBlocks || now >= h.precommitted+longestPause {
		return 0
	}
	return syncsOfAVote * sync
}

// noteSignature takes how long a new signature took, and the Uptime after it.
func (h *heldVotes) noteSignature(kind signer.Kind, took, now uint64) {
	h.signing.add(took)
	if kind == signer.Precommit {
		h.precommitted = now
	}
}

// filter returns those effects of a step of the core that are performed now, and keeps the others. If it has begun to
// keep some, releaseAfter is their delay.
func (h *heldVotes) filter(effects []consensus.Effect, now uint64) (perform []consensus.Effect, releaseAfter uint64) {
	isHolding := len(h.effects) > 0 // later votes must not overtake
	delay := h.delay(now)
	if !isHolding && delay == 0 {
		return effects, 0
	}

	for _, e := range effects {
		switch e.(type) {
		case consensus.Persist, consensus.SignVote:
			h.effects = append(h.effects, e)
		case consensus.SignProposal: // after it, the signer would refuse the votes of earlier rounds
			perform = append(append(perform, h.effects...), e)
			h.effects = nil
		default:
			perform = append(perform, e)
		}
	}
	if isHolding || len(h.effects) == 0 {
		return perform, 0
	}
	return perform, delay
}

// release returns the effects that wait. No more are held back until the votes have been late again.
func (h *heldVotes) release() []consensus.Effect {
	effects := h.effects
	h.effects, h.late = nil, 0
	return effects
}

// noteCertificates takes whether a block's certificate has this validator's precommit: on this node, and on the forger
// of the next block.
func (h *heldVotes) noteCertificates(inOwn, inForgers bool) {
	wasLate := inOwn && !inForgers // a validator that has not voted, as while it catches up, was not late
	if wasLate {
		h.late++
	}
	if inForgers {
		h.late = 0
	}
}

// recentMean is a moving average of about eight durations.
type recentMean struct{ sum uint64 }

func (m *recentMean) add(millis uint64) { m.sum = m.sum - m.millis() + millis }

func (m *recentMean) millis() uint64 { return m.sum / 8 }

// releaseTimer ends the delay of the open height. The core sets no timer for this step.
func (r *Replica) releaseTimer() consensus.Timer {
	return consensus.Timer{Height: r.core.Height(), Step: consensus.StepDecided}
}

// holdVotes returns those effects of a step of the core that are performed now. It delays a vote by at most a third of
// the shortest timeout.
func (r *Replica) holdVotes(effects []consensus.Effect) []consensus.Effect {
	perform, releaseAfter := r.held.filter(effects, r.cfg.Ports.Uptime())
	if releaseAfter > 0 {
		r.cfg.Ports.SetTimer(r.releaseTimer(), min(releaseAfter, r.core.ResendAfter()))
	}
	return perform
}

// releaseVotes ends the delay of a height that the others have not decided.
func (r *Replica) releaseVotes() {
	switch {
	case len(r.held.effects) == 0: // they have left before a proposal
	case r.diskFull: // earlier effects wait for space
		r.cfg.Ports.SetTimer(r.releaseTimer(), max(r.core.ResendAfter(), 1))
	default:
		r.drain(r.held.release())
	}
}

// noteLateVote compares this node's certificate of the tip with the one in the next block.
func (r *Replica) noteLateVote(next *chain.Block) {
	if r.tip.height == 0 || next.Header.Forger == r.cfg.Self {
		return // an own certificate has the own precommit, however late that was
	}
	if i, isMember := consensus.OwnIndex(r.prevSet, r.cfg.Self, r.cfg.Key); isMember {
		r.held.noteCertificates(hasSigner(r.tip.cert, i), hasSigner(next.Certificate, i))
	}
}

// hasSigner reports whether a certificate has the signature of the validator at a position.
func hasSigner(c *chain.Certificate, i int) bool {
	return i/8 < len(c.Signers) && c.Signers[i/8]&(1<<(i%8)) != 0
}
