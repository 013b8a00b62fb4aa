package writer

import (
	"context"
	"time"

	"github.com/posnet/posnet/internal/archive"
)

const (
	// snapshotInterval is in the time of the blocks, so that a chain without new blocks gets no new snapshot.
	snapshotInterval = 24 * time.Hour
	// After a snapshot has failed, the next waits for firstRest, which doubles up to lastRest. That is longer than a node keeps
	// a state without requests: until then it cannot free the space of the blocks that it prunes.
	firstRest = 10 * time.Second
	lastRest  = 5 * time.Minute
)

// snapshotter stores the daily snapshots. It copies the chunks in a goroutine, because that may take minutes in which
// blocks must not wait. Its methods belong to the goroutine of [Writer.Run].
type snapshotter struct {
	archive *archive.Archive
	status  *reporter

	cancel  context.CancelFunc
	results chan copyResult // nil unless the goroutine runs
	copied  *archive.State  // whose chunks are stored, and whose manifest is not; or nil

	// needsOwn means that the newest snapshot was for other recipients at the writer's start, and that it has stored none
	// since. It is not set again later, so that two writers with different recipients do not answer each other's snapshots.
	needsOwn bool
	checked  bool // needsOwn was determined

	failure  error // of the last attempt, or nil
	failedAt time.Time
	rest     time.Duration // after failedAt
}

type copyResult struct {
	state *archive.State
	err   error
}

func (s *snapshotter) isBusy() bool { return s.results != nil || s.copied != nil }

// isResting reports whether the last attempt has failed recently.
func (s *snapshotter) isResting() bool { return time.Since(s.failedAt) < s.rest }

// checkRecipients determines needsOwn at the first listing. newest may be nil.
func (s *snapshotter) checkRecipients(ctx context.Context, newest *archive.Snapshot) error {
	if !s.checked && newest != nil {
		own, err := s.archive.HasOwnRecipients(ctx, *newest)
		if err != nil {
			return err
		}
		if !own {
			s.needsOwn = true
			s.status.recipientsChanged()
		}
	}
	s.checked = true
	return nil
}

// startIfDue begins to copy a base, or another state if the archive has none of its last day or for these recipients.
func (s *snapshotter) startIfDue(ctx context.Context, nodes []Node, c copier) {
	status := s.status.get()
	isDue := c.base || s.needsOwn || status.SnapshotHeight == 0 || status.Time.Sub(status.SnapshotTime) >= snapshotInterval
	if !isDue || s.isBusy() || s.isResting() {
		return
	}

	ctx, s.cancel = context.WithCancel(ctx)
	results := make(chan copyResult, 1)
	s.results = results
	go func() {
		state, err := c.fromAny(ctx, nodes)
		results <- copyResult{state: state, err: err}
	}()
}

// poll returns the state whose chunks are stored, or nil. It does not wait.
func (s *snapshotter) poll() *archive.State {
	select {
	case result := <-s.results:
		s.cancel()
		s.results, s.copied = nil, result.state
		if result.err != nil {
			s.fail(result.err)
		}
	default:
	}
	return s.copied
}

// complete stores the manifest. Call it when a segment has the snapshot's block: a reader then knows that the blocks up to
// each snapshot must exist.
func (s *snapshotter) complete(ctx context.Context) {
	state := s.copied
	s.copied = nil
	if err := s.archive.CompleteSnapshot(ctx, state); err != nil {
		s.fail(err)
		return
	}
	s.noteResult(nil)
	s.noteStored(state)
}

func (s *snapshotter) noteStored(state *archive.State) {
	s.needsOwn = false
	s.status.snapshotStored(state)
}

func (s *snapshotter) fail(err error) {
	s.noteResult(err)
	s.status.snapshotFailed(err)
}

// noteResult sets the rest after an attempt.
func (s *snapshotter) noteResult(err error) {
	s.failure = err
	if err == nil {
		s.rest = 0
		return
	}
	s.failedAt, s.rest = time.Now(), min(max(2*s.rest, firstRest), lastRest)
}

// stop gives up an unfinished snapshot, and waits for the goroutine.
func (s *snapshotter) stop() {
	if s.results != nil {
		s.cancel()
		<-s.results
	}
	s.results, s.copied = nil, nil
}
