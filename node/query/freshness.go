package query

import (
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/replica"
)

// syncCheckInterval is how long Freshness reuses what it knows about catching up. Finding out reads the state of every
// peer, which is too slow for each request.
const syncCheckInterval = 100 * time.Millisecond

// syncCheck is whether the node was catching up at one time.
type syncCheck struct {
	at     time.Time
	behind bool
}

// Freshness implements httpapi.Chain.
func (c *Chain) Freshness() httpapi.Freshness {
	now := c.from.Now()

	// A node that was paused, or whose disk hangs, has heard no validator since it published the view.
	isRecent := now.Sub(*c.published.Load()) <= replica.PresenceWindow*time.Millisecond
	view := c.view.Load()
	hearsQuorum := isRecent && view.HasQuorumPresent()
	return httpapi.Freshness{
		GenesisHash: c.genesisText,
		Height:      view.Height,
		Synced:      hearsQuorum && !c.catchingUp(now),
		Losses:      lossesOf(view).Mark(),
	}
}

// EndsBelow implements httpapi.Chain. It is stricter than being synced, which tolerates a lag of two seconds and lasts for
// some seconds after the node was cut off.
func (c *Chain) EndsBelow(height uint64) bool {
	const maxViewAge = 500 * time.Millisecond // with the window of JustOnline, two seconds

	isRecent := c.from.Now().Sub(*c.published.Load()) <= maxViewAge
	view := c.view.Load()
	if view.Recovery != nil {
		return false // the block of the pending record decides whether the height is lost
	}
	claimed, _ := c.from.SyncTarget()
	return isRecent && view.Set.Quorum(view.JustOnline) && max(claimed, view.Height) < height
}

// catchingUp reports whether the node was behind its peers at most syncCheckInterval ago.
func (c *Chain) catchingUp(now time.Time) bool {
	last := c.lastSyncCheck.Load()
	if last != nil && now.Sub(last.at) < syncCheckInterval {
		return last.behind
	}

	_, behind := c.from.SyncTarget()
	c.lastSyncCheck.Store(&syncCheck{at: now, behind: behind})
	return behind
}
