package datadog

import (
	"regexp"
	"strconv"
	"strings"
)

// startupGrace is how many seconds a new network or pod has to become healthy.
const startupGrace = 5 * 60

// windowForm matches the window of a monitor, such as "min(last_5m)".
var windowForm = regexp.MustCompile(`^(min|max|sum|percentile)\(last_(\d+)([mhd])\)$`)

// mustLast is for how many seconds a problem must last before the monitor fires: the whole window if it judges the best
// value in it, and else 0.
func (a alert) mustLast() int {
	best := "min"
	if strings.HasPrefix(a.comparator, "<") {
		best = "max"
	}

	parts := windowForm.FindStringSubmatch(a.window)
	if parts[1] != best {
		return 0
	}
	units, _ := strconv.Atoi(parts[2]) // it has only digits
	return units * map[string]int{"m": 60, "h": 60 * 60, "d": day}[parts[3]]
}

// newGroupDelay keeps Datadog from judging a window by the first samples of a new group.
func (a alert) newGroupDelay() int {
	if a.atOnce {
		return 0
	}
	if a.scope != "" {
		return a.mustLast() // the group is new when the problem begins
	}
	return max(startupGrace, a.mustLast())
}

// needsFullWindow does the same for series that end and return, as when a network is stopped and started. Datadog
// remembers their group, so it is not new. A full window has data at its beginning, and at most three empty intervals.
// So a gap in the data can delay the monitor. Both waits begin with the first sample, so they do not add up.
func (a alert) needsFullWindow() bool {
	return a.mustLast() > 0
}
