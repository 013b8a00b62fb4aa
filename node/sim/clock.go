package sim

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"math/rand/v2"
	"slices"
)

// timeline is simulated time: events in the order of their instants, and of their creation where these are equal.
type timeline struct {
	Now      uint64              // the true time in milliseconds; nodes see their own
	count    uint64              // of events that happened
	instants []uint64            // at which events are due, in order
	events   map[uint64][]func() // by instant
	random   *rand.Rand
	trace    hash.Hash
}

// epoch is when simulated time begins, in Unix milliseconds.
const epoch = 1_800_000_000_000

// Stream is the random source of one part of a run. Each part has its own, so that removing one does not change the others. The names are
// part of what a seed means.
func Stream(seed uint64, name string) *rand.Rand {
	sum := sha256.Sum256([]byte(name))
	return rand.New(rand.NewPCG(seed, binary.BigEndian.Uint64(sum[:])))
}

// After runs fn some milliseconds from now.
func (t *timeline) After(ms uint64, fn func()) {
	at := t.Now + ms
	if i, planned := slices.BinarySearch(t.instants, at); !planned {
		t.instants = slices.Insert(t.instants, i, at)
	}
	t.events[at] = append(t.events[at], fn)
}

// step runs the next event, which must exist.
func (t *timeline) step() {
	t.Now = t.instants[0]
	due := t.events[t.Now]
	t.events[t.Now] = due[1:]
	if len(due) == 1 {
		delete(t.events, t.Now)
		t.instants = t.instants[1:]
	}
	t.count++
	due[0]()
}

// note adds to the trace, whose hash names the run.
func (t *timeline) note(kind byte, node int, parts ...[]byte) {
	var b [17]byte
	b[0] = kind
	binary.BigEndian.PutUint64(b[1:], t.Now)
	binary.BigEndian.PutUint64(b[9:], uint64(node))
	t.trace.Write(b[:])
	for _, p := range parts {
		t.trace.Write(p)
	}
}

// between is uniform from a to b.
func (t *timeline) between(a, b uint64) uint64 { return Between(t.random, a, b) }

// Between is uniform from a to b.
func Between(r *rand.Rand, a, b uint64) uint64 { return a + r.Uint64N(b-a+1) }

// clock is the time that the node sees.
func (n *Node) clock() uint64 {
	if n.ClockStoppedAt > 0 {
		return n.ClockStoppedAt
	}
	return uint64(int64(n.Now) + n.Skew)
}

// uptime is the node's monotonic clock. It advances within an event, while the node waits for its disk.
func (n *Node) uptime() uint64 {
	if n.Unoptimized {
		return n.Now // a replica whose syncs seem to take no time holds no votes back
	}
	n.lastUptime = max(n.lastUptime, n.Now+n.lag)
	return n.lastUptime
}

// SkewBeyondDrift sets a node's clock off by more than the chain tolerates. It reports false, and does nothing, if a third of the stake would
// then have such clocks: with two thirds, the chain's own time would be wrong permanently.
func (n *Node) SkewBeyondDrift(by int64) bool {
	wrong := n.Weight()
	for _, o := range n.Nodes {
		if o != n && max(o.Skew, -o.Skew) > int64(n.Genesis.Params.ClockDrift) {
			wrong += o.Weight()
		}
	}
	if 3*wrong >= n.leastStake() {
		return false
	}
	n.Skew = by
	return true
}
