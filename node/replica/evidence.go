package replica

import (
	"errors"
	"slices"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// maxEvidence bounds the evidence that waits for a block.
const maxEvidence = 64

// encodedLength is how many bytes the length of a byte string takes at most.
const encodedLength = 5

// usableEvidence drops evidence that the state no longer accepts, and encodes as much of
// the rest as a block may carry in room bytes.
func (r *Replica) usableEvidence(room int) [][]byte {
	r.evidence = slices.DeleteFunc(r.evidence, func(e *chain.Evidence) bool { return r.checkEvidence(e) != nil })
	var out [][]byte
	for _, e := range r.evidence[:min(len(r.evidence), chain.MaxBlockEvidence)] {
		raw := chain.Encode(e)
		room -= len(raw) + encodedLength
		if room < 0 {
			break
		}
		out = append(out, raw)
	}
	return out
}

func (r *Replica) checkEvidence(e *chain.Evidence) error {
	return ledger.CheckEvidence(r.cfg.Store.StateReader(), r.genesis, &r.sets, e)
}

// report keeps evidence if it is new, and sends it to all peers.
func (r *Replica) report(e *chain.Evidence) {
	known := slices.ContainsFunc(r.evidence, func(k *chain.Evidence) bool { return k.Validator == e.Validator })
	if known || len(r.evidence) >= maxEvidence || r.checkEvidence(e) != nil {
		return
	}
	r.evidence = append(r.evidence, e)
	r.log.Warn("equivocation detected: a validator signed twice", "validator", e.Validator.String(),
		"kind", strconv.FormatUint(uint64(e.Kind), 10))
	r.cfg.Observer.Equivocated(e)
	r.cfg.Ports.Broadcast(FrameEvidence, chain.Encode(e))
}

// peerEvidence takes evidence from a peer. Evidence that does not verify now is
// ignored, since the peer may be at another height.
func (r *Replica) peerEvidence(payload []byte) error {
	e, err := chain.DecodeEvidence(payload)
	if err != nil {
		return errors.Join(ErrHostile, err)
	}
	r.report(e)
	return nil
}
