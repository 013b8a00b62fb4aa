package replay

import (
	"cmp"
	"context"
	"errors"
	"math"

	"github.com/posnet/posnet/internal/archive"
)

// surveyMoves lists the archives of [Config.MovedTo], so that a wrong location fails before hours of execution.
func (r *run) surveyMoves(ctx context.Context) error {
	for i, a := range r.cfg.MovedTo {
		cfg := r.cfg
		cfg.Archive, cfg.MovedTo = a, cfg.MovedTo[i+1:]
		next := newRun(cfg)
		if err := next.survey(ctx); err != nil {
			return err
		}

		r.later = append(r.later, next.source)
		r.result.Private = r.result.Private || next.root.Private
	}
	return nil
}

// executeArchives executes the blocks of the first archive, and then those that each later one adds. It leaves the last
// archive that it has needed in r.source.
func (r *run) executeArchives(ctx context.Context) error {
	var furthest *archive.Segment
	for _, s := range append([]source{r.source}, r.later...) {
		if s.last != nil && (furthest == nil || s.last.End > furthest.End) {
			furthest = s.last
			r.progress.Target = min(furthest.End, cmp.Or(r.cfg.Until.Height, math.MaxUint64))
		}
	}

	err := r.executeBlocks(ctx, r.archive.Stored().Segments, r.result.FirstHeight)
	for _, next := range r.later {
		// Nodes keep what an archive lacks, so the next one may have the blocks of a gap or of a damaged object.
		_, isGap := errors.AsType[*GapError](err)
		if err != nil && !isGap && !r.mayTryAnother(err) {
			return err
		}
		if r.reachedEnd() || r.unknown != nil {
			break
		}

		fault, height := err, r.result.Height
		r.source = next
		err = r.executeBlocks(ctx, r.archive.Stored().SegmentsWithEarlier, height+1)
		if fault != nil && r.result.Height == height && !r.stopped {
			err = fault
		}
	}

	r.last = furthest // Config.Before leaves out the blocks of all archives
	return err
}
