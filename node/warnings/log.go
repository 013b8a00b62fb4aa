package warnings

import (
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// warnAfter is how long a warning must last before it is logged: every start has some for a moment.
	warnAfter = 5 * time.Second
	// never is the uptime at which a warning that was logged is due again.
	never time.Duration = math.MaxInt64
)

// warningLog has the uptime at which each current warning is due to be logged. Its key is the reason, since messages
// may change all the time.
type warningLog map[string]time.Duration

// update returns which of the warnings to log now: each reason once, until it is resolved.
func (l warningLog) update(now time.Duration, found []api.Warning) (fresh []api.Warning) {
	has := func(reason string) bool {
		return slices.ContainsFunc(found, func(w api.Warning) bool { return w.Reason == reason })
	}
	for reason := range l {
		if !has(reason) {
			delete(l, reason)
		}
	}

	isolated := has(api.WarningNoPeers)
	for _, w := range found {
		causedBySeeds := w.Reason == api.WarningNoPeers || (w.Reason == api.ReasonListening && isolated)
		if causedBySeeds {
			continue // the network logs the error of each seed
		}
		if w.Reason == api.ReasonDiskFull {
			continue // the replica logs it
		}

		due, known := l[w.Reason]
		switch {
		case !known:
			l[w.Reason] = now + warnAfter
		case now >= due:
			l[w.Reason] = never
			fresh = append(fresh, w)
		}
	}
	return fresh
}
