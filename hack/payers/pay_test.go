package main

import (
	"testing"
	"time"
)

func TestPaymentsArriveAtTheRateOfTheJob(t *testing.T) {
	t.Parallel()
	const payments, interval = 10_000, 50 * time.Millisecond
	// Of independent arrivals, 1 - 1/e follow the one before within the mean interval.
	for random, wantEarly := range map[bool]int{false: 0, true: 6321} {
		next := (&job{Rate: 20, Random: random}).arrivals()
		last, early := next(), 0
		for range payments {
			due := next()
			if due-last < interval {
				early++
			}
			last = due
		}

		if mean := last / payments; (mean-interval).Abs() > interval/25 || early < wantEarly-200 || early > wantEarly+200 {
			t.Errorf("random %t: the mean interval is %s, and %d are shorter; want %s and %d", random, mean, early, interval, wantEarly)
		}
	}
}
