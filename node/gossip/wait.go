package gossip

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

// notify wakes the receiver of c, which has room for one value, unless a wake-up waits for it already.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// pauseAbout waits about d, and reports whether ctx continues.
func pauseAbout(ctx context.Context, d time.Duration) bool { return pause.For(ctx, jittered(d)) }

// jittered is d, a tenth more or less, so that nodes started together do not stay in step.
func jittered(d time.Duration) time.Duration {
	return d + time.Duration((rand.Float64()-0.5)*0.2*float64(d))
}
