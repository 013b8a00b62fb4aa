// Package pause waits in a way that a context can cancel.
package pause

import (
	"context"
	"time"
)

// For waits until d has passed or ctx ends. It returns false if ctx has ended.
func For(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
