package catchup

import (
	"math"
	"time"
)

// The requests of a node share its link. If that is thin, full batches take long, and none of their blocks counts
// meanwhile. Hedged requests then only bring the same blocks twice. So both follow the speed of the last answer. Any peer's
// quick answer restores them at once, so a slow peer cannot hold them down.

const (
	// firstBlocks is how many blocks a node asks for while it knows nothing of its link.
	firstBlocks = 8
	// usualAnswer is how long an answer should take. That is far below the timeout: connections share a full link unevenly.
	usualAnswer = requestTimeout / 6
)

// pace is what a node has learned about the speed of its link.
type pace struct {
	blocks int           // the most that a new request asks for: 1 to BatchBlocks
	took   time.Duration // by the last answer with blocks

	// quickest is the least that any answer has taken since the last one with a single block, which cannot be made quicker.
	quickest time.Duration
}

// answered takes how many blocks an answer has brought, and how long after its request.
func (p *pace) answered(blocks int, took time.Duration) {
	if blocks == 0 {
		return
	}
	p.took = max(took, time.Millisecond)
	if p.quickest == 0 || p.took < p.quickest || blocks == 1 {
		p.quickest = p.took
	}

	// If even the quickest answer was slow, the cause may be a round trip or a busy peer, and then only larger batches help.
	target := min(max(usualAnswer, p.quickest*3/2), requestTimeout/2)
	fitting := int(math.Ceil(float64(blocks) * target.Seconds() / p.took.Seconds()))

	// A few blocks at the tip take a round trip like many, so only a really slow answer shows that the batches are too large.
	if fitting > p.blocks || p.took > target+usualAnswer {
		p.blocks = min(max(fitting, 1), BatchBlocks)
	}
}

// timedOut takes how many blocks a request has asked for in vain. Each try costs a whole timeout, so the steps are large.
func (p *pace) timedOut(blocks int) { p.blocks = min(p.blocks, max(blocks/8, 1)) }

// hedgeAfter is how long a request for the next block may take before another peer is asked too.
func (p *pace) hedgeAfter() time.Duration { return max(hedgeAfter, 3*p.took) }
