package replay

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
)

// checkBeforeIsStored fails if the archive ends before [Config.Before], which the replay would otherwise find hours later.
// It leaves every doubtful case to the replay.
func (r *run) checkBeforeIsStored(ctx context.Context) error {
	if r.cfg.Before.IsZero() || len(r.cfg.MovedTo) > 0 || !r.endsWithLastSegment() {
		return nil
	}

	content, err := r.archive.ReadSegment(ctx, *r.last)
	if err != nil {
		return ctx.Err()
	}
	last := &content.Blocks[len(content.Blocks)-1]
	if r.end().reachedBy(last.Header.Height, last.Time()) {
		return nil
	}
	return fmt.Errorf("%s ends with block %d of %s, before %s: %w",
		r.archive.Location(""), last.Header.Height, last.Time().Format(time.RFC3339), r.end(), ErrEndsEarly)
}

// endsWithLastSegment reports whether the archive has neither an unknown branch nor a snapshot beyond its last segment.
func (r *run) endsWithLastSegment() bool {
	endsWithSnapshot := r.newest != nil && r.newest.Height > r.last.End
	return r.unknown == nil && !endsWithSnapshot
}

// stopBefore ends the replay at the first block that is not before the time of [Config.Before]. That block must be final,
// or anyone who can write to the bucket could cut the period short.
func (r *run) stopBefore(b *archive.Block) error {
	if err := r.checkFollows(b); err != nil {
		return err
	}
	scheduled, err := r.follower.scheduledSet(b.Header.Height)
	if err != nil {
		return err
	}

	if err := r.archive.CheckFinal(b, r.archive.Recoveries().SetAt(b.Header.Height, scheduled)); err != nil {
		return invalidBlockError{err}
	}
	r.stopped = true
	return nil
}

// noteLeftOut records how far the archive reaches beyond [Config.Before].
func (r *run) noteLeftOut() {
	if !r.cfg.Before.IsZero() && r.last != nil && r.last.End > r.result.Height {
		r.result.LeftOut = r.last.End - r.result.Height
	}
}
