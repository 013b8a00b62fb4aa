package archive

import (
	"context"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// Periodic snapshots may be months apart, so they cannot be in statesDir, where a lifecycle rule may expire them after
// three days. Release 0.5.0 refuses any new directory. So they are stored in basesDir, and a mark says that they are no
// bases. That release ignores the marks, and takes each for a base without a gap below it. So does this one if a mark is lost.

const (
	// marksDir is in the directory of a branch's bases. A mark is named like its snapshot, and only its presence counts.
	marksDir = ".periodic/"
	// baseSuffix ends the name of a mark that cancels another, because a base was stored in place of that snapshot.
	baseSuffix = ".base"

	periodicNote = "The snapshot of this name is no base: the archive had the blocks before it.\n"
	baseNote     = "A base was stored in place of the periodic snapshot of this name.\n"
)

func marksOf(branch chain.Hash) string { return snapshotsDir(true, branch) + marksDir }

func (s Snapshot) markName() string { return strings.TrimSuffix(s.baseName(), "/") }

// isMarked reports whether a sorted listing of marks makes a snapshot periodic.
func isMarked(marks []string, s Snapshot) bool {
	_, marked := slices.BinarySearch(marks, s.markName())
	_, cancelled := slices.BinarySearch(marks, s.markName()+baseSuffix)
	return marked && !cancelled
}

func (a *Archive) listMarks(ctx context.Context, branch chain.Hash) ([]string, error) {
	marks, err := a.list(ctx, marksOf(branch))
	slices.Sort(marks)
	return marks, err
}

// withPeriodic returns the snapshots of a branch with those that only look like bases as periodic ones, and at the end.
func (a *Archive) withPeriodic(ctx context.Context, b branch, snapshots []Snapshot) ([]Snapshot, error) {
	if !slices.ContainsFunc(snapshots, func(s Snapshot) bool { return s.Base }) {
		return snapshots, nil
	}
	marks, err := a.listMarks(ctx, b.id)
	if err != nil {
		return nil, err
	}

	var others, periodic []Snapshot
	for _, s := range snapshots {
		if s.Base && isMarked(marks, s) {
			s.Base, s.Periodic = false, true
			periodic = append(periodic, s)
		} else {
			others = append(others, s)
		}
	}
	return append(others, periodic...), nil
}

// markKind stores the mark that a snapshot needs, before its manifest. Of a base and a periodic snapshot with one name,
// the base prevails. A crash leaves a mark of an unfinished snapshot, which does no harm.
func (a *Archive) markKind(ctx context.Context, s Snapshot) error {
	mark := marksOf(s.Branch) + s.markName()
	switch {
	case s.Periodic:
		exists, err := a.IsComplete(ctx, s)
		if err != nil || exists {
			return err
		}
		return a.put(ctx, mark, []byte(periodicNote))

	case s.Base:
		marks, err := a.listMarks(ctx, s.Branch)
		if err != nil || !isMarked(marks, s) {
			return err
		}
		return a.put(ctx, mark+baseSuffix, []byte(baseNote))
	}
	return nil
}
