package node

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
)

const (
	// reentryTimeout is how long a node that has caught up stays unready for its validator to enter the set again. That
	// takes seconds, unless the chain has halted, makes no empty blocks, or does not include the transaction.
	reentryTimeout = time.Minute
	// reentryChecks is the same in checks of the registrar, so that time spent frozen or catching up does not count.
	reentryChecks = int64(reentryTimeout / enterSetInterval)
)

// reentry keeps a node unready while its validator returns to the set. A disruption budget counts ready pods, and would
// otherwise let the next validator stop while the chain cannot spare one. Any goroutine may use it.
type reentry struct {
	key      chain.PublicKey                   // the consensus key of this node
	entering func() (*ledger.Validator, error) // the record of its validator if that is on its way into the set, or nil
	log      *slog.Logger

	checks atomic.Int64 // how many checks in a row have found the validator returning
}

// delaysReadiness reports whether the node still waits for its validator to count in the set.
func (r *reentry) delaysReadiness() bool {
	return r.checks.Load() < reentryChecks && r.isReturning()
}

// check counts towards the timeout. The registrar calls it while the node has caught up, before it requests to enter.
func (r *reentry) check() {
	if !r.isReturning() {
		r.checks.Store(0)
		return
	}
	if r.checks.Add(1) == reentryChecks {
		r.log.Warn("validator is not back in the set, and readiness no longer waits for it", "waited", reentryTimeout)
	}
}

func (r *reentry) isReturning() bool {
	v, err := r.entering()
	if err != nil || v == nil || v.Keys.Consensus != r.key {
		return false
	}

	// A new validator stays ready while it is staked: the chain has never relied on it. Entering resets the missed turns,
	// so only the earlier checks know of a member that has never forged.
	return v.Forged > 0 || v.Record.Missed > 0 || r.checks.Load() > 0
}

// mayHaveMissedRemoval reports whether a validator that was frozen cannot know yet that it is still in the set.
func mayHaveMissedRemoval(v *replica.View, sinceResumed time.Duration) bool {
	const (
		backlogTime   = time.Second      // it first reads old messages, in which the others are still at its height
		reconnectTime = 30 * time.Second // if it hears no quorum by then, the chain has probably halted
	)
	if !v.Validator || v.Set.Len() == 1 {
		return false
	}
	return sinceResumed < backlogTime || (sinceResumed < reconnectTime && !v.HasQuorumPresent())
}
