package privacy

import (
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/replica"
)

const (
	// isolatedAfter is how long a private node must have been without a quorum before it can count as isolated.
	isolatedAfter = 5 * time.Second
	// longestRestart is how long a node that has had a quorum before assumes that silent validators are restarting.
	longestRestart = 2 * time.Minute
)

// isolation finds out whether a private node lacks a quorum because it is cut off from the validators. Such a node passes
// on no transactions, perhaps for ever. A node of a halted chain is not isolated: it passes them on when the chain continues.
type isolation struct {
	isolated atomic.Bool

	quorumAt time.Duration // the uptime at which the node last had a quorum present, or started
	height   uint64        // of the node, until isolatedAfter later
}

// update takes the current view. Only one goroutine may call it.
func (i *isolation) update(v *replica.View, now time.Duration) {
	if v.HasQuorumPresent() {
		i.quorumAt = now
	}
	if now-i.quorumAt < isolatedAfter {
		i.height = v.Height
		i.isolated.Store(false)
		return
	}

	chainContinues := v.Height > i.height
	mayBeRestart := v.HeardQuorum && now-i.quorumAt < longestRestart
	allOffline := v.Present() == 0 && !mayBeRestart
	i.isolated.Store(chainContinues || allOffline)
}
