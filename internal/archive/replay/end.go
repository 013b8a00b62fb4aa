package replay

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// ErrEndsEarly means that no block reaches [Config.Until] or [Config.Before].
var ErrEndsEarly = errors.New("the period is incomplete")

// GapError means that blocks are missing.
type GapError struct {
	First, Last uint64 // of the missing blocks
	Before      string // the location of the object that follows them
	// Bases is the location of the directory that would have a base if the archive had begun after those blocks, or "".
	Bases string
	// Snapshot is the height of the first snapshot from which the blocks after the gap can be executed; 0: there is none.
	Snapshot uint64
}

func (e *GapError) Error() string {
	message := fmt.Sprintf("the blocks %d to %d are missing, before %s", e.First, e.Last, e.Before)
	if e.Bases != "" {
		message += fmt.Sprintf("; or the archive began at block %d, and its base in %s is missing", e.Last+1, e.Bases)
	}
	return message
}

// missingBlocks returns a [GapError] for the blocks from the end of the database to last.
func (r *run) missingBlocks(ctx context.Context, last uint64, before string) *GapError {
	gap := &GapError{First: r.result.Height + 1, Last: last, Before: r.archive.Location(before)}
	next, _ := r.firstCompleted(ctx, r.snapshotsFrom(last)) // it only improves the message
	if next != nil {
		gap.Snapshot = next.Height
	}
	return gap
}

// warnOfEmptyPeriod reports that [Config.Until] is a time before the chain began.
func (r *run) warnOfEmptyPeriod() {
	until := r.cfg.Until
	if r.result.Height == 1 && !until.Time.IsZero() && r.result.Time.After(until.Time) {
		r.archive.Warn("the period has no blocks: it ends at %s, and the chain's first block is of %s",
			until, r.result.Time.UTC().Format(time.RFC3339))
	}
}

// noteAbandoned records and reports that the replay has ended with blocks that an unknown branch replaces.
func (r *run) noteAbandoned() {
	if r.unknown == nil || r.result.Height < r.unknown.First {
		return
	}
	r.result.Abandoned = r.unknown
	r.archive.Warn("this is an abandoned branch, and not the live chain: the archive continues under the recovery %s, "+
		"which replaces the blocks from height %d on, unless it was a rehearsal", r.unknown.Fingerprint, r.unknown.First)
}

// checkEnd fails unless the replay has come as far as it must.
func (r *run) checkEnd(ctx context.Context) error {
	height, reached := r.result.Height, r.reachedEnd()
	end := fmt.Sprintf("block %d of %s", height, r.result.Time.Format(time.RFC3339))
	location := r.archive.Location("")

	switch {
	case r.unknown != nil && !reached, r.isRefused(height):
		return r.unknown
	case !reached && r.newest != nil && r.newest.Height > height: // a snapshot shows that the last segments are missing
		return r.missingBlocks(ctx, r.newest.Height, r.newest.Name())
	case height == 0 && r.stopped:
		return fmt.Errorf("the chain has no block before %s", r.cfg.Before)
	case height == 0:
		return fmt.Errorf("%s has no blocks", location)
	case !reached && !r.end().IsZero():
		return fmt.Errorf("%s ends with %s, before %s: %w", location, end, r.end(), ErrEndsEarly)
	case reached && height < r.cfg.MinHeight:
		return fmt.Errorf("%s is reached with %s, below the minimum height %d", r.end(), end, r.cfg.MinHeight)
	case height < r.cfg.MinHeight:
		return fmt.Errorf("%s ends with %s: the blocks %d to %d are missing", location, end, height+1, r.cfg.MinHeight)
	case !r.cfg.TrustHash.IsZero() && !r.trusted:
		return fmt.Errorf("none of the blocks %d to %d has the trusted hash %s", r.result.FirstHeight, height, r.cfg.TrustHash)
	case r.verifying:
		return r.archive.CheckRootExists(ctx, r.result.Private)
	}
	return nil
}
