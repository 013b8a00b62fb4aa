package client

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

const (
	// The limits on concurrent requests to one address. A prompt request is one that the node answers immediately. A
	// waiting request is a submission that the node holds until its transaction is final. They are counted separately, so
	// that submissions that pile up on a halted chain do not delay reads.
	maxPromptRequests  = 64
	maxWaitingRequests = 128

	// An overloaded address gets no request for the time of its Retry-After header, but for at least defaultBackoff,
	// which also applies without that header, and for at most longestBackoff.
	defaultBackoff = 250 * time.Millisecond
	longestBackoff = time.Minute
)

var errNoSlot = errors.New("the node has not answered this client's earlier requests")

// throttle limits the requests of all calls to one address: docs/client-rules.md, "Load".
type throttle struct {
	prompt, waiting chan struct{} // each has an element for each request in flight

	mu     sync.Mutex
	until  time.Time // the end of the backoff
	reason error     // the answer that has asked for it
}

func newThrottle() *throttle {
	return &throttle{prompt: make(chan struct{}, maxPromptRequests), waiting: make(chan struct{}, maxWaitingRequests)}
}

// acquire takes a slot for a request, and fails with errNoSlot if none becomes free within patience or before ctx ends.
// waits means that the node may hold the request, and submits that it sends a transaction. A long-polling read needs no
// slot, because a program that follows the chain repeats it without end, and would occupy the slot permanently.
func (t *throttle) acquire(ctx context.Context, waits, submits bool, patience time.Duration) (release func(), err error) {
	if waits && !submits {
		return func() {}, nil
	}
	slots := t.prompt
	if waits {
		slots = t.waiting
	}
	release = func() { <-slots }

	select {
	case slots <- struct{}{}:
		return release, nil
	default:
	}

	select {
	case slots <- struct{}{}:
		return release, nil
	case <-time.After(patience):
	case <-ctx.Done():
	}
	return nil, errNoSlot
}

// note begins a backoff for the address if err is a 429 (a rate limit), or a 503 from a proxy. fromNode means that the
// response came from a node. A node's own 503 begins none: it concerns only one request, or only one of several nodes
// behind a load balancer.
func (t *throttle) note(err error, fromNode bool) {
	status, delay := statusOf(err)
	isOverloaded := status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable && !fromNode
	if !isOverloaded {
		return
	}

	until := time.Now().Add(min(max(delay, defaultBackoff), longestBackoff))
	t.mu.Lock()
	defer t.mu.Unlock()
	if until.After(t.until) {
		t.until, t.reason = until, err
	}
}

// backoff returns the time that is left of a backoff, and its reason. Both are zero if there is none.
func (t *throttle) backoff() (time.Duration, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if left := time.Until(t.until); left > 0 {
		return left, t.reason
	}
	return 0, nil
}

// AwaitBackoff waits while all addresses of a client of [NewFailover] have asked it to slow down, or until ctx ends.
// Calls that retry do so by themselves.
func (c *Client) AwaitBackoff(ctx context.Context) {
	for c.failover != nil {
		shortest := longestBackoff
		for _, node := range c.failover.nodes {
			left, _ := node.throttle.backoff()
			shortest = min(shortest, left)
		}
		if shortest == 0 || !pause.For(ctx, shortest) {
			return
		}
	}
}

// Busy reports whether an error is a 429 or a 503, or comes from the client's own limit on requests. It then returns the
// delay after which to repeat the request.
func Busy(err error) (delay time.Duration, busy bool) {
	status, _ := statusOf(err)
	switch {
	case status != http.StatusTooManyRequests && status != http.StatusServiceUnavailable && !errors.Is(err, errNoSlot):
		return 0, false
	case isBehind(err):
		return behindPause, true
	}
	return retryDelay(err), true
}

// statusOf returns the HTTP status of a node's or a proxy's error, and its Retry-After. Each is 0 if there is none.
func statusOf(err error) (status int, delay time.Duration) {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Status, e.RetryAfter
	}
	if e, ok := errors.AsType[*unexpectedResponse](err); ok {
		return e.code, e.retryAfter
	}
	return 0, 0
}

// retryAfter reads that header, as seconds or as a date. It returns 0 if there is no valid one.
func retryAfter(h http.Header) time.Duration {
	value := h.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(value); err == nil {
		return max(time.Until(date), 0)
	}
	return 0
}
