package writer

import (
	"context"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

const (
	// snapshotInterval is in the time of the blocks, so that a chain without new blocks gets no new snapshot.
	snapshotInterval = 24 * time.Hour
	// snapshotRetry is the pause after a snapshot has failed.
	snapshotRetry = time.Minute
)

// snapshotter stores the daily snapshots. It copies the chunks in a goroutine, because that may take minutes in which
// blocks must not wait. Its methods belong to the session's goroutine.
type snapshotter struct {
	archive *archive.Archive
	status  *reporter

	cancel  context.CancelFunc
	results chan copyResult // nil unless the goroutine runs
	copied  *archive.State  // whose chunks are stored, and whose manifest is not; or nil

	failure  error // of the last attempt, or nil
	failedAt time.Time
}

type copyResult struct {
	state *archive.State
	err   error
}

func (s *snapshotter) isBusy() bool { return s.results != nil || s.copied != nil }

// startIfDue begins to copy a state if the archive has none of its last day.
func (s *snapshotter) startIfDue(ctx context.Context, nodes []Node, g *chain.Genesis) {
	status := s.status.get()
	isDue := status.SnapshotHeight == 0 || status.Time.Sub(status.SnapshotTime) >= snapshotInterval
	if !isDue || s.isBusy() || time.Since(s.failedAt) < snapshotRetry {
		return
	}

	ctx, s.cancel = context.WithCancel(ctx)
	results := make(chan copyResult, 1)
	s.results = results
	go func() {
		state, err := copyState(ctx, s.archive, nodes, g, false)
		results <- copyResult{state: state, err: err}
	}()
}

// poll returns the state whose chunks are stored, or nil. It does not wait.
func (s *snapshotter) poll() *archive.State {
	select {
	case result := <-s.results:
		s.cancel()
		s.results, s.copied = nil, result.state
		s.noteResult(result.err)
	default:
	}
	return s.copied
}

// complete stores the manifest. Call it when a segment has the snapshot's block: a reader then knows that the blocks up to
// each snapshot must exist.
func (s *snapshotter) complete(ctx context.Context) {
	err := s.archive.CompleteSnapshot(ctx, s.copied)
	if err == nil {
		s.status.snapshotStored(s.copied)
	}
	s.copied = nil
	s.noteResult(err)
}

func (s *snapshotter) noteResult(err error) {
	s.failure = err
	if err != nil {
		s.failedAt = time.Now()
		s.status.snapshotFailed(err)
	}
}

// stop gives up an unfinished snapshot, and waits for the goroutine.
func (s *snapshotter) stop() {
	if s.results != nil {
		s.cancel()
		<-s.results
	}
	s.results, s.copied = nil, nil
}
