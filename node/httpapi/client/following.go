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
	case *api.Status: // an export reads it before each page, and so leaves a node here
		return f.hasFollower.Load()
	}
	return false
}

// watchFollowed names the nodes that a follower avoids, after an answer of one. It also probes the silent ones, so that
// one that has returned is known before it is needed.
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
