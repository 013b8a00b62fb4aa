package gossip

import (
	"sync"
	"time"
)

// A node logs each refused peer once in this interval, and at most this many: anyone can make new peer ids.
const (
	refusalInterval = 10 * time.Minute
	maxRefusals     = 16
)

// refusalLog tells the owner of a node which peers it refuses for one reason, such as a follower that no list names.
type refusalLog struct {
	log func(PeerID)
	now func() time.Time

	mu     sync.Mutex
	since  time.Time
	logged map[PeerID]bool
}

func newRefusalLog(log func(PeerID)) *refusalLog {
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
	r.log(id)
}
