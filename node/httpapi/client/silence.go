package client

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/connection"
)

// silenceMemory is for how long [Client.FindNewest] skips a silent node. It is short, because a node that was down may
// return with a recovery.
const silenceMemory = 10 * time.Second

// silence remembers that a node has neither answered nor refused, as when its machine is off.
type silence struct {
	noticed atomic.Pointer[time.Time] // nil: it has answered since
	warned  atomic.Bool               // a warning has named the node since its last answer
	probed  atomic.Bool               // a request of [Client.probeSilentNodes] is open
}

func (s *silence) note() { s.noticed.Store(new(time.Now())) }

// noteTimeout looks at the end of a request with this context, whose answer was due at some time. A caller that had
// hardly any time proves nothing about the node.
func (s *silence) noteTimeout(ctx context.Context, due time.Time, err error) {
	timedOut := err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded)
	if timedOut && time.Since(due) >= connection.SpareWait(ctx) {
		s.note()
	}
}

func (s *silence) end() {
	s.noticed.Store(nil)
	s.warned.Store(false)
}

func (s *silence) lasts() bool { return s.noticed.Load() != nil }

func (s *silence) isRecent() bool {
	noticed := s.noticed.Load()
	return noticed != nil && time.Since(*noticed) < silenceMemory
}

// probeSilentNodes finds out in the background whether they have returned, so that a wait can move on to them.
func (c *Client) probeSilentNodes(ctx context.Context) {
	for _, node := range c.failover.nodes {
		if !node.silence.lasts() || node.silence.probed.Swap(true) {
			continue
		}
		single := (&visit{failover: c.failover, node: node}).client(c)
		go func() {
			defer node.silence.probed.Store(false)
			single.reportHeight(ctx)
		}()
	}
}
