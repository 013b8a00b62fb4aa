package client

import (
	"context"
	"math"
	"time"

	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// ampleTime is enough for a failover past two nodes that hang, even if each of them gets its full timeout, as it
	// does in a request without a deadline.
	ampleTime = 16 * time.Second
	// lanesPerHalving is the number of lanes between a remaining time and half of it. With 4, the remaining times of
	// the calls in one lane differ by less than a fifth.
	lanesPerHalving = 4
)

// lane groups calls by the time that is left until their deadlines. Only calls of one lane share a request. Lane 0 has
// those with at least ampleTime, and all calls if there is only one node.
//
// A shared request derives its timeout for each node from the latest deadline among its callers. If the first node
// hangs, a caller with a much earlier deadline would time out before the second node is asked.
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
