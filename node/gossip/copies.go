package gossip

import (
	"sync"
	"time"

	"github.com/posnet/posnet/node/internal/copies"
)

// copyWatch applies package copies to the preferred peers, which are the validators. Strangers can thus neither fill it
// nor cause its error.
type copyWatch struct {
	cfg     *Config
	started time.Time

	mu       sync.Mutex
	trackers map[PeerID]*copies.Tracker // they outlast links, which copies keep breaking
}

func newCopyWatch(cfg *Config) *copyWatch {
	return &copyWatch{cfg: cfg, started: time.Now(), trackers: map[PeerID]*copies.Tracker{}}
}

func (w *copyWatch) now() copies.Moment {
	height, halted := w.cfg.Progress()
	return copies.Moment{Time: time.Since(w.started), Height: height, Halted: halted}
}

// greeted takes the hello of a process, on a connection that was opened at some time.
func (w *copyWatch) greeted(l *link, p copies.Process, opened time.Time) {
	if !w.cfg.Prefer(l.key) {
		return
	}

	w.mu.Lock()
	if w.trackers[l.id] == nil {
		w.trackers[l.id] = new(copies.Tracker)
	}
	twoCopies := w.trackers[l.id].Greeted(p, opened.Sub(w.started), w.now())
	w.mu.Unlock()

	if twoCopies {
		w.cfg.OnCopies(l.key)
	}
}

// admits reports whether a frame of a process may be read.
func (w *copyWatch) admits(l *link, p copies.Process) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	tracker := w.trackers[l.id]
	return tracker == nil || tracker.Admits(p, w.now())
}

// claimed takes the height that a peer has just claimed.
func (w *copyWatch) claimed(id PeerID, height uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if tracker := w.trackers[id]; tracker != nil {
		tracker.Claimed(height, w.now())
	}
}
