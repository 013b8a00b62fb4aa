package archive

import (
	"context"
	"math"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// branch is the part of a chain between two recoveries. Each has directories of its own, so that the blocks which a
// recovery has given up can stay in the bucket.
type branch struct {
	id          chain.Hash // the genesis hash, or the fingerprint of the record that governs its first height
	first, last uint64     // last is below first if a later record governs the same height
	lastHash    chain.Hash // of block last; zero for the newest branch, which has no end
}

// wholeBranch is all that the directories of a branch may have, whatever the records say.
func wholeBranch(id chain.Hash) branch { return branch{id: id, first: 1, last: math.MaxUint64} }

func branchesOf(genesis chain.Hash, recoveries *recovery.List) []branch {
	branches := []branch{wholeBranch(genesis)}
	for _, record := range recoveries.Path() {
		before := &branches[len(branches)-1]
		before.last, before.lastHash = record.Height-1, record.Parent
		branches = append(branches, branch{id: record.ID, first: record.Height, last: math.MaxUint64})
	}
	return branches
}

func (a *Archive) branchAt(height uint64) branch {
	i := 0
	for a.branches[i].last < height {
		i++
	}
	return a.branches[i]
}

// EndsSegment reports whether the next block must be in another segment than the block of a height.
func (a *Archive) EndsSegment(height uint64) bool {
	return (height+1)%heightsPerPrefix == 0 || height == a.branchAt(height).last
}

func (a *Archive) warnOfLostBlocks(b branch) {
	a.Warn("%s has blocks above %d, where a recovery continues the chain: they are ignored", a.Location(branchDir(b.id)), b.last)
}

// CheckAbandoned notices foreign names among the objects that recoveries have given up. It reads no object.
func (a *Archive) CheckAbandoned(ctx context.Context) error {
	for _, b := range a.branches[:len(a.branches)-1] {
		if err := a.checkNamesAbove(ctx, b.id, b.last); err != nil {
			return err
		}
	}
	for _, record := range a.cfg.Recoveries.Path() {
		for _, replaced := range record.Replaces {
			if err := a.checkNamesAbove(ctx, replaced, 0); err != nil {
				return err
			}
		}
	}
	return nil
}

func (a *Archive) checkNamesAbove(ctx context.Context, id chain.Hash, height uint64) error {
	for _, err := range a.segmentsOf(ctx, wholeBranch(id), height+1) {
		if err != nil {
			return err
		}
	}

	snapshots, err := a.snapshotsOf(ctx, wholeBranch(id))
	if err != nil {
		return err
	}
	for _, s := range snapshots {
		if s.Height <= height {
			continue
		}
		if _, err := a.IsComplete(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func parseBranchDir(name string) (chain.Hash, bool) {
	text, isDir := strings.CutSuffix(name, "/")
	id, ok := parseHash(text)
	return id, isDir && ok
}
