package replica

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stopreason"
)

// onForeignSignature handles a message for a slot that is signed with this node's key
// but not by its signer. The stop of the signer is durable before anything else
// happens, since queued events may request signatures.
func (r *Replica) onForeignSignature(s signer.Slot) {
	r.foreignSlot = s
	r.resume.noteForeign(s.Height)
	r.persistStop()
	r.handle(usedElsewhere(s))
}

func usedElsewhere(s signer.Slot) consensus.KeyUsedElsewhere {
	return consensus.KeyUsedElsewhere{Message: fmt.Sprintf("%s of height %d round %d", s.Kind, s.Height, s.Round)}
}

// persistStop makes the stop durable. On a full disk the replica stalls, and tries
// again when it performs the Halt.
func (r *Replica) persistStop() {
	if r.foreignSlot == (signer.Slot{}) {
		return
	}
	r.writeFailed("record that signing is stopped", r.cfg.Signer.Stop(stopreason.DoubleIdentity, r.foreignSlot))
}

// restoreHalt halts the core of a node whose signer was stopped before a restart.
func (r *Replica) restoreHalt() {
	if stop, ok := r.cfg.Signer.Stopped(); ok && r.err == nil {
		r.handle(usedElsewhere(stop.Seen))
	}
}

// halt records and reports why the node does not vote any more.
func (r *Replica) halt(h consensus.Halt) {
	if h.Reason == stopreason.DoubleIdentity {
		r.persistStop()
		if r.err != nil || r.diskFull {
			return
		}
	}
	r.log.Error("voting halted permanently", "reason", h.Reason, "detail", h.Message)
	r.cfg.Observer.Halted(h.Reason, h.Message)
}

func (r *Replica) signerStopped() bool {
	_, stopped := r.cfg.Signer.Stopped()
	return stopped
}

// refused reports whether an error of the signer means that it must not sign this
// message, but may sign others.
func refused(err error) bool {
	return errors.Is(err, signer.ErrDoubleSign) || errors.Is(err, signer.ErrRegression)
}
