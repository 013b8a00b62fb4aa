package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
)

// Ten years have thousands of snapshots, so the directory of each is listed only when the replay needs it.

// stateInterval is the least time between the states of a writer of release 0.5.0, unless its recipients change.
const stateInterval = 24 * time.Hour

// listSnapshots finds all snapshots, and the newest complete one.
func (r *run) listSnapshots(ctx context.Context) (err error) {
	r.snapshots, err = r.archive.Snapshots(ctx)
	if err != nil {
		return err
	}
	r.newest, err = r.firstCompleted(ctx, r.newestFirst(func(archive.Snapshot) bool { return true }))
	return err
}

// newestFirst returns the snapshots that satisfy a condition.
func (r *run) newestFirst(satisfies func(archive.Snapshot) bool) (found []archive.Snapshot) {
	for _, s := range slices.Backward(r.snapshots) {
		if satisfies(s) {
			found = append(found, s)
		}
	}
	return found
}

// snapshotsFrom returns the snapshots from a height on, ascending.
func (r *run) snapshotsFrom(height uint64) []archive.Snapshot {
	first, _ := slices.BinarySearchFunc(r.snapshots, height, func(s archive.Snapshot, height uint64) int {
		return cmp.Compare(s.Height, height)
	})
	return r.snapshots[first:]
}

// firstCompleted returns the first of some snapshots that was completed, or nil.
func (r *run) firstCompleted(ctx context.Context, snapshots []archive.Snapshot) (*archive.Snapshot, error) {
	for _, s := range snapshots {
		completed, err := r.wasCompleted(ctx, s)
		if err != nil {
			return nil, err
		}
		if completed {
			return &s, nil
		}
	}
	return nil, nil
}

func (r *run) wasCompleted(ctx context.Context, s archive.Snapshot) (bool, error) {
	completed, err := r.archive.WasCompleted(ctx, s)
	if err == nil && !completed && r.verifying {
		r.archive.Warn("%s is missing, so that snapshot is ignored: its writer is still busy or was interrupted, "+
			"or it has expired", r.archive.Location(s.ManifestName()))
	}
	return completed, err
}

// checkSnapshots verifies the snapshots of the last block in the database.
func (r *run) checkSnapshots(ctx context.Context) error {
	if !r.verifying {
		return nil
	}

	for _, s := range r.snapshotsFrom(r.result.Height) {
		if s.Height > r.result.Height {
			break
		}
		err := r.checkSnapshot(ctx, s)
		if r.isExpiry(ctx, s, err) {
			r.archive.Warn("%v; this oldest state seems to be expiring, and is ignored", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (r *run) checkSnapshot(ctx context.Context, s archive.Snapshot) error {
	if s == r.start {
		return r.archive.CheckDone(ctx, s) // the rest was imported
	}
	if s.Hash != r.result.Hash {
		return r.archive.Blame(s.Name(), fmt.Errorf("it is the state after another block %d than %s", s.Height, r.result.Hash))
	}
	completed, err := r.wasCompleted(ctx, s)
	if err != nil || !completed {
		return err
	}

	state, err := r.archive.ReadState(ctx, s)
	if err != nil {
		return err
	}
	if err := r.importer().check(ctx, state, r.dir+".snapshot"); err != nil {
		return err
	}
	if state.Proof == nil {
		r.archive.Warn("%s has no proof of its validators: to begin there, a reader must trust the hash %s",
			r.archive.Location(s.ManifestName()), s.Hash)
	}
	r.result.Snapshots++
	return r.archive.CheckDone(ctx, s)
}

// isExpiry reports whether a lifecycle rule explains the error of a snapshot. Such a rule deletes the objects of the
// oldest state one by one, which may take a day. A state is excused only if the newest snapshot is periodic, or at
// least a day later.
func (r *run) isExpiry(ctx context.Context, s archive.Snapshot, cause error) bool {
	isReplaced := r.newest != nil && (r.newest.Periodic || r.newest.Time.Sub(s.Time) >= stateInterval)
	if !s.MayExpire() || !errors.Is(cause, bucket.ErrNotFound) || !isReplaced {
		return false
	}

	now, err := r.archive.Snapshots(ctx) // older states may have expired since the start
	isOlder := func(other archive.Snapshot) bool { return other.MayExpire() && s.Time.Sub(other.Time) >= stateInterval }
	return err == nil && !slices.ContainsFunc(now, isOlder)
}
