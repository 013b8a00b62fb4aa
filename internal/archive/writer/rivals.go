package writer

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
)

const (
	// suspicionLife is how long after a change of recipients another writer counts as having the earlier ones.
	suspicionLife = time.Hour
	// rivalDelay lets such a writer store each segment first, so that this one sees it and does not lose its own to it.
	rivalDelay = time.Second
)

// rivals notices a second writer with other recipients. Only the marks of snapshots show recipients. So the earlier writer
// notices the later one's snapshot, and the later one notices that segments still arrive. Equal writers cause no warning.
type rivals struct {
	status *reporter

	listed bool   // the first listing was read
	from   uint64 // the lowest height at which a foreign mark is newer than this process
	// suspectUntil is zero unless the newest snapshot had a foreign mark at the start. Each foreign segment prolongs it.
	suspectUntil time.Time
}

// noteSnapshot is given each listing of the snapshots.
func (r *rivals) noteSnapshot(e *archive.Extent) {
	switch {
	case e.Snapshot == nil:
	case !r.listed && e.ForeignMark:
		r.from, r.suspectUntil = e.Snapshot.Height+1, time.Now().Add(suspicionLife)
	case !r.listed:
		r.from = e.Snapshot.Height
	case e.ForeignMark && e.Snapshot.Height >= r.from:
		r.status.warn("another writer has other recipients", 2*snapshotsInterval, fmt.Sprintf(
			"A writer with other recipients has stored the snapshot of block %d, so a restore may need their identity too. "+
				"Stop one of the two writers, and restart the other.", e.Snapshot.Height))
	}
	r.listed = true
}

// noteSegment is given the last height of a segment that another writer has just stored.
func (r *rivals) noteSegment(height uint64) {
	if !r.areSuspected() {
		return
	}
	r.suspectUntil = time.Now().Add(suspicionLife)
	r.status.warn("another writer stores blocks after a change of recipients", suspicionLife, fmt.Sprintf(
		"Another writer has stored block %d, and may still have the earlier recipients. "+
			"Stop it, and keep the identities of both.", height))
}

func (r *rivals) areSuspected() bool { return time.Now().Before(r.suspectUntil) }

// delay is how much later than usual a batch is stored.
func (r *rivals) delay() time.Duration {
	if r.areSuspected() {
		return rivalDelay
	}
	return 0
}
