package client

import (
	"context"
	"math"
	"time"

	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// ampleTime outlasts two nodes that hang, also in a request without a deadline.
	ampleTime = 16 * time.Second
	// lanesPerHalving makes the remaining times in one lane differ by less than a fifth.
	lanesPerHalving = 4
)

// lane is the calls that may share a request. Those with ample time are in lane 0.
//
// A shared request divides the time of its most patient caller among the nodes. If the first node hangs, a caller with
// much less time would end before the second one is asked.
type lane int

func laneOf(ctx context.Context, node func() *client.Client) lane {
	left := timeLeft(ctx)
	if left >= ampleTime || node().NodeCount() == 1 {
		return 0
	}

	halvings := math.Log2(float64(ampleTime) / float64(max(left, time.Millisecond)))
	return 1 + lane(lanesPerHalving*halvings)
}

// timeLeft is the longest duration if ctx has no deadline.
func timeLeft(ctx context.Context) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return math.MaxInt64
	}
	return time.Until(deadline)
}
