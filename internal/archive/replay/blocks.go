package replay

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/archive"
)

// executeBlocks continues until the archive ends, or the replay has reached its end.
func (r *run) executeBlocks(ctx context.Context, list listing, from uint64) error {
	var damaged []damage // segments with blocks that the database still lacks

	for next := range fetchSegments(ctx, r.archive, list, from) {
		isNew := next.segment.First > r.result.Height
		isAfterGap := next.segment.First > r.result.Height+1
		switch {
		case isNew && r.reachedEnd():
			return nil
		case isNew && r.isRefused(r.result.Height+1) && r.cfg.Before.IsZero(): // else that block may show the end
			return r.unknown
		case isAfterGap && len(damaged) > 0:
			return damaged[0].err
		case isAfterGap:
			return r.gapBefore(ctx, next.segment)
		}

		err := next.err
		if err == nil {
			err = r.executeSegment(ctx, next.segment, next.content)
		}
		if r.mayPassOver(err) {
			damaged = append(damaged, damage{err: err, height: next.segment.End})
		} else if err != nil {
			return err
		}
		damaged = r.warnOfReplaced(damaged)
	}

	if len(damaged) > 0 {
		return damaged[0].err
	}
	return nil
}

// warnOfReplaced returns the damaged segments whose blocks are still needed, and logs the others.
func (r *run) warnOfReplaced(damaged []damage) (needed []damage) {
	for _, d := range damaged {
		if d.height > r.result.Height && !r.reachedEnd() {
			needed = append(needed, d)
		} else {
			r.archive.Warn("%v; other objects have the blocks that are needed", d.err)
		}
	}
	return needed
}

// gapBefore returns the error for a segment that does not continue the database.
func (r *run) gapBefore(ctx context.Context, s archive.Segment) error {
	gap := r.missingBlocks(ctx, s.First-1, s.Name())
	if gap.First == 1 && gap.Snapshot != s.First {
		gap.Bases = r.archive.Location(r.archive.BasesDir(s.First))
	}
	return gap
}

func (r *run) executeSegment(ctx context.Context, s archive.Segment, content *archive.SegmentContent) error {
	r.result.Private = r.result.Private || content.Private
	if content.Private && !content.Encrypted && r.verifying {
		r.archive.Warn("the chain is private, and the archive has blocks that are not encrypted")
	}

	for i := range content.Blocks {
		b := &content.Blocks[i]
		var err error
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case b.Header.Height <= r.result.Height:
			err = r.compare(s, b)
		case r.reachedEnd():
			return nil
		case r.cfg.Before.reachedBy(b.Header.Height, b.Time()):
			err = r.stopBefore(b)
		default:
			err = r.executeBlock(ctx, s, b)
		}
		if invalid, ok := errors.AsType[invalidBlockError](err); ok {
			return r.archive.Blame(s.Name(), invalid.error)
		}
		if err != nil {
			return err
		}
	}

	if r.verifying || r.read != nil { // later segments begin no earlier
		return r.follower.dropBlocks(ctx, s.First)
	}
	return nil
}

// compare checks a block that the database has from another object.
func (r *run) compare(s archive.Segment, b *archive.Block) error {
	if b.Header.Height < r.result.FirstHeight {
		return nil
	}
	hash, set, err := r.follower.executed(b.Header.Height)
	if err != nil {
		return err
	}

	if err := r.archive.CheckFinal(b, set); err != nil {
		return invalidBlockError{err}
	}
	if hash != b.Hash { // it is no invalidBlockError, because nothing tells which of the two to pass over
		return fmt.Errorf("%s has the final block %d with the hash %s, and another object has it with %s: "+
			"validators have forked the chain", r.archive.Location(s.Name()), b.Header.Height, b.Hash, hash)
	}
	return nil
}

func (r *run) checkFollows(b *archive.Block) error {
	if b.Header.Parent != r.result.Hash {
		return invalidBlockError{fmt.Errorf("its block %d does not follow the block before", b.Header.Height)}
	}
	return nil
}

func (r *run) executeBlock(ctx context.Context, s archive.Segment, b *archive.Block) error {
	if r.isRefused(b.Header.Height) {
		return r.unknown
	}
	if err := r.checkFollows(b); err != nil {
		return err
	}
	if err := r.follower.apply(ctx, b); err != nil {
		return fmt.Errorf("execute %s: %w", r.archive.Location(s.Name()), err)
	}
	r.result.Blocks++
	r.result.Transactions += uint64(b.Transactions)
	r.reach(b)
	return r.checkSnapshots(ctx)
}
