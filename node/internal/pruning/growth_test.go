package pruning

import (
	"testing"
	"time"
)

func TestAFullDiskIsSeenComing(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	start := time.Unix(0, 0)
	for name, c := range map[string]struct {
		hours  float64
		growth uint64 // bytes an hour
		size   uint64
		want   time.Duration
	}{
		"nothing is known yet":       {0.25, gib, 10 * gib, -1},
		"a steady load":              {2, gib, 10 * gib, 7 * time.Hour},
		"a day and more":             {12, gib / 4, 10 * gib, 24 * time.Hour},
		"nothing grows":              {2, 0, 10 * gib, -1},
		"next to nothing":            {2, 1, 10 * gib, -1},
		"no room is left":            {2, gib, 3 * gib, 0},
		"less room than files there": {2, gib, 2 * gib, 0},
	} {
		g, u := growth{}, Usage{Size: c.size}
		for at := time.Duration(0); at <= time.Duration(c.hours*float64(time.Hour)); at += time.Minute {
			u.Used = gib + c.growth*uint64(at/time.Minute)/60
			g.add(start.Add(at), u.Used)
		}
		if got := g.fullIn(u); got < c.want-time.Hour/4 || got > c.want+time.Hour/4 {
			t.Errorf("%s: full in %v, want %v", name, got, c.want)
		}
		if len(g.seen) > 100 {
			t.Errorf("%s: %d sizes are remembered", name, len(g.seen))
		}
	}
}

func TestTheMetricTellsADiskThatLastsFromOneThatIsNotMeasuredYet(t *testing.T) {
	t.Parallel()
	start, u := time.Unix(0, 0), Usage{Used: 200, Size: 1200}
	for name, c := range map[string]struct {
		seen []sizeSample
		want float64
	}{
		"no sample":     {nil, -1},
		"ten minutes":   {[]sizeSample{{start, 100}, {start.Add(10 * time.Minute), 200}}, -1},
		"a steady load": {[]sizeSample{{start, 100}, {start.Add(time.Hour), 200}}, 10 * 3600},
		"nothing grows": {[]sizeSample{{start, 200}, {start.Add(time.Hour), 200}}, maxForecast.Seconds()},
	} {
		g := growth{c.seen}
		if got := g.secondsLeft(u); got != c.want {
			t.Errorf("%s: %v seconds, want %v", name, got, c.want)
		}
	}
}
