// Package lag defines when a node is behind the chain. Readiness, X-Node-Synced, the status, the lag metric, entering
// the validator set and the simulator all use this definition.
//
// A node is behind if it lacks a block that validators with more than a third of the stake have claimed two seconds ago.
// The number of missing blocks does not matter, because a block may take ten milliseconds or ten seconds: a distant node
// keeps pace with a busy chain although it always lacks some.
//
// So a node that is not behind may lack final blocks. Nothing may conclude from it that a block does not exist, or that
// a transaction cannot become final: compare with [Progress].Target, or with the time of the node's last block.
package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

const (
	// tolerance is how long a node may take to reach a claimed height. A fetch takes a round trip and a sync of the disk.
	tolerance = 2 * time.Second

	// A node that has started, was cut off or was frozen cannot know how old the blocks of the first claims are, and it
	// may read old claims before the current ones. So for reconnectTime it has only reconnectTolerance, and none at all
	// after it was frozen for longer than the tolerance.
	reconnectTime      = time.Second
	reconnectTolerance = 500 * time.Millisecond

	// steadyTime keeps readiness from flapping. A node that falls behind again within this time stays behind until it has
	// kept pace for as long.
	steadyTime = 10 * time.Second
)

// Claim is the last height that a connected peer says it has decided.
type Claim struct {
	Peer   chain.PublicKey
	Height uint64
}

// Progress is how far a node has come.
type Progress struct {
	Height uint64 // of its last final block
	Target uint64 // the highest that validators with more than a third of the stake claim; at least Height
	Behind bool
}

// Blocks is how many blocks a node that is behind lacks, and at least one. It is 0 for any other node.
func (p Progress) Blocks() uint64 {
	if !p.Behind {
		return 0
	}
	return max(p.Target-p.Height, 1)
}

// deadline is when a node must have reached a height.
type deadline struct {
	height uint64
	at     time.Duration
}

// Tracker decides whether one node is behind. It has no clock, and is not safe for concurrent use. The zero value is
// that of a node that has just started.
type Tracker struct {
	deadlines []deadline // of the targets that the node has not reached, by ascending height
	overdue   uint64     // the highest target whose deadline has passed

	updated       time.Duration // the time of the last update
	reconnectEnds time.Duration // until then, new targets get reconnectTolerance
	thawEnds      time.Duration // until then, they get none
	hasStarted    bool

	behind      bool
	behindUntil time.Duration // the node stays behind at least until then
	isRelapse   bool          // the node has fallen behind before steadyAt
	steadyAt    time.Duration // steadyTime after it has last caught up
}

// Update returns the progress at an instant of a monotonic clock. Call it when a claim arrives, and at least once a
// second: a longer gap means that the process was frozen. It sorts claims in place.
func (t *Tracker) Update(now time.Duration, v *replica.View, claims []Claim) Progress {
	target := max(v.Height, targetHeight(claims, v.Set))

	wasFrozen := t.hasStarted && now-t.updated > tolerance
	if wasFrozen {
		t.thawEnds = now + reconnectTime
	}
	if !t.hasStarted || wasFrozen || !v.Set.Quorum(v.Online) {
		t.reconnectEnds = now + reconnectTime
	}
	t.hasStarted, t.updated = true, now

	t.updateDeadlines(now, v.Height, target)
	cannotFollow := v.DiskFull && target > v.Height // no wait would bring the block
	t.judge(now, t.overdue > v.Height || cannotFollow)
	return Progress{Height: v.Height, Target: target, Behind: t.behind}
}

// updateDeadlines gives a new target its deadline, and drops the deadlines that are met or have passed.
func (t *Tracker) updateDeadlines(now time.Duration, height, target uint64) {
	// The target falls when peers disconnect. The node is not behind a claim that has gone.
	t.overdue = min(t.overdue, target)
	highest := max(height, t.overdue)

	open := t.deadlines[:0]
	for _, d := range t.deadlines {
		d.height = min(d.height, target)
		switch {
		case d.at <= now:
			t.overdue = max(t.overdue, d.height)
		case d.height > highest:
			open = append(open, d)
		}
		highest = max(highest, d.height)
	}
	t.deadlines = open

	switch {
	case target <= highest:
	case now < t.thawEnds:
		t.overdue = target
	case now < t.reconnectEnds:
		t.deadlines = append(t.deadlines, deadline{height: target, at: now + reconnectTolerance})
	default:
		t.deadlines = append(t.deadlines, deadline{height: target, at: now + tolerance})
	}
}

// judge begins and ends the time in which the node is behind. isLate means that it has missed a deadline, and still
// lacks that block.
func (t *Tracker) judge(now time.Duration, isLate bool) {
	if isLate && !t.behind {
		t.behind, t.isRelapse = true, now < t.steadyAt
		// A distant node misses each of the short deadlines, and that is no relapse.
		t.behindUntil = t.reconnectEnds + reconnectTolerance
	}
	if isLate && t.isRelapse {
		t.behindUntil = now + steadyTime
	}
	if !isLate && t.behind && now >= t.behindUntil {
		t.behind, t.steadyAt = false, now+steadyTime
	}
}

// targetHeight is the greatest height that validators with more than a third of the stake claim to have decided: at
// least one of them is honest. It sorts claims in place.
func targetHeight(claims []Claim, set *stake.Set) uint64 {
	slices.SortFunc(claims, func(a, b Claim) int { return cmp.Compare(b.Height, a.Height) })

	var claimed uint64
	for _, c := range claims {
		i, isValidator := set.ByPeer(c.Peer)
		if !isValidator {
			continue
		}
		claimed += set.At(i).Stake
		if set.BlockingMinority(claimed) {
			return c.Height
		}
	}
	return 0
}
