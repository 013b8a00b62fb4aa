package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/recovery"
)

// branchStart is the first segment of a branch that may have lost blocks.
type branchStart struct {
	Segment
	// stray is the branch's record if that has accepted a loss and is not in the chain, or nil. The branch is then a
	// rehearsal, or a restore has given it up entirely.
	stray *recovery.Record
}

// branchStarts returns the branches in the bucket, lowest first. It leaves out rehearsals, whose payments must never be
// repeated as lost ones.
func branchStarts(ctx context.Context, a *Archive, losses api.Losses) ([]branchStart, error) {
	stored, err := storedBranches(ctx, a)
	if err != nil {
		return nil, err
	}

	var starts []branchStart
	for _, b := range stored {
		start, err := b.start(ctx, losses)
		if err != nil {
			return nil, err
		}
		if start != nil {
			starts = append(starts, *start)
		}
	}
	if len(starts) == 0 {
		return nil, fmt.Errorf("there is no archive with blocks of this chain at %s", a.Location(""))
	}
	slices.SortStableFunc(starts, func(x, y branchStart) int { return cmp.Compare(x.First, y.First) })
	return starts, nil
}

// start returns nil if the branch has no blocks, is ignored, or looks like a rehearsal.
func (b storedBranch) start(ctx context.Context, losses api.Losses) (*branchStart, error) {
	a := b.archive
	first, err := a.firstIn(ctx, wholeBranch(b.id))
	switch {
	case first == nil:
		return nil, err
	case b.id == a.cfg.Genesis || hasRecovery(losses, b.id):
		return &branchStart{Segment: *first}, nil
	case slices.Contains(a.cfg.Ignored, b.id):
		return nil, nil
	}

	start := &branchStart{Segment: *first}
	var previous chain.Hash // the recovery before that of the branch; zero if there is none, or if it is unknown
	copied, err := a.readRecoveries(ctx, b.id)
	if _, ofObject := errors.AsType[*ObjectError](err); err != nil && !ofObject {
		return nil, err
	}
	if record := copied.Newest(); record != nil {
		if !record.AcceptLoss { // no restore makes such a record
			return start, nil
		}
		start.stray, previous = record, record.Previous
	}

	rehearsed, err := b.looksRehearsedBeside(ctx, cmp.Or(previous, a.cfg.Genesis))
	if rehearsed {
		b.warnOfRehearsal()
		return nil, err
	}
	return start, err
}

// looksRehearsedBeside is [storedBranch.looksRehearsed] for the branch that this one leaves.
func (b storedBranch) looksRehearsedBeside(ctx context.Context, left chain.Hash) (bool, error) {
	last, err := storedBranch{archive: b.archive, id: left}.lastSegment(ctx)
	if last == nil {
		return false, err
	}
	end, err := endOf(ctx, b.archive, last.Segment)
	if err != nil {
		return false, err
	}
	return b.looksRehearsed(ctx, end)
}
