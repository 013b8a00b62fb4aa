package companion

import "time"

const (
	// GracePeriod is how long a healthy state stays in the status while its pod does not confirm it.
	GracePeriod = 10 * time.Second
	// StatusInterval is the least time between two writes of the status that change no state.
	StatusInterval = 10 * time.Second
)

// Timer measures for how long something has been true in every reconcile. The zero value is stopped.
type Timer struct {
	since time.Time // zero while it is stopped
}

// Set starts the timer unless it runs already, or stops it.
func (t *Timer) Set(running bool, now time.Time) {
	switch {
	case !running:
		t.since = time.Time{}
	case t.since.IsZero():
		t.since = now
	}
}

// Reached reports whether the timer has run for at least d.
func (t *Timer) Reached(now time.Time, d time.Duration) bool {
	return !t.since.IsZero() && now.Sub(t.since) >= d
}

// Within reports whether the timer runs, and was started less than d ago. If the clock is set back to before its start,
// both Within and [Timer.Reached] are false.
func (t *Timer) Within(now time.Time, d time.Duration) bool { return IsRecent(t.since, now, d) }

// IsRecent reports whether at is less than d ago. It is false for the zero time, and for a time in the future, as after
// the clock was set back.
func IsRecent(at, now time.Time, d time.Duration) bool {
	return !at.After(now) && now.Sub(at) < d
}
