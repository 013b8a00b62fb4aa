package client

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// surveyInterval is for how long the answers of all nodes about their losses count.
const surveyInterval = time.Minute

// survey keeps a node that has missed a loss from deciding on a transaction. Such a node may report that it is synced,
// as a returned validator of the old chain does, so only the other nodes can reveal it.
type survey struct {
	node *client.Client

	mu    sync.Mutex
	began time.Time
	done  chan struct{} // closed when every node has answered, has failed or is late
}

// mark identifies the losses that are known now.
func (s *survey) mark() api.LossMark {
	mark, _ := s.node.LossMark()
	return mark
}

// outdates reports whether a request must be repeated that began when the mark was seen. It asks all nodes first,
// unless that was done recently. It also returns true if ctx ends while it waits for them.
func (s *survey) outdates(ctx context.Context, seen api.LossMark) bool {
	interrupted := s.await(ctx, surveyInterval, timeLeft(ctx)/2)
	return interrupted || s.mark() != seen
}

// askAll asks all nodes, even if that was done recently.
func (s *survey) askAll(ctx context.Context) { s.await(ctx, 0, timeLeft(ctx)/2) }

// findStaleNodes keeps a payment or a cancellation from going to a branch that a recovery has abandoned.
func (n *Network) findStaleNodes(ctx context.Context) {
	n.paymentSurvey.await(ctx, surveyInterval, timeLeft(ctx)/4)
}

// await waits for answers that are younger than maxAge, but no longer than maxWait.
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

// start asks all nodes, unless that began less than maxAge ago. The requests outlast ctx, because other calls rely on
// their answers.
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
