package companion

import (
	"testing"
	"time"
)

func TestATimerCountsFromItsFirstStartUntilItIsStopped(t *testing.T) {
	t.Parallel()
	start := time.Unix(1_700_000_000, 0)
	var timer Timer
	for _, x := range []struct {
		name            string
		running         bool
		after           time.Duration
		within, reached bool
	}{
		{"its start", true, 0, true, false},
		{"just before the limit", true, time.Minute - 1, true, false},
		{"the limit", true, time.Minute, false, true},
		{"a clock that was set back", true, -time.Second, false, false},
		{"its stop", false, time.Hour, false, false},
		{"a new start", true, time.Hour, true, false},
	} {
		now := start.Add(x.after)
		timer.Set(x.running, now)
		within, reached := timer.Within(now, time.Minute), timer.Reached(now, time.Minute)
		if within != x.within || reached != x.reached {
			t.Errorf("%s: within is %t and reached is %t, want %t and %t", x.name, within, reached, x.within, x.reached)
		}
	}
}
