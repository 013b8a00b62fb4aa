package gossip

import (
	"log/slog"
	"sync"
	"time"
)

// A private node logs each refused peer once in this interval, and at most this many: anyone can make new peer ids.
const (
	refusalInterval = 10 * time.Minute
	maxRefusals     = 16
)

// refusalLog tells the owner of a private node which strangers try to connect, such as a follower that no list names.
type refusalLog struct {
	log *slog.Logger
	now func() time.Time

	mu     sync.Mutex
	since  time.Time
	logged map[PeerID]bool
}

func newRefusalLog(log *slog.Logger) *refusalLog {
	return &refusalLog{log: log, now: time.Now, logged: map[PeerID]bool{}}
}

func (r *refusalLog) add(id PeerID) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if now := r.now(); now.Sub(r.since) >= refusalInterval {
		r.since = now
		clear(r.logged)
	}
	if r.logged[id] || len(r.logged) == maxRefusals {
		return
	}

	r.logged[id] = true
	r.log.Info("peer refused: neither member nor guest", slog.String("peer", id.String()))
}
