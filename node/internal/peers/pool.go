package peers

import (
	"errors"
	"math"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/mempool"
)

// poolHandler exchanges transactions between the peers and the pool.
type poolHandler struct {
	pool     func() *mempool.Pool
	accepted func(transactions int)
	refused  func(error)
	ages     ageMarks
}

// admit offers transactions of a peer to the pool, and returns an error or nil for each.
func (h *poolHandler) admit(_ gossip.PeerID, raws [][]byte) []error {
	pool := h.pool()
	results := pool.AddAll(raws)

	errs := make([]error, len(results))
	accepted := 0
	for i, r := range results {
		if r.Err == nil {
			accepted++
			continue
		}
		if !r.ForNow { // else it may be a good one that has come twice, or after its block
			h.refused(r.Err)
		}
		errs[i] = r.Err
		switch {
		case isHeld(pool, raws[i], r.Err):
			errs[i] = gossip.ErrHeld
		case r.ForNow:
			errs[i] = errors.Join(gossip.ErrForNow, r.Err)
		}
	}
	h.accepted(accepted)
	return errs
}

// isHeld reports whether the pool refused a transaction because it holds exactly these bytes already.
func isHeld(pool *mempool.Pool, raw []byte, err error) bool {
	refusal, ok := errors.AsType[*chain.Refusal](err)
	if !ok || refusal.Code != chain.RefusedDuplicate {
		return false
	}
	_, held := pool.Decoded(raw)
	return held
}

// pending lists at most limit transactions of the pool: of all, or of those that all peers should have by now.
func (h *poolHandler) pending(all bool, limit int) []gossip.Pending {
	pool := h.pool()
	until := h.ages.settledUpTo(pool.Arrived())
	if all {
		until = math.MaxUint64
	}

	txs := pool.Waiting(until, limit)
	out := make([]gossip.Pending, len(txs))
	for i, tx := range txs {
		out[i] = gossip.Pending{ID: tx.ID, Raw: tx.Raw}
	}
	return out
}

// markInterval is the least time between two marks.
const markInterval = time.Second

// ageMarks finds the transactions that are older than a second or two: the pool numbers them, and has no clock.
type ageMarks struct {
	mu       sync.Mutex
	markedAt time.Time // when the last mark was set
	last     uint64    // the number of the newest transaction at the last mark
	previous uint64    // the number of the newest transaction at the mark before
}

// settledUpTo returns the number of the last transaction that is at least markInterval old. arrived is the number of
// the newest.
func (m *ageMarks) settledUpTo(arrived uint64) uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()

	if now := time.Now(); now.Sub(m.markedAt) >= markInterval {
		m.markedAt = now
		m.previous = m.last
		m.last = arrived
	}
	return m.previous
}
