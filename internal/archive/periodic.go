package archive

import (
	"context"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// Periodic snapshots may be months apart, so they cannot be in statesDir, where a lifecycle rule may expire them after
// three days. They are stored in basesDir, and a mark says that they are no bases. If a mark is lost, its snapshot counts
// as a base without a gap below it.

const (
	// marksDir is in the directory of a branch's bases. A mark is named like its snapshot, and only its presence counts.
	marksDir = ".periodic/"
	// baseSuffix ends the name of a mark that cancels another, because a base was stored in place of that snapshot.
	baseSuffix = ".base"

	periodicNote = "The snapshot of this name is no base: the archive had the blocks before it.\n"
	baseNote     = "A base was stored in place of the periodic snapshot of this name.\n"
)

// marks are those of one branch.
type marks struct {
	archive *Archive
	branch  chain.Hash
}

func (m marks) dir() string { return snapshotsDir(true, m.branch) + marksDir }

func (s Snapshot) markName() string { return strings.TrimSuffix(s.baseName(), "/") }

// isMarked reports whether a sorted listing of marks makes a snapshot periodic.
func isMarked(names []string, s Snapshot) bool {
	_, marked := slices.BinarySearch(names, s.markName())
	_, cancelled := slices.BinarySearch(names, s.markName()+baseSuffix)
	return marked && !cancelled
}

func (m marks) list(ctx context.Context) ([]string, error) {
	names, err := m.archive.list(ctx, m.dir())
	slices.Sort(names)
	return names, err
}

// apply returns the snapshots of the branch with those that only look like bases as periodic ones, and at the end.
func (m marks) apply(ctx context.Context, snapshots []Snapshot) ([]Snapshot, error) {
	if !slices.ContainsFunc(snapshots, func(s Snapshot) bool { return s.Base }) {
		return snapshots, nil
	}
	names, err := m.list(ctx)
	if err != nil {
		return nil, err
	}

	var others, periodic []Snapshot
	for _, s := range snapshots {
		if s.Base && isMarked(names, s) {
			s.Base, s.Periodic = false, true
			periodic = append(periodic, s)
		} else {
			others = append(others, s)
		}
	}
	return append(others, periodic...), nil
}

// store writes the mark that a snapshot needs, before its manifest. Of a base and a periodic snapshot with one name,
// the base prevails. A crash leaves a mark of an unfinished snapshot, which does no harm.
func (m marks) store(ctx context.Context, s Snapshot) error {
	mark := m.dir() + s.markName()
	switch {
	case s.Periodic:
		exists, err := m.archive.IsComplete(ctx, s)
		if err != nil || exists {
			return err
		}
		return m.archive.put(ctx, mark, []byte(periodicNote))

	case s.Base:
		names, err := m.list(ctx)
		if err != nil || !isMarked(names, s) {
			return err
		}
		return m.archive.put(ctx, mark+baseSuffix, []byte(baseNote))
	}
	return nil
}
