package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive"
)

// GapError means that blocks are missing.
type GapError struct {
	First, Last uint64 // of the missing blocks
	Before      string // the location of the object that follows them
	// Snapshot is the height of the first snapshot from which the blocks after the gap can be executed; 0: there is none.
	Snapshot uint64
}

func (e *GapError) Error() string {
	return fmt.Sprintf("the blocks %d to %d are missing, before %s", e.First, e.Last, e.Before)
}

// missingBlocks returns a [GapError] for the blocks from the end of the database to last.
func (r *run) missingBlocks(last uint64, before string) error {
	gap := &GapError{First: r.result.Height + 1, Last: last, Before: r.archive.Location(before)}
	if i := slices.IndexFunc(r.snapshots, func(s archive.Snapshot) bool { return s.Height >= last }); i >= 0 {
		gap.Snapshot = r.snapshots[i].Height
	}
	return gap
}

// executeBlocks continues until the archive ends, or the replay has reached [Config.Until].
func (r *run) executeBlocks(ctx context.Context) error {
	var damage error // of a segment whose blocks the database still lacks
	var damagedEnd uint64

	for next := range fetchSegments(ctx, r.archive, r.result.FirstHeight) {
		if r.reachedUntil() {
			return nil
		}
		isAfterGap := next.segment.First > r.result.Height+1
		switch {
		case r.unknown != nil && r.result.Height+1 >= r.unknown.First:
			return r.unknown
		case isAfterGap && damage != nil:
			return damage
		case isAfterGap:
			return r.missingBlocks(next.segment.First-1, next.segment.Name())
		}

		err := next.err
		if err == nil {
			err = r.executeSegment(ctx, next.segment, next.content)
		}
		if err != nil && !r.mayPassOver(err) {
			return err
		}
		if err != nil {
			damage, damagedEnd = err, max(damagedEnd, next.segment.End)
		}

		if damage != nil && r.result.Height >= damagedEnd {
			r.archive.Warn("%v; other objects have its blocks", damage)
			damage = nil
		}
	}

	if r.reachedUntil() {
		return nil
	}
	return damage
}

func (r *run) executeSegment(ctx context.Context, s archive.Segment, content *archive.SegmentContent) error {
	r.result.Private = r.result.Private || content.Private
	if content.Private && !content.Encrypted && r.verifying {
		r.archive.Warn("the chain is private, and the archive has blocks that are not encrypted")
	}

	for i := range content.Blocks {
		if err := ctx.Err(); err != nil || r.reachedUntil() {
			return err
		}
		b := &content.Blocks[i]

		var err error
		if b.Header.Height <= r.result.Height {
			err = r.compare(s, b)
		} else {
			err = r.executeBlock(ctx, b)
		}
		if invalid, ok := errors.AsType[invalidBlockError](err); ok {
			return r.archive.Blame(s.Name(), invalid.error)
		}
		if err != nil {
			return err
		}
	}

	if r.verifying { // later segments begin no earlier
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

func (r *run) executeBlock(ctx context.Context, b *archive.Block) error {
	if r.unknown != nil && b.Header.Height >= r.unknown.First {
		return r.unknown
	}
	if b.Header.Parent != r.result.Hash {
		return invalidBlockError{fmt.Errorf("its block %d does not follow the block before", b.Header.Height)}
	}
	if err := r.follower.apply(b); err != nil {
		return err
	}
	r.result.Blocks++
	r.result.Transactions += uint64(b.Transactions)
	r.reach(b)

	if r.verifying {
		return r.checkSnapshotsOf(ctx, b)
	}
	return nil
}

// checkSnapshotsOf imports the snapshots of an executed block.
func (r *run) checkSnapshotsOf(ctx context.Context, b *archive.Block) error {
	first, _ := slices.BinarySearchFunc(r.snapshots, b.Header.Height, func(s archive.Snapshot, height uint64) int {
		return cmp.Compare(s.Height, height)
	})

	for _, s := range r.snapshots[first:] {
		if s.Height > b.Header.Height {
			break
		}
		if s.Hash != b.Hash {
			return r.archive.Blame(s.Name(), fmt.Errorf("it is the state after another block %d than %s", s.Height, b.Hash))
		}
		state, err := r.archive.ReadState(ctx, s)
		if err != nil {
			return err
		}
		if err := r.importer().check(ctx, state, r.dir+".snapshot"); err != nil {
			return err
		}
		r.result.Snapshots++
	}
	return nil
}
