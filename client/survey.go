package client

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// surveyInterval is for how long the answers to a survey are reused before all nodes are asked again.
const surveyInterval = time.Minute

// survey asks all nodes which losses they know of. A loss is a range of final blocks that a recovery of the chain has
// undone. A node that has missed the recovery is stale: it still shows the lost payments as final. It may even report
// that it is synced, as a validator of the old chain does when it comes back, so only the other nodes can reveal it.
// Once any node has reported the loss, the HTTP client ignores the answers of stale nodes.
type survey struct {
	node *client.Client

	mu    sync.Mutex
	began time.Time
	done  chan struct{} // closed when every node has answered, has failed or is late
}

// mark returns a value that identifies the losses of which the client knows. It changes when the client learns of
// another.
func (s *survey) mark() api.LossMark {
	mark, _ := s.node.LossMark()
	return mark
}

// outdates reports whether a request must be repeated. seen is the result of [survey.mark] from before the request. If
// the client has learned of a loss since then, the answer may come from the old chain.
//
// To find out, outdates first asks all nodes, unless that was done within surveyInterval, and then again those whose
// request has failed. It also returns true if ctx ends while it waits for them, because the answer is then unchecked.
func (s *survey) outdates(ctx context.Context, seen api.LossMark) bool {
	interrupted := s.await(ctx, surveyInterval, timeLeft(ctx)/2)

	limited, cancel := context.WithTimeout(ctx, timeLeft(ctx)/2)
	defer cancel()
	s.node.AskFailedNodes(limited)
	return interrupted || s.mark() != seen
}

// askAll asks all nodes, even if that was done recently.
func (s *survey) askAll(ctx context.Context) { s.await(ctx, 0, timeLeft(ctx)/2) }

// findStaleNodes runs a survey before a payment or a cancellation, unless it has done so within surveyInterval.
// Otherwise the transaction could go to a stale node, and become final only on the branch that a recovery has
// abandoned.
func (n *Network) findStaleNodes(ctx context.Context) {
	n.paymentSurvey.await(ctx, surveyInterval, timeLeft(ctx)/4)
}

// await starts a survey, unless the last one began less than maxAge ago, and waits at most maxWait for its end.
// interrupted means that ctx has ended during the wait; reaching maxWait does not count.
func (s *survey) await(ctx context.Context, maxAge, maxWait time.Duration) (interrupted bool) {
	if s.node.NodeCount() == 1 {
		return false
	}
	done := s.start(ctx, maxAge)

	select {
	case <-done:
		return false
	default:
	}
	select {
	case <-done:
	case <-time.After(maxWait):
	case <-ctx.Done():
	}
	return ctx.Err() != nil
}

// start asks all nodes, unless the last survey began less than maxAge ago, and returns the done channel of the current
// survey. Cancelling ctx does not end the requests, because other calls rely on their answers.
func (s *survey) start(ctx context.Context, maxAge time.Duration) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.began) < maxAge {
		return s.done
	}

	done := make(chan struct{})
	s.began = time.Now()
	s.done = done
	go func() {
		defer close(done)
		s.node.FindNewest(context.WithoutCancel(ctx))
	}()
	return done
}
