package continuity

import "time"

// LossTimeout is how long pods may look for a peer with the chain before it counts as lost. The cluster's DNS caches
// their addresses for as long.
const LossTimeout = 30 * time.Second

// Reading is the result of one look at the pods.
type Reading struct {
	// Loss is the result of [Loss].
	Loss string
	// Certain means that a loss is proven, or has been reported before.
	Certain bool
	// QuorumVotes means that validators with a quorum of the stake vote.
	QuorumVotes bool
	Time        time.Time
}

// Tracker keeps the passing states of starting nodes from beginning or ending the report of a loss.
type Tracker struct {
	since, lastSeen time.Time // the first and the last reading with the current loss
	reported        string
}

// Report returns the loss to report, or "". A report begins when a loss has lasted for [LossTimeout]. It ends when the
// loss has been absent for as long, or at once if a quorum votes.
func (t *Tracker) Report(r Reading) string {
	if r.Loss == "" {
		if t.reported == "" || r.QuorumVotes || r.Time.Sub(t.lastSeen) >= LossTimeout {
			*t = Tracker{}
		}
		return t.reported
	}

	if t.since.IsZero() {
		t.since = r.Time
	}
	t.lastSeen = r.Time
	if r.Certain || r.Time.Sub(t.since) >= LossTimeout {
		t.reported = r.Loss
	}
	return t.reported
}
