package writer

import (
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/progress"
)

// repeatProblemAfter is how long a problem lasts before it is logged and counted again.
const repeatProblemAfter = time.Minute

// reporter keeps the status of a writer across its sessions, and logs its changes. Only get may be called from another
// goroutine.
type reporter struct {
	onProgress func(progress.Status)
	monitor    Monitor // may be nil
	log        *slog.Logger
	loggedAt   time.Time // of the present problem

	mu     sync.Mutex
	status progress.Status
}

func newReporter(cfg *Config) *reporter {
	return &reporter{
		onProgress: cfg.OnProgress,
		monitor:    cfg.Monitor,
		log:        cfg.Log,
		status: progress.Status{
			URL: cfg.URL, GenesisHash: cfg.Archive.GenesisHash(), StartedAt: time.Now(), WeighsSnapshots: true,
		},
	}
}

func (r *reporter) get() progress.Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.status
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
func (r *reporter) listed(e *archive.Extent) {
	before := r.get()
	r.update(func(s *progress.Status) {
		if e.Hash != s.Hash {
			s.Time = time.Time{}
		}
		if e.Height < s.Height { // objects were deleted
			s.CompleteAt = time.Time{}
		}
		s.Listed, s.FirstHeight, s.Height, s.Hash, s.Gap = true, e.First, e.Height, e.Hash, e.Gap
		if e.Snapshot != nil && e.Snapshot.Height > s.SnapshotHeight { // by another writer
			s.SnapshotProblem = ""
		}
		s.SnapshotHeight, s.SnapshotTime = 0, time.Time{}
		if e.Snapshot != nil {
			s.SnapshotHeight, s.SnapshotTime = e.Snapshot.Height, e.Snapshot.Time
		}
	})
	r.notify()

	if before.Listed && before.Height == e.Height {
		return
	}
	r.log.Info("archive listed", "first_height", e.First, "height", e.Height)
	if e.Gap != nil {
		r.log.Error("the archive has a gap", "first_missing", e.Gap.First, "last_missing", e.Gap.Last)
	}
}

// stored records that the archive ends with a block.
func (r *reporter) stored(b *archive.Block) {
	r.update(func(s *progress.Status) {
		if s.Height == 0 {
			s.FirstHeight = 1
		}
		s.Height, s.Hash, s.Time = b.Header.Height, b.Hash, b.Time()
	})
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
	r.log.Error("the archive is not being written", "error", err)
}

func (r *reporter) resume() {
	r.succeeded()
	if r.isFailing() {
		r.update(func(s *progress.Status) { s.Problem = "" })
		r.log.Info("the archive is being written again")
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
	r.log.Error("snapshot not stored", "error", err)
}

// endsAt records the time of the last block that was listed.
func (r *reporter) endsAt(blockTime time.Time) {
	r.update(func(s *progress.Status) { s.Time = blockTime })
	r.complete(blockTime)
}
