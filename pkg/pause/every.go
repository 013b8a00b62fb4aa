package pause

import (
	"context"
	"time"
)

// Every calls do after each interval. It returns the first error of do, or nil when ctx ends.
func Every(ctx context.Context, interval time.Duration, do func() error) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			if err := do(); err != nil {
				return err
			}
		}
	}
}
