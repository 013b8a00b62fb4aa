package writer

import (
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// repeatProblemAfter is how long a problem lasts before it is logged and counted again.
const repeatProblemAfter = time.Minute

// reporter keeps the status of a writer across its sessions, and logs its changes. Only get and update may be called from
// another goroutine.
type reporter struct {
	onProgress func(progress.Status)
	monitor    Monitor // may be nil
	log        *slog.Logger
	loggedAt   time.Time // of the present problem

	mu       sync.Mutex
	status   progress.Status // has only those warnings that each session finds again
	warnings []warning       // those that end after some time
}

func newReporter(cfg *Config) *reporter {
	return &reporter{
		onProgress: cfg.OnProgress,
		monitor:    cfg.Monitor,
		log:        cfg.Log,
		status: progress.Status{
			URL: cfg.URL, GenesisHash: cfg.Archive.GenesisHash(), StartedAt: time.Now(), Desks: map[string]string{},
		},
	}
}

func (r *reporter) get() progress.Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	status := r.status
	status.Warnings = slices.Concat(status.Warnings, currentTexts(r.warnings))
	if status.ColdObject != "" {
		status.Warnings = append(status.Warnings, coldWarning(status.ColdObject))
	}
	return status
}

func (r *reporter) update(change func(*progress.Status)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.status)
}

func (r *reporter) notify() {
	if r.onProgress != nil {
		r.onProgress(r.get())
	}
}

// listed records what a session has found in the bucket.
func (r *reporter) listed(e *archive.Extent, c coverage) {
	before := r.get()
	r.update(func(s *progress.Status) {
		if e.Hash != s.Hash {
			s.Time = time.Time{}
		}
		if e.Height < s.Height { // objects were deleted
			s.CompleteAt = time.Time{}
		}
		s.Listed, s.Height, s.Hash = true, e.Height, e.Hash
		c.apply(s)
		applySnapshot(s, e.Snapshot)
	})
	r.notify()

	if !before.Listed || before.Height != e.Height {
		r.log.Info("archive listed", "first_height", e.First, "height", e.Height)
	}
	r.logGap(before.Gap, c.gap)
	r.logCold(before.ColdObject, c.coldObject)
}

// snapshotListed records the newest snapshot of a listing, which may be nil.
func (r *reporter) snapshotListed(newest *archive.Snapshot) {
	r.update(func(s *progress.Status) { applySnapshot(s, newest) })
}

func applySnapshot(s *progress.Status, newest *archive.Snapshot) {
	if newest != nil && newest.Height > s.SnapshotHeight { // by another writer
		s.SnapshotProblem = ""
	}
	s.SnapshotHeight, s.SnapshotTime = 0, time.Time{}
	if newest != nil {
		s.SnapshotHeight, s.SnapshotTime = newest.Height, newest.Time
	}
}

// covered records what the archive lacks.
func (r *reporter) covered(c coverage) {
	before := r.get()
	r.update(c.apply)
	if after := r.get(); after.Mark() != before.Mark() || after.LowestFirstHeight != before.LowestFirstHeight {
		r.notify()
	}
	r.logGap(before.Gap, c.gap)
	r.logCold(before.ColdObject, c.coldObject)
}

// logGap is silent about a gap that only shrinks. Both may be nil.
func (r *reporter) logGap(before, gap *progress.Gap) {
	switch {
	case gap == nil && before != nil:
		r.log.Info("archive gap closed")
	case gap != nil && (before == nil || gap.First < before.First || gap.Last > before.Last):
		r.log.Error("the archive has a gap", "first_missing", gap.First, "last_missing", gap.Last)
	}
}

func (r *reporter) logCold(before, object string) {
	if before == "" && object != "" {
		r.log.Warn("objects are in cold storage", "detail", coldWarning(object))
	}
}

func (r *reporter) otherChains(hashes []chain.Hash) {
	if len(hashes) > len(r.get().OtherChains) {
		r.log.Warn("the location also has archives of other chains", "chains", len(hashes), "genesis_hash", hashes[0].String())
	}
	r.update(func(s *progress.Status) { s.OtherChains = hashes })
}

// stored records that the archive ends with a block.
func (r *reporter) stored(b *archive.Block) {
	r.update(func(s *progress.Status) { s.Height, s.Hash, s.Time = b.Header.Height, b.Hash, b.Time() })
	r.complete(b.Time())
	r.notify()
	r.succeeded() // a writer that catches up is not stuck
}

func (r *reporter) succeeded() {
	if r.monitor != nil {
		r.monitor.Succeeded()
	}
}

// complete records that the archive has every block that was final at a time.
func (r *reporter) complete(at time.Time) {
	if now := time.Now(); at.After(now) { // the clock of a block's forger is ahead
		at = now
	}
	r.update(func(s *progress.Status) {
		if at.After(s.CompleteAt) {
			s.CompleteAt = at
		}
	})
}

func (r *reporter) isFailing() bool { return r.get().Problem != "" }

func (r *reporter) fail(err error) {
	if r.monitor != nil {
		r.monitor.Failed(err)
	}

	isRepeated := r.isFailing() && time.Since(r.loggedAt) < repeatProblemAfter
	r.update(func(s *progress.Status) { s.Problem = err.Error() })
	if isRepeated {
		return
	}

	r.loggedAt = time.Now()
	r.update(func(s *progress.Status) { s.Failures++ })
	r.log.Error("archive write failed", "error", err)
}

func (r *reporter) resume() {
	r.succeeded()
	if r.isFailing() {
		r.update(func(s *progress.Status) { s.Problem = "" })
		r.log.Info("archive writes resumed")
	}
}

func (r *reporter) recipientsChanged() {
	r.log.Info("the newest snapshot is not marked for these recipients: another is stored once the chain has a new block")
}

func (r *reporter) snapshotStored(state *archive.State) {
	r.update(func(s *progress.Status) {
		s.SnapshotHeight, s.SnapshotTime, s.SnapshotProblem = state.Height, state.Time, ""
	})
	r.log.Info("snapshot stored", "height", state.Height, "base", state.Base, "bytes", state.Manifest.Bytes)
	if state.Proof == nil {
		r.log.Warn("no node can prove the snapshot's validators from the genesis: a reader that begins there needs "+
			"this hash or that of a later block as --trust-hash", "height", state.Height, "hash", state.Hash.String())
	}
}

func (r *reporter) snapshotFailed(err error) {
	r.update(func(s *progress.Status) {
		s.SnapshotProblem = err.Error()
		s.Failures++
	})
	r.log.Error("failed to store a snapshot", "error", err)
}

// endsAt records the time of the last block that was listed.
func (r *reporter) endsAt(blockTime time.Time) {
	r.update(func(s *progress.Status) { s.Time = blockTime })
	r.complete(blockTime)
}
