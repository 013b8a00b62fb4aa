package exporter

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/pause"
)

// idlePolls is for how many intervals the books must be unchanged before an exporter behind a pooler takes them over.
const idlePolls = 5

// An exporter on a machine that is cut off may still reach the database, and must not keep its successor waiting.
const (
	// defaultStaleTimeout is how long it stays active while its node has no new block, and hears no quorum.
	defaultStaleTimeout = 30 * time.Second
	// handoverPolls is for how many intervals it stays away after that, or after no node has answered.
	handoverPolls = idlePolls + 2
)

// errStepDown ends a session so that another exporter can take over. It is no failure: the chain may be halted.
var errStepDown = errors.New("the node may be cut off")

// awaitLeadership returns when no other exporter works on the schema. It polls, because a statement that waits would keep the
// database from vacuuming.
func (s *session) awaitLeadership(ctx context.Context) error {
	if s.books.IsPooled() {
		return s.awaitInactivity(ctx)
	}
	return s.awaitLock(ctx)
}

func (s *session) awaitLock(ctx context.Context) error {
	for {
		locked, err := s.books.TryLock(ctx)
		if locked || err != nil {
			return err
		}

		activity, err := s.books.Watch(ctx)
		if err != nil {
			return err
		}
		s.standBy(activity)
		pause.For(ctx, s.interval)
	}
}

// awaitInactivity stands in for the lock, which lasts only for a transaction behind a pooler. An exporter there writes at
// each step instead. If two work at once nevertheless, the one that writes second fails, and then waits here.
func (s *session) awaitInactivity(ctx context.Context) error {
	var previous database.Activity
	for idle := 0; idle < idlePolls; {
		activity, err := s.books.Watch(ctx)
		if err != nil {
			return err
		}

		switch {
		case activity.IsLocked:
			idle = 0
			s.standBy(activity)
		case !activity.HasBooks, activity.IsAt(s.version):
			return nil
		case activity.Follows(previous):
			idle = 0
			s.standBy(activity)
		default:
			idle++
		}
		previous = activity
		pause.For(ctx, s.interval)
	}
	return nil
}

// standBy reports that another exporter does the work, and how far it has come.
func (s *session) standBy(other database.Activity) {
	if other.HasBooks {
		s.hadBooks = true
	}
	s.metrics.setWaiting(other)
	s.succeeded()

	if !s.hasWaited {
		s.hasWaited = true
		s.log.Info("waiting for another exporter to release the schema", "schema", s.target.Schema)
	}
}

// noteFreshness takes the status with which a step begins.
func (s *session) noteFreshness(status *api.Status) {
	switch {
	case knowsNewestBlock(status) || status.Height > s.books.State().Height:
		s.staleSince = time.Time{}
	case s.staleSince.IsZero():
		s.staleSince = time.Now()
	}
}

// mustStepDown reports whether the node has been stale for too long.
func (s *session) mustStepDown() bool {
	return !s.staleSince.IsZero() && time.Since(s.staleSince) > cmp.Or(s.staleTimeout, defaultStaleTimeout)
}
