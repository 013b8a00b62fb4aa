package archive

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"
)

// ErrShrunk means that the newest segments have disappeared since they were listed or written.
var ErrShrunk = errors.New("the archive's newest blocks have disappeared: objects are being deleted, or its volume has changed")

// Inventory remembers what listings have shown of an archive, so that its owner can spread them over time. It keeps ranges
// of heights and no names, so its memory hardly grows with the archive. Only one goroutine may use it.
type Inventory struct {
	archive   *Archive
	dirs      []*blockDir // ascending
	snapshots snapshotIndex
	earlier   []Segment // those before a late start, which are few

	// lowestStart is the lowest [Extent.First] so far, or 0. An archive that later begins above it has lost history.
	lowestStart uint64
	extent      *Extent // computed from the other fields; nil after a change
}

// NewInventory returns an inventory that knows nothing until [Inventory.List].
func (a *Archive) NewInventory() *Inventory {
	return &Inventory{archive: a, snapshots: snapshotIndex{chunks: map[string]int{}}}
}

// List finds the snapshots, which directories of blocks exist, and the few of those that are most likely to have changed.
func (v *Inventory) List(ctx context.Context) error {
	// The directory that was the newest may have grown, and objects may have been copied into a gap.
	known := v.Extent()
	heights := []uint64{known.Height}
	if known.Gap != nil {
		heights = append(heights, known.Gap.First, known.Gap.Last)
	}

	listed := map[*blockDir]bool{}
	listOnce := func(d *blockDir) (err error) {
		if d != nil && !listed[d] {
			listed[d] = true
			_, err = v.listDir(ctx, d)
		}
		return err
	}

	v.extent = nil
	if err := v.snapshots.read(ctx, v.archive); err != nil { // first, because a writer stores them after their blocks
		return err
	}
	if err := v.findDirs(ctx); err != nil {
		return err
	}
	if err := v.findEarlier(ctx); err != nil {
		return err
	}
	for _, base := range v.snapshots.bases { // a base often follows a gap
		if d := v.dirBelow(base.Height); d != nil && d.listedAt.IsZero() {
			heights = append(heights, base.Height-1)
		}
	}

	for _, height := range heights {
		if err := listOnce(v.dirBelow(height + 1)); err != nil {
			return err
		}
	}
	for _, fromOneEnd := range []iter.Seq2[int, *blockDir]{slices.All(v.dirs), slices.Backward(v.dirs)} {
		for _, d := range fromOneEnd {
			if err := listOnce(d); err != nil {
				return err
			}
			if d.newest != nil {
				break
			}
		}
	}
	return nil
}

// findEarlier lists the segments before a late start, if the archive may have had one.
func (v *Inventory) findEarlier(ctx context.Context) (err error) {
	v.earlier = nil
	if v.snapshots.beginsWithBase {
		v.earlier, err = v.archive.earlierSegments(ctx)
	}
	return err
}

// findDirs keeps what is known of the directories that still exist.
func (v *Inventory) findDirs(ctx context.Context) error {
	var dirs []*blockDir
	for _, b := range v.archive.branches {
		prefixes, err := v.archive.prefixes(ctx, b)
		if err != nil {
			return err
		}
		for _, prefix := range prefixes {
			d := &blockDir{branch: b, prefix: prefix}
			if d.first() > d.last() {
				continue
			}
			if i, found := v.search(d.first()); found {
				d = v.dirs[i]
			}
			dirs = append(dirs, d)
		}
	}
	v.dirs = dirs
	return nil
}

// search returns the position of the first directory that begins at a height or above, and whether it begins there.
func (v *Inventory) search(first uint64) (int, bool) {
	return slices.BinarySearchFunc(v.dirs, first, func(d *blockDir, first uint64) int { return cmp.Compare(d.first(), first) })
}

// dirBelow returns the last directory that begins below a height, or nil.
func (v *Inventory) dirBelow(height uint64) *blockDir {
	i, _ := v.search(height)
	if i == 0 {
		return nil
	}
	return v.dirs[i-1]
}

// listDir replaces what is known of a directory, and returns the number of its segments.
func (v *Inventory) listDir(ctx context.Context, d *blockDir) (int, error) {
	segments, err := v.archive.segmentsIn(ctx, d.branch, d.prefix)
	if err != nil {
		return 0, err
	}

	v.extent = nil
	d.listedAt, d.runs, d.newest = time.Now(), nil, nil
	for _, s := range segments {
		d.runs = appendRun(d.runs, runOf(s))
		d.noteEnd(s)
	}
	return len(segments), nil
}

// ListSnapshots lists the snapshots again. The error may be [ErrShrunk].
func (v *Inventory) ListSnapshots(ctx context.Context) error {
	v.extent = nil
	if err := v.snapshots.read(ctx, v.archive); err != nil {
		return err
	}
	if v.snapshots.reached <= v.Extent().Height {
		return nil
	}
	_, err := v.ListNewest(ctx) // another writer is ahead
	return err
}

// ListNewest lists the directory with the last segment again, and returns the number of its segments. The error may be
// [ErrShrunk].
func (v *Inventory) ListNewest(ctx context.Context) (int, error) {
	last := v.Extent().Last
	if last == nil {
		return 0, nil
	}

	d := v.dirBelow(last.End + 1)
	segments, err := v.listDir(ctx, d)
	if err == nil && (d.newest == nil || d.newest.End < last.End) {
		return 0, ErrShrunk
	}
	return segments, err
}

// ListOlder lists the directory below the last segment whose listing is the oldest, unless that was made after a time. It
// begins with the highest of those that were never listed. It returns the number of segments.
func (v *Inventory) ListOlder(ctx context.Context, listedBefore time.Time) (int, error) {
	last := v.Extent().Last
	var oldest *blockDir
	for _, d := range v.dirs {
		isDue := last != nil && d.last() < last.First && d.listedAt.Before(listedBefore)
		if isDue && (oldest == nil || !d.listedAt.After(oldest.listedAt)) {
			oldest = d
		}
	}
	if oldest == nil {
		return 0, nil
	}
	return v.listDir(ctx, oldest)
}

// AddSegment records a segment that was just written.
func (v *Inventory) AddSegment(s Segment) {
	if s.Earlier {
		v.earlier, v.extent = append(v.earlier, s), nil
		return
	}

	d := &blockDir{branch: v.archive.branchAt(s.First), prefix: s.First / heightsPerPrefix, listedAt: time.Now()}
	i, found := v.search(d.first())
	if found {
		d = v.dirs[i]
	} else {
		v.dirs = slices.Insert(v.dirs, i, d)
	}

	unmerged := append(slices.Clone(d.runs), runOf(s))
	slices.SortStableFunc(unmerged, func(x, y run) int { return cmp.Compare(x.first, y.first) })
	v.extent, d.runs = nil, nil
	for _, r := range unmerged {
		d.runs = appendRun(d.runs, r)
	}
	d.noteEnd(s)
}

// AddSnapshot records how many chunks a snapshot that was just written has. Names do not show the loss of the last one.
func (v *Inventory) AddSnapshot(s *State) { v.snapshots.chunks[s.Name()] = s.Manifest.Chunks() }

// Forget drops what is known of the blocks, after a sign that the bucket is not the one that was listed.
func (v *Inventory) Forget() { v.dirs, v.earlier, v.extent = nil, nil, nil }
