package client

import (
	"context"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// isReadOfFollower reports whether an answer is one that a program asks for again and again, to follow the chain.
func (f *failover) isReadOfFollower(answer any) bool {
	switch answer.(type) {
	case *api.EventPage, *entryPageJSON:
		f.hasFollower.Store(true)
		return true
	// An export reads the status before each page, so this is the request at which it fails over to another node.
	case *api.Status:
		return f.hasFollower.Load()
	}
	return false
}

// watchFollowed is called after a node has answered a follower. A follower runs for long and fails over without an
// error, so this warns when that node is no longer synced, and of each node that is silent (does not respond at all).
// It also probes the silent nodes in the background, so that one that is back is known before it is needed.
func (c *Client) watchFollowed(ctx context.Context, v *visit) {
	if !c.failover.hasChoice() {
		return
	}
	if wasUnsynced := v.node.unsynced.Swap(v.unsynced); v.unsynced && !wasUnsynced {
		c.warn(addressOf(v.node.base) + " is behind or hears no quorum; preferring the other nodes")
	}
	for _, node := range c.failover.nodes {
		c.warnOfSilence(node)
	}
	c.probeSilentNodes(ctx)
}

// surveyWhileIdle is called when a follower has waited, and got no block. Its node may be stuck although it reports that it
// is synced, as a validator that has missed a recovery does. Only the other nodes can tell that from a quiet chain.
func (c *Client) surveyWhileIdle(ctx context.Context) {
	f := c.failover
	if f == nil {
		return
	}

	last := f.idleSurvey.Load()
	isDue := last == nil || time.Since(*last) >= time.Minute
	if isDue && f.idleSurvey.CompareAndSwap(last, new(time.Now())) {
		c.FindNewest(ctx)
	}
}
