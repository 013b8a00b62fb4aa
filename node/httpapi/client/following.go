package client

import (
	"context"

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
