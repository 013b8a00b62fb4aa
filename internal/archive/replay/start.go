package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

// damage is the fault of an object that a replay can do without, if others lead to the same block.
type damage struct {
	err    error
	height uint64 // the last one of the object
}

// begin finds the first state, and calls install unless that is the genesis.
func (r *run) begin(ctx context.Context, install func(context.Context, *archive.State) error) error {
	snapshots, err := r.starts(ctx)
	if err != nil {
		return err
	}

	var newer *damage
	for _, s := range snapshots {
		completed, err := r.wasCompleted(ctx, s)
		if err != nil {
			return err
		}
		if !completed {
			continue
		}
		if err := r.passOver(ctx, newer, s.Height); err != nil {
			return err
		}

		err = r.beginAt(ctx, s, install)
		if !r.mayTryAnother(err) && !r.isExpiry(ctx, s, err) {
			return err
		}
		newer = &damage{err: err, height: s.Height}
	}

	if err := r.passOver(ctx, newer, 0); err != nil {
		return err
	}
	r.result.FirstHeight = 1
	r.result.Genesis, err = r.readGenesis(ctx)
	return err
}

// passOver returns the fault of a snapshot, unless segments lead to it from an earlier height. snapshot may be nil.
func (r *run) passOver(ctx context.Context, snapshot *damage, earlier uint64) error {
	if snapshot == nil {
		return nil
	}
	gap, err := r.archive.LastGap(ctx, earlier+1, snapshot.height)
	if err != nil {
		return err
	}
	if gap != nil {
		return snapshot.err
	}
	r.archive.Warn("%v; beginning earlier instead", snapshot.err)
	return nil
}

// starts lists the snapshots at which the replay may begin, best first. The genesis comes after them.
func (r *run) starts(ctx context.Context) ([]archive.Snapshot, error) {
	if !r.cfg.Since.IsZero() {
		return r.newestFirst(func(s archive.Snapshot) bool {
			return r.precedesEnd(s) && !r.cfg.Since.reachedBy(s.Height, s.Time)
		}), nil
	}

	find := r.baseAfterLastGap
	if r.verifying {
		find = r.baseAtStart
	}
	base, err := find(ctx)
	if base == nil || !r.precedesEnd(*base) {
		return nil, err
	}
	return []archive.Snapshot{*base}, nil
}

// precedesEnd reports whether a snapshot is not after the last block of the replay.
func (r *run) precedesEnd(s archive.Snapshot) bool {
	if !r.cfg.Before.IsZero() {
		return !r.cfg.Before.reachedBy(s.Height, s.Time)
	}
	until := r.cfg.Until
	return !until.reachedBy(s.Height, s.Time) || s.Height == until.Height || s.Time.Equal(until.Time)
}

// baseAtStart returns the base with which the archive begins, or nil.
func (r *run) baseAtStart(ctx context.Context) (*archive.Snapshot, error) {
	oldest, err := r.firstCompleted(ctx, r.snapshots)
	if oldest == nil || !oldest.Base {
		return nil, err
	}
	first, err := r.archive.FirstSegment(ctx)
	if err != nil || first != nil && first.First < oldest.Height {
		return nil, err
	}
	return oldest, nil
}

// baseAfterLastGap returns the oldest base from which segments lead to the newest one, or nil if they do from the genesis.
func (r *run) baseAfterLastGap(ctx context.Context) (*archive.Snapshot, error) {
	bases := r.newestFirst(func(s archive.Snapshot) bool { return s.Base && r.precedesEnd(s) })
	newest, err := r.firstCompleted(ctx, bases)
	if newest == nil {
		return nil, err
	}
	gap, err := r.archive.LastGap(ctx, 1, newest.Height)
	if gap == nil {
		return nil, err
	}

	bases = slices.DeleteFunc(bases, func(s archive.Snapshot) bool { return s.Height < gap.Last })
	slices.Reverse(bases)
	return r.firstCompleted(ctx, bases)
}

// mayPassOver reports whether an error is the fault of an object, and the replay may continue without that.
func (r *run) mayPassOver(err error) bool {
	_, ofObject := errors.AsType[*archive.ObjectError](err)
	return ofObject && !r.verifying
}

// mayTryAnother is [run.mayPassOver] for the first state. A missing key would fail for all others too, or for the blocks.
func (r *run) mayTryAnother(err error) bool {
	needsKey := errors.Is(err, archive.ErrNoIdentity) || errors.Is(err, archive.ErrWrongIdentity)
	return r.mayPassOver(err) && !needsKey
}

func (r *run) beginAt(ctx context.Context, s archive.Snapshot, install func(context.Context, *archive.State) error) error {
	state, err := r.archive.ReadState(ctx, s)
	if err != nil {
		return err
	}
	if state.Proof == nil && r.cfg.TrustHash.IsZero() {
		return r.archive.Blame(s.ManifestName(), fmt.Errorf("the snapshot of block %d: %w", s.Height, ErrUnproven))
	}

	if err := install(ctx, state); err != nil {
		return err
	}
	r.start = s
	return nil
}

// install makes a snapshot the database.
func (r *run) install(ctx context.Context, state *archive.State) error {
	if err := r.importer().install(ctx, state, r.dir); err != nil {
		return err
	}
	r.result.Genesis, r.result.FirstHeight = state.Genesis, state.Height
	r.result.Snapshots++
	r.progress.First = state.Height
	r.reach(state.Block)
	return nil
}

// readGenesis falls back on the copies in snapshots.
func (r *run) readGenesis(ctx context.Context) (*chain.Genesis, error) {
	g, err := r.archive.ReadGenesis(ctx)
	if !r.mayTryAnother(err) {
		return g, err
	}

	for _, s := range r.snapshots {
		state, snapshotErr := r.archive.ReadState(ctx, s)
		if snapshotErr == nil {
			r.archive.Warn("%v; using the copy in a snapshot instead", err)
			return state.Genesis, nil
		}
	}
	return nil, cmp.Or(ctx.Err(), err)
}

func (r *run) importer() *importer {
	return &importer{archive: r.archive, onChunk: func(s *archive.State, done int) {
		r.progress.Height, r.progress.Chunk, r.progress.Chunks = s.Height, done, s.Manifest.Chunks()
		r.report()
	}}
}
