package replica

// A chain is faster without a slow validator than with it, because it no longer waits for that validator's turns. So a
// validator that kept pace before a restart may be unable to follow while it is skipped, and the chain would have no spare
// from then on. A node therefore watches each validator that trails, and waits for its turns if that lets it return.
//
// The checks follow the time of the blocks. All nodes then decide at the same height: a quorum that skips would not wait
// for the rest.

// chaseMillis is the time between two checks. A request for blocks is answered within that time, or has failed.
const chaseMillis = 15_000

// chasePhase is what a node does for a validator that trails.
type chasePhase int

const (
	// unaided: its turns are skipped. It is stuck, or returns by itself.
	unaided chasePhase = iota
	// firstAided: its turns are awaited, since the last check. Whether that helps shows only in the next interval.
	firstAided
	// aided: its turns are awaited as long as its gap shrinks.
	aided
	// hopeless: waiting has not helped, so its turns are skipped until the periodic retry.
	hopeless
)

// progress is how far a validator has come in the interval between two checks.
type progress struct {
	height uint64 // of its last block
	gap    uint64 // the fewest blocks that it has lacked. Blocks arrive in batches, so the gap at a check says little.
}

// chase follows one validator from when it begins to trail until a check finds it level.
type chase struct {
	phase       chasePhase
	last, open  progress // in the interval before the last check, and since then
	hasBaseline bool     // a check has set last
}

func (c *chase) isAwaited() bool { return c.phase == firstAided || c.phase == aided }

// observe takes the validator's progress at the beginning of a height.
func (c *chase) observe(now progress) {
	c.open = progress{height: now.height, gap: min(c.open.gap, now.gap)}
}

// check ends an interval, and begins the next one with the progress of this moment. isRetry gives a hopeless validator
// another chance.
func (c *chase) check(now progress, isRetry bool) {
	fetched := c.open.height - min(c.open.height, c.last.height)
	gained := c.last.gap - min(c.last.gap, c.open.gap)

	// With less, the chain grows more than half as fast as the validator fetches, and its return would take longer than
	// its absence.
	gainsEnough := 2*gained >= fetched

	switch {
	case !c.hasBaseline, c.phase == hopeless && !isRetry:
	case c.phase == firstAided && fetched > 0, c.phase == aided && gained > 0:
		c.phase = aided
	case c.isAwaited():
		c.phase = hopeless
	case gainsEnough: // which includes one that is stuck
		c.phase = unaided
	default:
		c.phase = firstAided
	}
	c.last, c.open, c.hasBaseline = c.open, now, true
}
