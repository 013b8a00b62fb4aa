package node

import (
	"context"
	"time"
)

// A pacer rests restFactor times as long as a call has taken, and at most maxRest.
const (
	restFactor = 9
	maxRest    = time.Second
)

// pacer runs calls one at a time with a rest after each, so that clients cannot keep the event loop busy with them.
type pacer chan struct{}

func newPacer() pacer { return make(pacer, 1) }

// run calls fn when it is its turn, unless ctx ends first.
func (p pacer) run(ctx context.Context, fn func() error) error {
	select {
	case p <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}

	start := time.Now()
	defer func() { time.AfterFunc(min(restFactor*time.Since(start), maxRest), func() { <-p }) }()
	return fn()
}
