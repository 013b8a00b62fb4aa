package replica

import "cmp"

// This file decides whether a node waits for the turns of a validator that trails, which is called aid.
//
// Normally a node skips the turns of such a validator, since it cannot forge. That makes the chain faster, and so there are
// more blocks to fetch. A validator on a thin link, which kept pace before a restart, may then never catch up, and the chain
// has lost its spare. Waiting for its turns slows the chain until the validator is back. But it also slows payments, so it
// must end if it does not help.
//
// A node therefore measures the validator's gap, the number of blocks that it lacks, in intervals of 15 seconds:
//
//   - If the validator fetches blocks but its gap hardly shrinks, the aid begins.
//   - If the gap does not shrink with the aid either, the aid is suspended.
//   - The cause may pass, so the aid is tried again every ten minutes. The first retries come much sooner if the validator
//     has shown that it can fetch faster than the chain grows with the aid.
//
// Intervals are measured by the time in the blocks, not by the node's clock. All nodes then decide at the same height. That
// matters, because the aid has no effect while a quorum skips.

// chaseMillis is the length of an interval. At its end is a check.
const chaseMillis = 15_000

// earlyRetries take the place of retryMillis after one, two and three suspensions. A retry is made when the time of the blocks
// passes a multiple of the period. Each period divides the next, so nodes that have counted differently still retry together.
var earlyRetries = [...]uint64{2 * chaseMillis, 4 * chaseMillis, 8 * chaseMillis}

// chasePhase is what a node does for a validator that trails.
type chasePhase int

const (
	// unaided: its turns are skipped. It fetches nothing, so waiting cannot help, or it catches up quickly by itself.
	unaided chasePhase = iota
	// firstAided: its turns have been awaited since the last check. Its gap was still growing then, so a smaller one cannot
	// be expected before the next interval.
	firstAided
	// aided: its turns are awaited as long as each interval has a smaller gap than the one before.
	aided
	// suspended: waiting has not helped, so its turns are skipped until the next retry.
	suspended
)

// progress is how far a validator has come in one interval.
type progress struct {
	height uint64 // of its last block
	gap    uint64 // the fewest blocks that it has lacked. Blocks arrive in batches, so the gap at a check says little.
}

// chase is the state of the aid for one validator, from when it begins to trail until a check finds it level.
type chase struct {
	phase       chasePhase
	last        progress // in the interval that the last check has ended
	open        progress // since the last check
	hasBaseline bool     // there has been a check, so last is set

	chainHeight uint64 // at the last check
	mostFetched uint64 // the most blocks that the validator has fetched in one interval
	leastGrown  uint64 // the fewest blocks that the chain has made in an interval with aid; 0: there was none

	suspensions  int    // since the validator last came nearer than suspendedGap
	suspendedGap uint64 // its gap at the last suspension
}

// isAwaited reports whether the node waits for the validator's turns.
func (c *chase) isAwaited() bool { return c.phase == firstAided || c.phase == aided }

// observe takes the validator's progress at the beginning of a height.
func (c *chase) observe(now progress) {
	c.open = progress{height: now.height, gap: min(c.open.gap, now.gap)}
}

// check ends an interval, decides the phase for the next one, and begins that with the progress of this moment. The interval
// has ended between two consecutive blocks, whose times are before and after.
func (c *chase) check(now progress, before, after uint64) {
	fetched := c.open.height - min(c.open.height, c.last.height)
	gained := c.last.gap - min(c.last.gap, c.open.gap)

	// The gap shrinks by what the validator fetches, less what the chain grows. If it shrinks by at least half of what is
	// fetched, it closes at least as fast as it has opened, so the validator's return takes no longer than its absence.
	returnsSoon := 2*gained >= fetched
	isStuck := fetched == 0 // waiting for its turns cannot help
	aidHelps := (c.phase == firstAided && fetched > 0) || (c.phase == aided && gained > 0)

	c.noteSpeeds(fetched, now.height+now.gap)
	if c.open.gap < c.suspendedGap {
		c.suspensions = 0 // it has made up for its last setback
	}

	switch {
	case !c.hasBaseline, c.phase == suspended && !c.isRetry(before, after):
		// The phase stays: there is no earlier interval to compare with, or the next retry is not due.
	case aidHelps:
		c.phase = aided
	case c.isAwaited():
		c.phase, c.suspendedGap = suspended, c.open.gap
		c.suspensions++
	case returnsSoon, isStuck:
		c.phase = unaided
	default:
		c.phase = firstAided
	}
	c.last, c.open, c.hasBaseline = c.open, now, true
}

// noteSpeeds takes how many blocks the validator has fetched in the interval that ends, and the height of the chain.
func (c *chase) noteSpeeds(fetched, chainHeight uint64) {
	if c.hasBaseline {
		c.mostFetched = max(c.mostFetched, fetched)
	}
	if grown := chainHeight - min(chainHeight, c.chainHeight); c.isAwaited() {
		c.leastGrown = min(cmp.Or(c.leastGrown, grown), grown)
	}
	c.chainHeight = chainHeight
}

// isRetry reports whether a suspended aid is tried again between two block times.
func (c *chase) isRetry(before, after uint64) bool {
	period := uint64(retryMillis)
	if c.mostFetched > c.leastGrown && c.suspensions <= len(earlyRetries) {
		period = earlyRetries[max(c.suspensions, 1)-1]
	}
	return before/period != after/period
}
