package writer

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
)

// The pace of the listings. It counts pages, so that the requests of an hour do not grow with the archive.
const (
	// namesPerPage is what one request to an S3 server lists.
	namesPerPage = 1000
	// pageRest is the pause for each page before the newest directory is listed again, and before the next older one is.
	pageRest = 30 * time.Second
	// firstPageRest replaces pageRest for the older directories while some of them were never listed.
	firstPageRest = 250 * time.Millisecond
	// olderInterval is the least time between two listings of the same older directory.
	olderInterval = 24 * time.Hour
	// snapshotsInterval is how often the snapshots are listed.
	snapshotsInterval = 5 * time.Minute
)

// audit lists the archive a part at a time, and reports what it lacks. It outlasts a session.
type audit struct {
	cfg       *Config
	inventory *archive.Inventory
	sources   *sources
	copies    *snapshotter
	rivals    *rivals
	status    *reporter

	// When the next listing of each kind may be made.
	newestAt, olderAt, snapshotsAt time.Time
	// newestListedAt is when the newest directory was last listed; zero if a segment was stored since.
	newestListedAt time.Time

	// lowestFirst is the lowest height from which the archive could ever be restored; 0: none is known.
	lowestFirst uint64
}

// begin reads the listings with which a session starts.
func (a *audit) begin(ctx context.Context) (*archive.Extent, error) {
	if err := a.inventory.List(ctx); err != nil {
		return nil, err
	}
	e := a.inventory.Extent()
	a.newestListedAt, a.snapshotsAt = time.Now(), time.Now().Add(snapshotsInterval)

	a.checkEnd(e)
	a.status.listed(e, a.coverage())
	a.rivals.noteSnapshot(e)
	return e, nil
}

// checkEnd warns if the archive ends below a block that was reported as stored, by this process or by the one before.
func (a *audit) checkEnd(e *archive.Extent) {
	before := a.status.get()
	reported := before.Height
	if !before.Listed {
		reported = a.cfg.Reported.Height
		for _, record := range a.cfg.Archive.Recoveries().Path() {
			if e.Height < record.Height { // that recovery may have given up the reported block
				reported = min(reported, record.Height-1)
			}
		}
		if e.Height == 0 && reported > 0 && a.lowestFirst == 0 { // nothing shows where the lost archive began
			a.lowestFirst = 1
		}
	}

	if e.Height < reported {
		a.status.warn("the archive has lost blocks", lossWarningLife, fmt.Sprintf(
			"The archive had the blocks up to %d, and then only up to %d. The writer stores again what nodes still have. "+
				"Unless you have begun a new archive, check that its volume is mounted, and that nothing deletes objects.",
			reported, e.Height))
	}
}

// step makes the listings that are due.
func (a *audit) step(ctx context.Context) error {
	if err := a.checkNewest(ctx); err != nil {
		return err
	}
	if err := a.checkSnapshots(ctx); err != nil {
		return err
	}
	if err := a.checkOlder(ctx); err != nil {
		return err
	}
	a.publish()
	return nil
}

// checkNewest lists the newest directory after a segment, once it has rested for each of its pages.
func (a *audit) checkNewest(ctx context.Context) error {
	if time.Since(a.newestListedAt) < idleInterval || time.Now().Before(a.newestAt) {
		return nil
	}
	segments, err := a.inventory.ListNewest(ctx)
	if err != nil {
		return err
	}
	a.newestListedAt, a.newestAt = time.Now(), time.Now().Add(time.Duration(max(1, segments/namesPerPage))*pageRest)
	return nil
}

func (a *audit) checkSnapshots(ctx context.Context) error {
	if time.Now().Before(a.snapshotsAt) {
		return nil
	}
	if err := a.inventory.ListSnapshots(ctx); err != nil {
		return err
	}
	a.snapshotsAt = time.Now().Add(snapshotsInterval)

	e := a.inventory.Extent()
	a.status.snapshotListed(e.Snapshot)
	a.rivals.noteSnapshot(e)
	return a.copies.checkRecipients(ctx, e.Snapshot)
}

// checkOlder lists one of the other directories. With [Config.Once] it does not rest before the check is complete.
func (a *audit) checkOlder(ctx context.Context) error {
	isHurried := a.cfg.Once && !a.isComplete()
	if time.Now().Before(a.olderAt) && !isHurried {
		return nil
	}

	a.olderAt = time.Now().Add(pageRest) // a directory that cannot be listed must not end each session before its first block
	segments, err := a.inventory.ListOlder(ctx, time.Now().Add(-olderInterval))
	if err != nil {
		return err
	}

	rest := pageRest
	if !a.isComplete() {
		rest = firstPageRest
	}
	a.olderAt = time.Now().Add(time.Duration(segments/namesPerPage+1) * rest)
	return nil
}

// isComplete reports whether every directory was listed at least once.
func (a *audit) isComplete() bool { return len(a.inventory.Extent().Unchecked) == 0 }

// restart distrusts all earlier listings.
func (a *audit) restart() {
	a.inventory.Forget()
	a.newestAt, a.olderAt = time.Time{}, time.Time{}
}

// stored records a segment that was just written.
func (a *audit) stored(s archive.Segment) {
	a.inventory.AddSegment(s)
	a.publish()
}

// grew is [audit.stored] for a segment at the end of the archive. It makes a listing of the newest directory due.
func (a *audit) grew(s archive.Segment) {
	a.newestListedAt = time.Time{}
	a.stored(s)
}

func (a *audit) publish() { a.status.covered(a.coverage()) }

// coverage also lowers lowestFirst.
func (a *audit) coverage() coverage {
	e := a.inventory.Extent()
	if e.First > 0 && (a.lowestFirst == 0 || e.First < a.lowestFirst) {
		a.lowestFirst = e.First
	}

	c := coverageOf(e, a.sources, a.lowestFirst)
	c.coldObject = a.inventory.ColdObject()
	return c
}
