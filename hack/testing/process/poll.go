package process

import (
	"context"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

// Patience is how long anything that should succeed may take on an overloaded machine.
const Patience = 3 * time.Minute

// Poll repeats a check until it succeeds. When the limit is reached or ctx ends, it returns the check's last error.
func Poll(ctx context.Context, limit time.Duration, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if !pause.For(ctx, 50*time.Millisecond) {
			return err
		}
	}
}
