package fetch

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Engine is what a [Driver] drives: it decides which peer to ask for what. Times are measured from one arbitrary start.
type Engine[A any] interface {
	Next() time.Duration // time of the next Tick, unless something happens before
	Tick(now time.Duration) error
	Answered(came time.Duration, id RequestID, answer A, err error) error
}

// Driver gives an [Engine] the real clock and real answers. Only Now may be called from other goroutines.
type Driver[A any] struct {
	ctx     context.Context
	start   time.Time
	answers chan answer[A]
	pending map[RequestID]*pending // the requests without an answer
	asking  sync.WaitGroup
}

type pending struct {
	cancel   context.CancelFunc
	received atomic.Int64 // bytes
}

// pendingKey finds a request in its context.
type pendingKey struct{}

// CountBytes tells the engine that bytes of an answer have arrived. ctx is the one that [Driver.Ask] has passed; any other is
// ignored.
func CountBytes(ctx context.Context, count int) {
	if p, isRequest := ctx.Value(pendingKey{}).(*pending); isRequest {
		p.received.Add(int64(count))
	}
}

type answer[A any] struct {
	id    RequestID
	came  time.Duration
	value A
	err   error
}

// NewDriver makes a Driver for at most maxRequests requests at the same time. The caller must close it.
func NewDriver[A any](ctx context.Context, maxRequests int) *Driver[A] {
	return &Driver[A]{
		ctx: ctx, start: time.Now(), pending: map[RequestID]*pending{},
		answers: make(chan answer[A], maxRequests), // so no sender waits to put one in
	}
}

// Now is the engine's time.
func (d *Driver[A]) Now() time.Duration { return time.Since(d.start) }

// Ask calls ask in a goroutine; the engine gets what it returns. ask must return soon after its context ends, and report
// its progress with [CountBytes].
func (d *Driver[A]) Ask(id RequestID, ask func(context.Context) (A, error)) {
	ctx, cancel := context.WithCancel(d.ctx)
	p := &pending{cancel: cancel}
	d.pending[id] = p
	d.asking.Go(func() {
		value, err := ask(context.WithValue(ctx, pendingKey{}, p))
		d.answers <- answer[A]{id, d.Now(), value, err}
	})
}

// Cancel ends a request without an answer early.
func (d *Driver[A]) Cancel(id RequestID) { d.pending[id].cancel() }

// Received returns how many bytes have arrived for a request without an answer.
func (d *Driver[A]) Received(id RequestID) int { return int(d.pending[id].received.Load()) }

// Step waits until something happens and gives it to the engine: an answer, a wake-up, or the time of its next tick. It returns the
// engine's error, or that of the context.
func (d *Driver[A]) Step(e Engine[A], wake <-chan struct{}) error {
	select { // answers first: they must not seem late only because the engine was busy
	case <-d.ctx.Done():
		return d.ctx.Err()
	case a := <-d.answers:
		return d.answered(e, a)
	default:
	}
	if wait := e.Next() - d.Now(); wait > 0 {
		select {
		case <-d.ctx.Done():
			return d.ctx.Err()
		case a := <-d.answers:
			return d.answered(e, a)
		case <-wake:
		case <-time.After(wait):
		}
	}
	return e.Tick(d.Now())
}

func (d *Driver[A]) answered(e Engine[A], a answer[A]) error {
	d.Cancel(a.id) // frees what the context holds
	delete(d.pending, a.id)
	return e.Answered(a.came, a.id, a.value, a.err)
}

// Close ends all requests and waits for their goroutines.
func (d *Driver[A]) Close() {
	for _, p := range d.pending {
		p.cancel()
	}
	d.asking.Wait()
}
