package replay

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/program/termination"
)

// A database has at least the compressed bytes of its blocks, and twice those of a snapshot of its state. Full blocks need
// more than empty ones, because each transaction is indexed. So up to ampleFactor times that may be needed.
const (
	blocksPercent = 80
	statePercent  = 200
	ampleFactor   = 3
)

// SpaceError means that a restore clearly cannot fit its volume. Sizes are in bytes.
type SpaceError struct {
	Free  uint64
	Least uint64 // that it needs
	Ample uint64 // that should suffice
	// LatestFits means that a restore from the newest snapshot before its end would not be refused.
	LatestFits bool
}

func (e *SpaceError) Error() string {
	return fmt.Sprintf("the restore needs at least %s, and %s are free: use a volume with %s free",
		humanize.IBytes(e.Least), humanize.IBytes(e.Free), humanize.IBytes(e.Ample))
}

// FreeBytes asks the file system. Some report no sizes.
func FreeBytes(dir string) (free uint64, known bool) {
	usage, err := vfs.Default.GetDiskUsage(dir)
	return usage.AvailBytes, err == nil && usage.TotalBytes > 0
}

// checkSpace returns a [SpaceError], or warns if the restore may not fit. start is zero for the genesis.
func (r *run) checkSpace(ctx context.Context, start archive.Snapshot) error {
	if r.cfg.FreeBytes == nil {
		return nil
	}
	free, known := r.cfg.FreeBytes(filepath.Dir(r.dir))
	if !known {
		return nil
	}

	latest, err := r.firstCompleted(ctx, r.newestFirst(r.precedesEnd))
	var size uint64
	if err == nil {
		size, err = r.leastBytes(ctx, start.Height, latest)
	}
	if err != nil { // the restore may be able to do without that object
		r.archive.Warn("the size of the restore is unknown: %v", err)
		return ctx.Err()
	}

	need := &SpaceError{Free: free, Least: store.MinFree + size, Ample: store.MinFree + ampleFactor*size}
	hasLaterStart := latest != nil && latest.Height > start.Height
	switch {
	case free >= need.Ample:
		return nil
	case free >= need.Least && hasLaterStart:
		r.archive.Warn("the volume may be too small: %v, or --since latest", need)
		return nil
	case free >= need.Least:
		r.archive.Warn("the volume may be too small: %v", need)
		return nil
	case hasLaterStart:
		size, err = r.leastBytes(ctx, latest.Height, latest)
		need.LatestFits = err == nil && free >= store.MinFree+size
	}
	return termination.With(need, termination.Reason{Code: termination.NoRoom})
}

// leastBytes estimates the smallest database with the blocks above a height. latest is the last snapshot before the end,
// which shows the size of the state, or nil.
func (r *run) leastBytes(ctx context.Context, above uint64, latest *archive.Snapshot) (uint64, error) {
	var state, latestHeight uint64
	if latest != nil {
		size, err := r.archive.Stored().SnapshotBytes(ctx, *latest)
		if err != nil {
			return 0, err
		}
		state, latestHeight = size, latest.Height
	}

	// No name has the time of a block. But a block is older than its object, and than any later snapshot.
	end := r.end().Time
	precedesEnd := func(s archive.StoredSegment) bool {
		return end.IsZero() || s.End <= latestHeight || !s.StoredAt.IsZero() && s.StoredAt.Before(end)
	}
	span := archive.Span{First: above + 1, Last: r.progress.Target, Includes: precedesEnd}
	blocks, err := r.archive.Stored().EstimateBlockBytes(ctx, span)
	return (blocksPercent*blocks + statePercent*state) / 100, err
}
