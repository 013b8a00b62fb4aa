package client

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Losses returns the ranges of heights that recoveries have undone, as of the client's last answer or a later one. A
// client of [NewFailover] makes no request while the headers of its answers show that it knows them. Nodes up to release
// 0.5.0 list none. The caller must not change the result.
func (c *Client) Losses(ctx context.Context) (api.Losses, error) {
	if known, ok := c.failover.knownLosses(); ok {
		return known, nil
	}

	status, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	if c.failover != nil {
		c.failover.losses.Store(&status.Losses)
	}
	return status.Losses, nil
}

// LossMark returns the newest mark in the answers that a client of [NewFailover] has received. known is false until a
// node has sent one, which nodes up to release 0.5.0 never do.
func (c *Client) LossMark() (mark api.LossMark, known bool) {
	if c.failover == nil {
		return mark, false
	}
	newest := c.failover.lossMark.Load()
	if newest == nil {
		return mark, false
	}
	return newest.LossMark, true
}

// knownLosses returns the list that has the newest mark, if the client has it. f may be nil.
func (f *failover) knownLosses() (losses api.Losses, ok bool) {
	if f == nil {
		return nil, false
	}
	mark, stored := f.lossMark.Load(), f.losses.Load()
	switch {
	case mark == nil:
		return nil, false
	case mark.Count == 0:
		return nil, true
	case stored != nil && stored.Mark() == mark.LossMark:
		return *stored, true
	}
	return nil, false
}

// shownMark is a loss mark, and the node that has shown it first.
type shownMark struct {
	api.LossMark
	node *endpoint
}

// noteLosses records the mark of an answer, unless the client knows of more losses.
func (f *failover) noteLosses(mark api.LossMark, node *endpoint) {
	for {
		old := f.lossMark.Load()
		if old != nil && (old.LossMark == mark || old.Count > mark.Count) {
			return
		}
		if !f.lossMark.CompareAndSwap(old, &shownMark{LossMark: mark, node: node}) {
			continue
		}

		// Before the first answer, the height is that of [Client.AtLeast].
		if old != nil || mark.Count > 0 && f.unmarked.Load() {
			f.height.Store(0) // the heights that the client has seen may be those of lost blocks
		}
		return
	}
}

// warnOfTwoBranches warns once if a node that hears a quorum lacks the recovery of another. Only a person can tell
// whether that was a rehearsal. The visit must have a mark.
func (v *visit) warnOfTwoBranches(warn func(string)) {
	newest := v.failover.lossMark.Load()
	if v.unsynced || newest == nil || newest.node == v.node {
		return
	}

	lacksRecovery := *v.lossMark != newest.LossMark && v.lossMark.Count <= newest.Count
	if lacksRecovery && !v.failover.warnedOfBranches.Swap(true) {
		warn(fmt.Sprintf("two branches of the chain are running: %s has a recovery that %s lacks. "+
			"The one with more recoveries is used, even if it is a rehearsal: list only the nodes of the right one",
			addressOf(newest.node.base), addressOf(v.node.base)))
	}
}

// missesLoss reports whether another node has shown a loss that this one has not.
func (v *visit) missesLoss() bool {
	newest := v.failover.lossMark.Load()
	if newest == nil || newest.Count == 0 {
		return false
	}
	if v.lossMark == nil {
		return v.unsynced // a node of an earlier release that hears a quorum is on the chain that has continued
	}
	return v.lossMark.Count < newest.Count
}

// missedLoss is the reason why the answer of such a node does not count.
func (v *visit) missedLoss() error {
	return fmt.Errorf("%s lacks the recovery %s: %w", addressOf(v.node.base), v.failover.lossMark.Load().Newest.Short(), errMissedLoss)
}
