package statement

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Gap is the beginning of a period, for which a node does not know all changes of a balance. The node has removed the
// blocks, joined by snapshot, or ran a release that did not record payouts.
type Gap struct {
	Height uint64    // the first block after the gap
	End    time.Time // all changes from this time on are known
}

// FindGap returns what a node lacks of the period that begins at since, or nil. A zero since is the start of the chain.
// The node has blocks from the height first on, and knows all changes from the height complete on.
func FindGap(ctx context.Context, c *client.Client, first, complete uint64, since time.Time) (*Gap, error) {
	if complete <= 1 {
		return nil, nil
	}

	// The last block of the gap gives its exact end. Without that block, the next one gives an upper bound.
	height := max(first, complete-1)
	block, err := c.Block(ctx, strconv.FormatUint(height, 10))
	if err != nil {
		return nil, fmt.Errorf("find where the node's history begins: %w", err)
	}
	end := time.UnixMilli(int64(block.Header.Time))
	if height < complete {
		end = end.Add(time.Millisecond)
	}

	if !since.Before(end) {
		return nil, nil
	}
	return &Gap{Height: complete, End: end}, nil
}

// Covers reports whether all of a period that ends at until lies in the gap. A zero until is no limit.
func (g *Gap) Covers(until time.Time) bool {
	return !until.IsZero() && !until.After(g.End)
}

// String says what is missing, and what to do.
func (g *Gap) String() string {
	return fmt.Sprintf("this node knows all changes only from block %d (%s) on; for earlier ones, ask another with --node",
		g.Height, api.TimeOf(g.End))
}
