package warnings

import (
	"fmt"
	"log/slog"
	"sync"
	"time"
)

const (
	// reasonSlowDisk is only logged. Alerts use the metric of syncs.
	reasonSlowDisk = "SlowDisk"
	// slowSync is the time from which a sync is slow. A validator with 10 ms does not delay the median payment, and one
	// with 30 ms makes it 20 times slower if the chain needs its votes.
	slowSync = 20 * time.Millisecond

	// A disk is judged by at least this time and this many syncs, so that a short stall is no incident.
	syncWindow = 10 * time.Second
	minSyncs   = 10
)

// syncTimes judges the speed of a disk. Any goroutine may use it.
type syncTimes struct {
	mu sync.Mutex

	since       time.Duration // the uptime at which the current window began
	count, slow int           // its syncs
	total       time.Duration // their sum

	slowMean time.Duration // the mean of the last slow window, or 0 once the disk is fast
}

// Synced records a durable write to "wal", "signer" or "store".
func (m *Monitor) Synced(file string, took time.Duration) {
	if file != "store" { // its time grows with the block, also on a fast disk
		m.syncs.add(took)
	}
}

func (s *syncTimes) add(took time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count++
	s.total += took
	if took >= slowSync {
		s.slow++
	}
}

// judge returns the mean time of a sync if the disk is slow, or else 0. Without syncs the last result stays: the disk
// may hang.
func (s *syncTimes) judge(now time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.count < minSyncs || now-s.since < syncWindow {
		return s.slowMean
	}

	// The gap between the two shares keeps a disk near the limit from flapping.
	switch {
	case s.slow > s.count/2:
		s.slowMean = s.total / time.Duration(s.count)
	case s.slow <= s.count/10:
		s.slowMean = 0
	}
	s.since, s.count, s.slow, s.total = now, 0, 0, 0
	return s.slowMean
}

func slowDisk(mean time.Duration, pod slog.Attr) problem {
	detail := fmt.Sprintf("an fsync takes %d ms on average: a validator then leaves out the votes that are not needed, "+
		"and delays all payments while its votes are needed", mean.Milliseconds())
	return problem{
		incidentKind: incidentKind{slog.LevelWarn, 0, "disk slow", "disk no longer slow"},
		subject:      []any{"reason", reasonSlowDisk, pod},
		details:      []any{"detail", detail},
		resolved:     func(o *observation) bool { return !o.stuck },
	}
}
