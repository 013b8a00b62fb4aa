package companion

import "time"

// unavailableTimeout is how long a companion may be unready or silent, with no known cause, before it is failing.
const unavailableTimeout = 3 * time.Minute

// Tracker follows one companion from reconcile to reconcile, to tell a restart from a failure. The writer of a backup,
// each export, each webhook and each desk has one. The zero value is that of a healthy companion.
type Tracker struct {
	// unavailable runs while the companion should answer, and does not.
	unavailable Timer
	// unhealthy runs from the first sign of a problem until the companion is healthy again.
	unhealthy Timer
}

// ResumeTracker returns the tracker of a companion that a stored status shows as unavailable since a time.
func ResumeTracker(unavailableSince time.Time) Tracker {
	return Tracker{unavailable: Timer{since: unavailableSince}}
}

// SetUnavailable records whether the companion should answer now, and does not.
func (t *Tracker) SetUnavailable(unavailable bool, now time.Time) {
	t.unavailable.Set(unavailable, now)
}

// HasTimedOut reports whether the companion has been unavailable for so long that it is failing.
func (t *Tracker) HasTimedOut(now time.Time) bool {
	return t.unavailable.Reached(now, unavailableTimeout)
}

// SetUnhealthy records that the companion has a problem, or that it is healthy again.
func (t *Tracker) SetUnhealthy(unhealthy bool, now time.Time) {
	t.unhealthy.Set(unhealthy, now)
}

// MayBeRestart reports whether its problem began less than a period ago, so that it may still pass by itself.
func (t *Tracker) MayBeRestart(now time.Time, period time.Duration) bool {
	return t.unhealthy.Within(now, period)
}
