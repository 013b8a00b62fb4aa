package client

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// silenceMemory is how long [Client.FindNewest] skips a silent node. It is short, because a node that was down may come
// back as the only one that knows of a recovery of the chain, which the client must learn of.
const silenceMemory = 10 * time.Second

// silence remembers that a node has neither answered nor refused the connection, as when its machine is off. Each
// request to such a node would last until its timeout, so failover asks it last or skips it.
type silence struct {
	noticed   atomic.Pointer[time.Time] // when it was last late or found silent; nil: it has answered since
	confirmed atomic.Pointer[time.Time] // like noticed, but set only by a timeout or by [Client.isSilent]
	warned    atomic.Bool               // a warning has named the node since its last answer
	probed    atomic.Bool               // a request of [Client.probeSilentNodes] is open
	answers   atomic.Uint64             // how many the node has given
	check     singleflight.Group        // concurrent calls share the requests of [Client.isSilent]
}

func (s *silence) note() { s.noticed.Store(new(time.Now())) }

func (s *silence) confirm() {
	s.note()
	s.confirmed.Store(new(time.Now()))
}

// isCertain reports whether the silence is confirmed, so that a round (one pass through the nodes) may skip the node.
// againstUnsynced means that the round would then use the answer of a node that is not synced. That answer may come from
// blocks that a recovery has undone, so the confirmation must be more recent than silenceMemory.
func (s *silence) isCertain(againstUnsynced bool) bool {
	at := s.confirmed.Load()
	return at != nil && (!againstUnsynced || time.Since(*at) < silenceMemory)
}

// noteTimeout confirms the silence if a request has failed because the deadline of ctx has passed. due is when the
// answer was expected. The node must have had at least [connection.SpareWait] beyond that, because a timeout after a
// very short deadline proves nothing about it.
func (s *silence) noteTimeout(ctx context.Context, due time.Time, err error) {
	timedOut := err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded)
	if timedOut && time.Since(due) >= connection.SpareWait(ctx) {
		s.confirm()
	}
}

func (s *silence) end() {
	s.answers.Add(1)
	s.noticed.Store(nil)
	s.confirmed.Store(nil)
	s.warned.Store(false)
}

func (s *silence) lasts() bool { return s.noticed.Load() != nil }

func (s *silence) isRecent() bool {
	noticed := s.noticed.Load()
	return noticed != nil && time.Since(*noticed) < silenceMemory
}

// probeSilentNodes asks each silent node for its status in the background. An answer ends the node's silence, so that a
// call that is long polling can fail over to it again.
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

// warnOfSilence names a silent node once, until it answers again.
func (c *Client) warnOfSilence(node *endpoint) {
	if node.silence.isRecent() && !node.silence.warned.Swap(true) {
		c.warn(addressOf(node.base) + " has not answered in time; continuing without it")
	}
}

// errSilent ends a request before its timeout.
var errSilent = errors.New("it is silent, while another node answers")

// leaveIfSilent lets a request fail over before its timeout. It returns a context for the request, which is cancelled
// with errSilent if the answer is overdue and [Client.isSilent] finds the node silent. hold is how long the node may
// keep a long poll open before its answer is due. Call stop after the request.
func (c *Client) leaveIfSilent(ctx context.Context, node *endpoint, hold time.Duration) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	answers := node.silence.answers.Load()
	overdue := time.AfterFunc(hold+connection.SpareWait(ctx), func() {
		if node.silence.answers.Load() == answers && c.isSilent(ctx, node) {
			cancel(errSilent)
		}
	})
	return ctx, func() {
		overdue.Stop()
		cancel(nil)
	}
}

// isSilent finds out whether a node leaves a request for its status unanswered, while another node answers one. So neither
// a slow request nor a slow link of the client makes a node silent.
func (c *Client) isSilent(ctx context.Context, node *endpoint) bool {
	checked := node.silence.check.DoChan("", func() (any, error) {
		ctx := context.WithoutCancel(ctx) // other calls may wait for the result
		answers := node.silence.answers.Load()
		replied := make(chan surveyReply, len(c.failover.nodes))
		c.askForHeight(ctx, node, replied)
		select {
		case <-replied:
			return false, nil
		case <-time.After(2 * connection.SpareWait(ctx)):
		}

		for _, other := range c.failover.nodes {
			if other != node {
				c.askForHeight(ctx, other, replied)
			}
		}
		for {
			switch reply := <-replied; {
			case reply.node == node, node.silence.answers.Load() != answers:
				return false, nil
			case reply.answered:
				node.silence.confirm()
				return true, nil
			}
		}
	})

	select {
	case result := <-checked:
		return result.Val.(bool)
	case <-ctx.Done():
		return false
	}
}
