package archive

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
)

// branch is the part of a chain between two recoveries. Each has directories of its own, so that the blocks which a
// recovery has given up can stay in the bucket.
type branch struct {
	id          chain.Hash // the genesis hash, or the fingerprint of the record that governs its first height
	first, last uint64     // last is below first if a later record governs the same height
	lastHash    chain.Hash // of block last; zero for the newest branch, which has no end
}

func branchesOf(genesis chain.Hash, recoveries *recovery.List) []branch {
	branches := []branch{{id: genesis, first: 1, last: math.MaxUint64}}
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

// UnknownBranchError means that an archive continues under a recovery record that the user has not named.
type UnknownBranchError struct {
	Location    string
	Fingerprint chain.Hash
	First       uint64 // the height of its first block
}

func (e *UnknownBranchError) Error() string {
	return fmt.Sprintf("%s continues the chain from block %d under the recovery %s, which was not given",
		e.Location, e.First, e.Fingerprint)
}

// CheckBranches returns an [UnknownBranchError] for the lowest branch that the trusted records do not have.
func (a *Archive) CheckBranches(ctx context.Context) error {
	ids, err := listed(ctx, a, blocksDir, parseBranchDir)
	if err != nil {
		return err
	}

	var lowest *UnknownBranchError
	for _, id := range ids {
		if id == a.cfg.Genesis || a.cfg.Recoveries.Find(id) != nil {
			continue
		}
		first, err := a.firstIn(ctx, branch{id: id, first: 1, last: math.MaxUint64})
		if err != nil {
			return err
		}
		if first != nil && (lowest == nil || first.First < lowest.First) {
			lowest = &UnknownBranchError{Location: a.Location(branchDir(id)), Fingerprint: id, First: first.First}
		}
	}
	if lowest != nil {
		return lowest
	}
	return nil
}

func parseBranchDir(name string) (chain.Hash, bool) {
	text, isDir := strings.CutSuffix(name, "/")
	id, ok := parseHash(text)
	return id, isDir && ok
}
