package gossip

import (
	"math"
	"sync/atomic"
	"time"
)

// lastTime is when something last happened. It is safe for concurrent use.
type lastTime struct{ at atomic.Pointer[time.Time] }

func (t *lastTime) mark() { t.at.Store(new(time.Now())) }

// age is the time since the last mark, or the longest duration if there was none.
func (t *lastTime) age() time.Duration {
	if at := t.at.Load(); at != nil {
		return time.Since(*at)
	}
	return math.MaxInt64
}
