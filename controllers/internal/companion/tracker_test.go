package companion

import (
	"testing"
	"time"
)

func TestACompanionTimesOutOnlyIfItStaysUnavailable(t *testing.T) {
	t.Parallel()
	start := time.Unix(1_700_000_000, 0)
	limit := start.Add(unavailableTimeout)

	var silent Tracker
	silent.SetUnavailable(true, start)
	for name, tracker := range map[string]Tracker{"in memory": silent, "from a status": ResumeTracker(start)} {
		tracker.SetUnavailable(true, limit.Add(-1))
		if tracker.HasTimedOut(limit.Add(-1)) || !tracker.HasTimedOut(limit) {
			t.Errorf("%s: it does not time out exactly at the limit", name)
		}

		tracker.SetUnavailable(false, limit)
		tracker.SetUnavailable(true, limit)
		if tracker.HasTimedOut(limit) {
			t.Errorf("%s: it has timed out although it has just answered", name)
		}
	}
}
