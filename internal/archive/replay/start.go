package replay

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

// completeSnapshots leaves out those without a manifest.
func (r *run) completeSnapshots(ctx context.Context) ([]archive.Snapshot, error) {
	all, err := r.archive.Snapshots(ctx)
	if err != nil {
		return nil, err
	}

	var complete []archive.Snapshot
	for _, s := range all {
		ok, err := r.archive.IsComplete(ctx, s)
		switch {
		case err != nil:
			return nil, err
		case ok:
			complete = append(complete, s)
		case r.verifying:
			r.archive.Warn("%s is missing, so that snapshot is ignored: its writer is still busy or was interrupted, "+
				"or the object was deleted", r.archive.Location(s.ManifestName()))
		}
	}
	return complete, nil
}

// starts lists the snapshots at which the replay may begin, best first. withGenesis means that the genesis comes after them.
func (r *run) starts(ctx context.Context) (snapshots []archive.Snapshot, withGenesis bool, err error) {
	first, err := r.archive.FirstSegment(ctx)
	if err != nil {
		return nil, false, err
	}

	for _, s := range slices.Backward(r.snapshots) {
		if r.mayBeginAt(s, first) {
			snapshots = append(snapshots, s)
		}
		if s.Base && len(snapshots) > 0 {
			return snapshots, false, nil // blocks before a base are missing
		}
	}
	return snapshots, true, nil
}

// mayBeginAt reports whether the blocks after a snapshot include all that were asked for. first is the archive's first
// segment, or nil.
func (r *run) mayBeginAt(s archive.Snapshot, first *archive.Segment) bool {
	isUntil := r.cfg.Until.Height == s.Height
	switch {
	case r.cfg.Until.reachedBy(s.Height, s.Time) && !isUntil:
		return false
	case !r.cfg.Since.IsZero():
		return !r.cfg.Since.reachedBy(s.Height, s.Time)
	case r.verifying: // only if the archive begins with it
		return s == r.snapshots[0] && s.Base && (first == nil || first.First >= s.Height)
	}
	return s.Base
}

// begin gives the database its first state, unless that is the genesis.
func (r *run) begin(ctx context.Context) error {
	snapshots, withGenesis, err := r.starts(ctx)
	if err != nil {
		return err
	}

	for i, s := range snapshots {
		err := r.beginAt(ctx, s)
		hasAlternative := withGenesis || i+1 < len(snapshots)
		if err == nil || !r.mayPassOver(err) || !hasAlternative {
			return err
		}
		r.archive.Warn("%v; beginning earlier instead", err)
	}

	r.result.FirstHeight = 1
	r.result.Genesis, err = r.readGenesis(ctx)
	return err
}

// mayPassOver reports whether the replay may try another object after an error.
func (r *run) mayPassOver(err error) bool {
	_, ofObject := errors.AsType[*archive.ObjectError](err)
	needsKey := errors.Is(err, archive.ErrNoIdentity) || errors.Is(err, archive.ErrWrongIdentity)
	return ofObject && !needsKey && !r.verifying
}

func (r *run) beginAt(ctx context.Context, s archive.Snapshot) error {
	state, err := r.archive.ReadState(ctx, s)
	if err != nil {
		return err
	}
	if state.Proof == nil && r.cfg.TrustHash.IsZero() {
		return r.archive.Blame(s.ManifestName(), fmt.Errorf("the snapshot of block %d: %w", s.Height, ErrUnproven))
	}

	r.progress.First = s.Height
	if err := r.importer().install(ctx, state, r.dir); err != nil {
		r.progress.First = 0
		return err
	}

	r.result.Genesis, r.result.FirstHeight = state.Genesis, s.Height
	r.result.Snapshots++
	r.reach(state.Block)
	return nil
}

// readGenesis falls back on the copies in snapshots.
func (r *run) readGenesis(ctx context.Context) (*chain.Genesis, error) {
	g, err := r.archive.ReadGenesis(ctx)
	if !r.mayPassOver(err) {
		return g, err
	}

	for _, s := range r.snapshots {
		state, snapshotErr := r.archive.ReadState(ctx, s)
		if snapshotErr == nil {
			r.archive.Warn("%v; using the copy in a snapshot instead", err)
			return state.Genesis, nil
		}
	}
	return nil, err
}

func (r *run) importer() *importer {
	return &importer{archive: r.archive, onChunk: func(s *archive.State, done int) {
		r.progress.Height, r.progress.Chunk, r.progress.Chunks = s.Height, done, s.Manifest.Chunks()
		r.report()
	}}
}
