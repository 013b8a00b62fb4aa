package archive

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// Survey describes all archives at a location by the names of their objects. It lists only both ends of each branch, so
// its cost does not grow with the age of a chain, and it notices no gap.
func Survey(ctx context.Context, b bucket.Bucket) (*progress.Survey, error) {
	hashes, err := chainsIn(ctx, b)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", b, err)
	}
	return surveyChains(ctx, b, hashes)
}

// SurveyChain is [Survey] for one chain, and lists nothing outside its directory. If the location has no archive of that
// chain, the result has no chain.
func SurveyChain(ctx context.Context, b bucket.Bucket, genesis chain.Hash) (*progress.Survey, error) {
	return surveyChains(ctx, b, []chain.Hash{genesis})
}

func chainsIn(ctx context.Context, b bucket.Bucket) ([]chain.Hash, error) {
	names, err := b.List(ctx, "")
	var hashes []chain.Hash
	for _, name := range names {
		if hash, ok := parseBranchDir(name); ok {
			hashes = append(hashes, hash)
		}
	}
	slices.SortFunc(hashes, chain.Hash.Compare)
	return hashes, err
}

func surveyChains(ctx context.Context, b bucket.Bucket, hashes []chain.Hash) (*progress.Survey, error) {
	survey := &progress.Survey{URL: b.String(), Chains: []progress.Chain{}}
	for _, genesis := range hashes {
		a, err := New(Config{Bucket: b, Genesis: genesis})
		if err != nil {
			return nil, err
		}
		root, err := a.ReadRoot(ctx)
		if err != nil {
			return nil, err
		}
		if root.Empty {
			continue
		}

		branches, err := surveyBranches(ctx, a)
		if err != nil {
			return nil, err
		}
		survey.Chains = append(survey.Chains, progress.Chain{GenesisHash: genesis, Branches: branches})
	}
	return survey, nil
}

func surveyBranches(ctx context.Context, a *Archive) ([]progress.Branch, error) {
	stored, err := storedBranches(ctx, a)
	if err != nil {
		return nil, err
	}

	branches := []progress.Branch{}
	for _, b := range stored {
		described, err := b.describe(ctx)
		if err != nil {
			return nil, err
		}
		if described.Height > 0 || described.SnapshotHeight > 0 {
			branches = append(branches, described)
		}
	}

	slices.SortStableFunc(branches, func(x, y progress.Branch) int {
		return cmp.Compare(cmp.Or(x.FirstHeight, x.SnapshotHeight), cmp.Or(y.FirstHeight, y.SnapshotHeight))
	})
	return branches, nil
}

// storedBranch is all that the directories of a branch have, whatever the trusted records say.
type storedBranch struct {
	archive *Archive
	id      chain.Hash
	dir     string // the first of its directories that was listed
}

// storedBranches lists each branch that has a directory, which may be empty.
func storedBranches(ctx context.Context, a *Archive) ([]storedBranch, error) {
	var all []storedBranch
	for _, dir := range []string{blocksDir, basesDir, statesDir} {
		ids, err := listed(ctx, a, dir, parseBranchDir)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			if !slices.ContainsFunc(all, func(b storedBranch) bool { return b.id == id }) {
				all = append(all, storedBranch{archive: a, id: id, dir: dir + id.String() + "/"})
			}
		}
	}
	return all, nil
}

func (b storedBranch) describe(ctx context.Context) (progress.Branch, error) {
	described := progress.Branch{ID: b.id}
	first, err := b.archive.firstIn(ctx, wholeBranch(b.id))
	if err != nil {
		return described, err
	}
	last, err := b.lastSegment(ctx)
	if err != nil {
		return described, err
	}
	if first != nil && last != nil {
		described.FirstHeight, described.Height, described.Hash = first.First, last.Last, last.Hash
		described.WrittenAt = last.StoredAt.UTC()
	}

	described.SnapshotHeight, err = b.snapshotHeight(ctx)
	return described, err
}

// lastSegment returns the segment that reaches furthest, or nil.
func (b storedBranch) lastSegment(ctx context.Context) (*StoredSegment, error) {
	a, whole := b.archive, wholeBranch(b.id)
	prefixes, err := a.prefixes(ctx, whole)
	if err != nil {
		return nil, err
	}

	for _, prefix := range slices.Backward(prefixes) {
		entries, err := entriesOf(ctx, a, branchDir(b.id)+prefixName(prefix))
		if err != nil {
			return nil, err
		}

		var last *StoredSegment
		for _, entry := range entries {
			s, ok := parseSegment(whole, prefix, entry.Name)
			if ok && (last == nil || s.Last > last.Last) {
				last = &StoredSegment{Segment: s, StoredAt: entry.Modified}
			}
		}
		if last != nil {
			return last, nil
		}
	}
	return nil, nil
}

// snapshotHeight returns the height of the newest complete snapshot, or 0.
func (b storedBranch) snapshotHeight(ctx context.Context) (uint64, error) {
	snapshots, err := b.archive.snapshotsOf(ctx, wholeBranch(b.id))
	if err != nil {
		return 0, err
	}
	for _, s := range slices.Backward(snapshots) {
		complete, err := b.archive.IsComplete(ctx, s)
		if err != nil {
			return 0, err
		}
		if complete {
			return s.Height, nil
		}
	}
	return 0, nil
}

func entriesOf(ctx context.Context, a *Archive, dir string) ([]bucket.Entry, error) {
	entries, err := a.cfg.Bucket.Entries(ctx, a.key(dir))
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", a.Location(dir), err)
	}
	return entries, nil
}
