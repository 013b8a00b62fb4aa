package writer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/archive"
)

// scale compares a snapshot with the segments after it, by their sizes in the bucket. The next snapshot waits until they
// outweigh it, so all snapshots but the newest have at most the bytes of the blocks.
//
// It lists no further than that, and continues where it has stopped. So its requests depend on the size of the snapshot,
// and not on the age of the chain.
type scale struct {
	snapshot      string // the name of the one that is weighed
	snapshotBytes uint64
	blockBytes    uint64 // of the segments that begin above the snapshot, up to height
	height        uint64
}

// weigh reports whether the blocks after a snapshot outweigh it.
func (s *scale) weigh(ctx context.Context, a *archive.Archive, snapshot archive.Snapshot) (bool, error) {
	if s.snapshot != snapshot.Name() {
		size, err := a.Stored().SnapshotBytes(ctx, snapshot)
		if err != nil {
			return false, fmt.Errorf("weigh the newest snapshot: %w", err)
		}
		*s = scale{snapshot: snapshot.Name(), snapshotBytes: size, height: snapshot.Height}
	}
	if s.isOutweighed() {
		return true, nil
	}

	for segment, err := range a.Stored().Segments(ctx, s.height+1) {
		if err != nil {
			return false, fmt.Errorf("weigh the blocks after the newest snapshot: %w", err)
		}
		if segment.First > snapshot.Height && segment.End > s.height {
			s.blockBytes, s.height = s.blockBytes+segment.Bytes, segment.End
		}
		if s.isOutweighed() {
			return true, nil
		}
	}
	return false, nil
}

func (s *scale) isOutweighed() bool { return s.blockBytes >= s.snapshotBytes }
