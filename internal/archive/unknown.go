package archive

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// UnknownBranch is a branch whose record the user has not named.
type UnknownBranch struct {
	Location    string
	Fingerprint chain.Hash
	First       uint64 // the first height that the archive has of it

	Last     uint64     // the height of its last block, or of its last snapshot if it has no segment
	LastHash chain.Hash // of that block
}

// UnknownBranchError means that an archive may continue under a recovery record that the user has not named.
type UnknownBranchError struct {
	UnknownBranch
	// TrustedEnd is the height of the last block that the trusted records lead to. It is 0 if there is none, or if the
	// branch is known to be no rehearsal.
	TrustedEnd uint64
}

func (e *UnknownBranchError) Error() string {
	return fmt.Sprintf("%s continues the chain from block %d under the recovery %s, which was not given",
		e.Location, e.First, e.Fingerprint)
}

// UnknownBranches lists the branches that the trusted records do not have, lowest first. It reads no object.
func (a *Archive) UnknownBranches(ctx context.Context) ([]UnknownBranch, error) {
	stored, err := storedBranches(ctx, a)
	if err != nil {
		return nil, err
	}

	var all []UnknownBranch
	for _, b := range stored {
		if slices.ContainsFunc(a.branches, func(known branch) bool { return known.id == b.id }) {
			continue
		}
		if a.cfg.Recoveries.Find(b.id) != nil {
			a.Warn("%s is ignored: its recovery was replaced", a.Location(b.dir))
			continue
		}

		unknown, err := b.asUnknown(ctx)
		if err != nil {
			return nil, err
		}
		if unknown != nil {
			all = append(all, *unknown)
		}
	}
	slices.SortStableFunc(all, func(x, y UnknownBranch) int { return cmp.Compare(x.First, y.First) })
	return all, nil
}

// asUnknown returns nil if the directories have neither a segment nor a snapshot.
func (b storedBranch) asUnknown(ctx context.Context) (*UnknownBranch, error) {
	a := b.archive
	first, err := a.firstIn(ctx, wholeBranch(b.id))
	if err != nil {
		return nil, err
	}
	last, err := b.lastSegment(ctx)
	if err != nil {
		return nil, err
	}
	snapshots, err := a.snapshotsOf(ctx, wholeBranch(b.id))
	if err != nil {
		return nil, err
	}

	unknown := &UnknownBranch{Location: a.Location(b.dir), Fingerprint: b.id}
	if n := len(snapshots); n > 0 {
		unknown.First, unknown.Last, unknown.LastHash = snapshots[0].Height, snapshots[n-1].Height, snapshots[n-1].Hash
	}
	if first != nil && last != nil {
		unknown.First = min(first.First, cmp.Or(unknown.First, first.First))
		unknown.Last, unknown.LastHash = last.Last, last.Hash
	}
	if unknown.Last == 0 {
		return nil, a.foreign(b.dir)
	}
	return unknown, nil
}

// CheckBranches returns an [UnknownBranchError] for the lowest branch that the trusted records do not have. It passes
// over those of [Config.Ignored], and with a warning those that look like rehearsals.
func (a *Archive) CheckBranches(ctx context.Context) error {
	unknown, err := a.UnknownBranches(ctx)
	unknown = slices.DeleteFunc(unknown, func(u UnknownBranch) bool { return a.passesOver(u.Fingerprint) })
	if len(unknown) == 0 {
		return err
	}
	height, end, err := trustedEnd(ctx, a)
	if err != nil {
		return err
	}
	if height > 0 && end.made.IsZero() {
		a.Warn("block %d is damaged, or no identity decrypts it, so a rehearsal cannot be told from a recovery", height)
	}

	var lowest error
	for _, u := range slices.Backward(unknown) {
		b := storedBranch{archive: a, id: u.Fingerprint}
		rehearsed, err := b.looksRehearsed(ctx, end)
		if err != nil {
			return err
		}
		if !rehearsed {
			lowest = &UnknownBranchError{UnknownBranch: u, TrustedEnd: height}
			continue
		}
		a.rehearsals.Store(u.Fingerprint, true)
		b.warnOfRehearsal()
	}
	return lowest
}

// passesOver reports whether the user ignores a branch, or [Archive.CheckBranches] has taken it for a rehearsal.
func (a *Archive) passesOver(id chain.Hash) bool {
	_, isRehearsal := a.rehearsals.Load(id)
	return isRehearsal || slices.Contains(a.cfg.Ignored, id)
}

func (b storedBranch) warnOfRehearsal() {
	b.archive.Warn("%s is ignored as the branch of a rehearsal, because the chain has continued after it began. Only if the "+
		"owners have adopted that recovery, the later blocks that are read here are those of old validators that have returned",
		b.archive.Location(branchDir(b.id)))
}
