package statement

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Gap is the beginning of a period, for which a node does not know all changes of a balance. The node has removed the
// blocks, joined by snapshot, or ran a release that did not record payouts.
type Gap struct {
	Height uint64        `json:"firstHeight"` // the first block after the gap
	End    api.Timestamp `json:"end"`         // all changes from this time on are known
}

// BlockTime returns the time of a final block.
type BlockTime func(ctx context.Context, height uint64) (time.Time, error)

// FindGap returns what a node lacks of the period that begins at since, or nil. A zero since is the start of the chain.
// The node has the block at the height stored, and knows all changes from the height complete on.
func FindGap(ctx context.Context, timeOf BlockTime, stored, complete uint64, since time.Time) (*Gap, error) {
	if complete <= 1 {
		return nil, nil
	}

	// The last block of the gap gives its exact end. Without that block, the next one gives an upper bound.
	height := max(stored, complete-1)
	end, err := timeOf(ctx, height)
	if err != nil {
		return nil, fmt.Errorf("find where the node's history begins: %w", err)
	}
	if height < complete {
		end = end.Add(time.Millisecond)
	}

	if !since.Before(end) {
		return nil, nil
	}
	return &Gap{Height: complete, End: api.TimeOf(end)}, nil
}

// Covers reports whether all of a period lies in the gap.
func (g *Gap) Covers(p Period) bool { return p.EndsBy(g.End.Time) }

// String says what is missing.
func (g *Gap) String() string {
	return fmt.Sprintf("this node knows all changes only from block %d (%s) on", g.Height, g.End)
}

// Refusal returns an [*UnknownPeriodError] if a period is stated. Without one, a reader has asked for what the node has.
// g may be nil.
func (g *Gap) Refusal(p Period) error {
	if g == nil || (p.Since.IsZero() && p.Until.IsZero()) {
		return nil
	}
	return &UnknownPeriodError{Gap: g, Period: p}
}

// UnknownPeriodError means that a period begins in a gap.
type UnknownPeriodError struct {
	Gap    *Gap
	Period Period
}

// FirstDay is the first whole day after the gap, in the zone of the period.
func (e *UnknownPeriodError) FirstDay() string {
	lastUnknown := e.Period.Local(e.Gap.End.Add(-time.Millisecond))
	year, month, day := lastUnknown.Date()
	return time.Date(year, month, day+1, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

// Error says what is missing.
func (e *UnknownPeriodError) Error() string {
	return fmt.Sprintf("no statement of this period: %s, so the first day that works is %s", e.Gap, e.FirstDay())
}
