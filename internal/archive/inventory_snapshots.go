package archive

import (
	"context"
	"slices"
)

// snapshotIndex is what the names of an archive's snapshots say. A snapshot is whole if no name shows that a part is missing.
type snapshotIndex struct {
	bases  []Snapshot // the whole ones, ascending
	newest *Snapshot  // the newest whole one of any kind, or nil
	// foreignMark means that newest is marked for other recipients than those of the archive's keys.
	foreignMark bool
	// reached is the height of the newest snapshot that was completed, whole or not. Readers expect all blocks up to it.
	reached uint64
	// beginsWithBase means that no snapshot was completed before the first of bases.
	beginsWithBase bool

	chunks map[string]int // the most chunks that a snapshot is known to have had, by its name
}

// snapshotParts is what the listing of one snapshot shows.
type snapshotParts struct {
	completed bool // see [Archive.WasCompleted]
	whole     bool
	marks     []string
}

// read lists every base, and other snapshots only at both ends. After an error the index is unchanged.
func (x *snapshotIndex) read(ctx context.Context, a *Archive) error {
	all, err := a.Snapshots(ctx)
	if err != nil {
		return err
	}

	next := snapshotIndex{chunks: x.chunks}
	for _, s := range slices.Backward(all) {
		if !s.Base && next.newest != nil {
			continue
		}
		parts, err := x.inspect(ctx, a, s)
		if err != nil {
			return err
		}
		if parts.completed {
			next.reached = max(next.reached, s.Height)
		}
		if parts.whole && next.newest == nil {
			next.newest = &s
			next.foreignMark = slices.ContainsFunc(parts.marks, func(mark string) bool { return mark != a.cfg.Keys.doneName() })
		}
		if parts.whole && s.Base {
			next.bases = append(next.bases, s)
		}
	}
	slices.Reverse(next.bases)

	if len(next.bases) > 0 {
		hasEarlier, err := a.anyCompleted(ctx, all[:slices.Index(all, next.bases[0])])
		if err != nil {
			return err
		}
		next.beginsWithBase = !hasEarlier
	}
	*x = next
	return nil
}

func (x *snapshotIndex) inspect(ctx context.Context, a *Archive, s Snapshot) (snapshotParts, error) {
	names, err := a.partsOf(ctx, s, anyChunks)
	if err != nil {
		return snapshotParts{}, err
	}

	var parts snapshotParts
	chunks := map[string]bool{}
	for _, name := range names {
		switch {
		case isDoneName(name):
			parts.marks = append(parts.marks, name)
		case name != manifestName && name != genesisName:
			chunks[name] = true
		}
	}

	hasManifest := slices.Contains(names, manifestName)
	parts.completed = hasManifest || len(parts.marks) > 0
	parts.whole = hasManifest && slices.Contains(names, genesisName)
	for i := range max(1, len(chunks), x.chunks[s.Name()]) {
		parts.whole = parts.whole && chunks[chunkName(i)]
	}
	if parts.whole {
		x.chunks[s.Name()] = len(chunks)
	}
	return parts, nil
}

func (a *Archive) anyCompleted(ctx context.Context, snapshots []Snapshot) (bool, error) {
	for _, s := range snapshots {
		completed, err := a.WasCompleted(ctx, s)
		if err != nil || completed {
			return completed, err
		}
	}
	return false, nil
}
