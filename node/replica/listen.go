package replica

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// A node has heard a validator when the core has counted its vote state, or when the node has reached a height that
// the validator reported. The second way is for a chain that needs no vote of this node: on a slow machine its states
// are always ahead, and the core counts none of them.
//
// Only readiness and entering the set depend on this. Signing depends on the core alone, which needs a state that is
// not ahead to see the votes of another process with this key. It gets one as soon as the chain waits for this node.

// noteClaim records the height in a validator's vote state, if this node has not reached it yet. The lowest one is
// kept, since the newest may always be ahead.
func (r *Replica) noteClaim(validator chain.Address, height uint64) {
	if r.listened || height <= r.core.Height() {
		return
	}
	if r.claimedHeights == nil {
		r.claimedHeights = map[chain.Address]uint64{}
	}
	if earlier, ok := r.claimedHeights[validator]; !ok || height < earlier {
		r.claimedHeights[validator] = height
	}
}

// heard returns the stake of the validators that this node has heard, its own included, and the other validators.
func (r *Replica) heard() (sum uint64, missing []stake.Validator) {
	sum, uncounted := r.core.Responded()
	for _, i := range uncounted {
		v := r.core.Rules().Set.At(i)
		if height, ok := r.claimedHeights[v.Address]; ok && height <= r.core.Height() {
			sum += v.Stake
		} else {
			missing = append(missing, v)
		}
	}
	return sum, missing
}

// noteListened records when this node has heard validators with more than two thirds of the stake since startup. That
// does not change when peers leave later.
func (r *Replica) noteListened() {
	if r.listened {
		return
	}
	sum, _ := r.heard()
	if r.core.Rules().Set.Quorum(sum) {
		r.listened = true
		r.claimedHeights = nil // from now on a view lists the validators that the core waits for
	}
}

// viewListening lists in a view the validators that have not responded, as long as that matters: until enough have,
// and while this validator may not vote because of it.
func (r *Replica) viewListening(v *View) {
	v.HeardQuorum = r.listened
	if r.listened && (!v.Validator || v.Voting || r.core.Halted()) {
		return
	}
	v.Responded, v.Missing = r.heard()
}
