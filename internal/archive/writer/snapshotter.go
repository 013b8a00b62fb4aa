package writer

import (
	"cmp"
	"context"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
)

const (
	// snapshotInterval is the least time between periodic snapshots. It is in the time of the blocks, so that a chain without
	// new blocks gets no new snapshot.
	snapshotInterval = 24 * time.Hour
	// weighInterval is how often the blocks are compared with a snapshot that is older than snapshotInterval.
	weighInterval = time.Hour
	// After a snapshot has failed, the next waits for firstRest, which doubles up to lastRest. That is longer than a node keeps
	// a state without requests: until then it cannot free the space of the blocks that it prunes.
	firstRest = 10 * time.Second
	lastRest  = 5 * time.Minute
)

// snapshotter stores the periodic snapshots. It weighs and copies in a goroutine, because that may take minutes in which
// blocks must not wait. Its methods belong to the goroutine of [Writer.Run].
type snapshotter struct {
	archive *archive.Archive
	status  *reporter

	cancel  context.CancelFunc
	results chan copyResult // nil unless the goroutine runs
	copied  *archive.State  // whose chunks are stored, and whose manifest is not; or nil

	newest    archive.Snapshot // of the archive; zero: it has none
	scale     scale            // belongs to the goroutine
	weighedAt time.Time        // when the blocks were last found too light

	// needsOwn means that the newest snapshot was for other recipients at the writer's start, and that it has stored none
	// since. It is not set again later, so that two writers with different recipients do not answer each other's snapshots.
	needsOwn bool
	// needsLasting is like needsOwn, for a newest snapshot that a lifecycle rule may expire.
	needsLasting bool
	checked      bool // both were determined

	failure  error // of the last attempt, or nil
	failedAt time.Time
	rest     time.Duration // after failedAt
}

// copyResult is empty if no snapshot was due.
type copyResult struct {
	state *archive.State
	err   error
}

func (s *snapshotter) isBusy() bool { return s.results != nil || s.copied != nil }

// isResting reports whether the last attempt has failed recently.
func (s *snapshotter) isResting() bool { return time.Since(s.failedAt) < s.rest }

// checkRecipients takes the newest snapshot of a listing, or nil. The first one determines needsOwn and needsLasting.
func (s *snapshotter) checkRecipients(ctx context.Context, newest *archive.Snapshot) error {
	before := s.newest
	s.newest = *cmp.Or(newest, &archive.Snapshot{})
	if s.newest.Height > before.Height { // by another writer
		s.setDue(false)
	}

	if !s.checked && newest != nil {
		s.needsLasting = newest.MayExpire()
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

// startIfDue begins to copy a state: a base, one that the archive lacks, or the next one if the newest is a day old and the
// blocks after it outweigh it.
func (s *snapshotter) startIfDue(ctx context.Context, nodes []Node, c copier) {
	newest := s.newest
	isNeeded := c.base || s.needsOwn || s.needsLasting || newest.Height == 0
	isOld := s.status.get().Time.Sub(newest.Time) >= snapshotInterval
	if !isNeeded && !isOld && !s.isBusy() { // a base may have failed, and its gap was filled since
		s.noteResult(nil)
		s.setDue(false)
	}
	mayBeDue := isNeeded || isOld && time.Since(s.weighedAt) >= weighInterval
	if !mayBeDue || s.isBusy() || s.isResting() {
		return
	}

	ctx, s.cancel = context.WithCancel(ctx)
	results := make(chan copyResult, 1)
	s.results = results
	go func() {
		if !isNeeded {
			outweighed, err := s.scale.weigh(ctx, s.archive, newest)
			if err != nil || !outweighed {
				results <- copyResult{err: err}
				return
			}
			c.above = max(newest.Height, s.scale.height-1) // no block may count for two snapshots
		}

		s.setDue(true)
		state, err := c.fromAny(ctx, nodes)
		results <- copyResult{state: state, err: err}
	}()
}

// setDue records in the status whether a snapshot is due. The goroutine may call it.
func (s *snapshotter) setDue(isDue bool) {
	s.status.update(func(status *progress.Status) {
		switch {
		case !isDue:
			status.SnapshotDueAt, status.SnapshotProblem = time.Time{}, ""
		case status.SnapshotDueAt.IsZero():
			status.SnapshotDueAt = time.Now()
		}
	})
}

// poll returns the state whose chunks are stored, or nil. It does not wait.
func (s *snapshotter) poll() *archive.State {
	select {
	case result := <-s.results:
		s.cancel()
		s.results, s.copied = nil, result.state
		switch {
		case result.err != nil:
			s.fail(result.err)
		case result.state == nil:
			s.weighedAt = time.Now()
			s.noteResult(nil)
			s.setDue(false)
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
	s.newest, s.needsOwn, s.needsLasting = state.Snapshot, false, false
	s.setDue(false)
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
