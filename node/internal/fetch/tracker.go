package fetch

import (
	"cmp"
	"math"
	"slices"
	"time"
)

const (
	// PerPeer caps the requests to one peer that have no answer yet, including cancelled ones.
	PerPeer = 2
	// MaxScores caps the peers with a [Score].
	MaxScores = 1024
)

// RequestID names a request. A [Tracker] never uses one twice.
type RequestID uint64

// Call has the fields of every request. An engine embeds it in its type of request.
type Call struct {
	ID        RequestID
	Peer      string
	Asked     time.Duration // when
	Deadline  time.Duration // the request has failed if no bytes arrive until then; see [Tracker.Expire]
	Received  int           // bytes of the answer so far
	Cancelled bool          // the answer is not wanted any more

	timeout   time.Duration // from the last bytes to the deadline
	compared  int           // Received at the last comparison; see [Tracker.Compare]
	compareAt time.Duration // the next comparison is not earlier
}

func (c *Call) call() *Call { return c }

type called interface{ call() *Call }

// CoolDown is a wait after a failure, longer each time.
type CoolDown struct {
	Until    time.Duration
	Failures int // in a row; the engine resets it after a success
}

// Fail begins a cool-down and returns its length: first, doubled with each further failure in a row, up to longest.
func (c *CoolDown) Fail(now, first, longest time.Duration) time.Duration {
	pause := min(first<<min(c.Failures, 8), longest)
	c.Until = now + pause
	c.Failures++
	return pause
}

// Cooling reports whether the cool-down continues.
func (c *CoolDown) Cooling(now time.Duration) bool { return c.Until > now }

// Score is how reliably a peer answers. An engine may embed it in a type with more about a peer.
type Score struct {
	CoolDown // the peer is not asked meanwhile
	Peer     string
	Busy     int           // requests without an answer, cancelled ones among them
	Priority int64         // set by the engine: the highest is asked first, among peers that are equal otherwise
	used     time.Duration // when the engine last needed the score
}

func (s *Score) score() *Score { return s }

type scored interface{ score() *Score }

// Free reports whether the peer may be asked now.
func (s *Score) Free(now time.Duration) bool { return !s.Cooling(now) && s.Busy < PerPeer }

// Choose picks the peer to ask, of those that are free and for which candidate returns a score: the least busy first, then the one with
// the fewest failures, then by priority. What a peer claims to have does not count: claims cost nothing.
func Choose[P any](peers []P, now time.Duration, candidate func(P) *Score) (best P, found bool) {
	var its *Score
	for _, p := range peers {
		s := candidate(p)
		if s == nil || !s.Free(now) {
			continue
		}
		if its == nil || cmp.Or(cmp.Compare(s.Busy, its.Busy), cmp.Compare(s.Failures, its.Failures),
			cmp.Compare(its.Priority, s.Priority), cmp.Compare(s.Peer, its.Peer)) < 0 {
			best, its = p, s
		}
	}
	return best, its != nil
}

// Tracker keeps the scores of peers and the requests that have no answer yet. S is a pointer to a type that embeds [Score], or to a
// Score; R is a pointer to a type that embeds [Call].
type Tracker[S scored, R called] struct {
	Scores   map[string]S // by peer; at most MaxScores
	Requests []R          // without an answer, in the order of asking

	newScore func() S
	cancel   func(RequestID)
	received func(RequestID) int
	last     RequestID
}

// NewTracker makes a Tracker. newScore makes the score of an unknown peer; cancel is called for each request whose answer is not
// wanted any more; received returns how many bytes of an answer have arrived.
func NewTracker[S scored, R called](newScore func() S, cancel func(RequestID), received func(RequestID) int) Tracker[S, R] {
	return Tracker[S, R]{Scores: map[string]S{}, newScore: newScore, cancel: cancel, received: received}
}

// Peek is the score of a peer. A new one is not kept, so that peers that only claim something take no memory.
func (t *Tracker[S, R]) Peek(peer string) S {
	if s, ok := t.Scores[peer]; ok {
		return s
	}
	s := t.newScore()
	s.score().Peer = peer
	return s
}

// Score is the score of a peer, kept from now on.
func (t *Tracker[S, R]) Score(peer string, now time.Duration) S {
	s, ok := t.Scores[peer]
	if !ok {
		t.makeRoom()
		s = t.Peek(peer)
		t.Scores[peer] = s
	}
	s.score().used = now
	return s
}

// makeRoom deletes the score that was not needed for the longest time, once there are too many. One with a pending request stays.
func (t *Tracker[S, R]) makeRoom() {
	if len(t.Scores) < MaxScores {
		return
	}
	victim, oldest := "", time.Duration(math.MaxInt64)
	for id, known := range t.Scores {
		s := known.score()
		at := max(s.used, s.Until) // deleting a score must not end a cool-down
		if s.Busy == 0 && (at < oldest || at == oldest && id < victim) {
			victim, oldest = id, at
		}
	}
	delete(t.Scores, victim)
}

// Open records a request to a peer, and sets its ID. timeout is how long the peer may send nothing.
func (t *Tracker[S, R]) Open(r R, peer string, now, timeout time.Duration) {
	t.last++
	*r.call() = Call{ID: t.last, Peer: peer, Asked: now, Deadline: now + timeout, timeout: timeout}
	t.Requests = append(t.Requests, r)
	t.Score(peer, now).score().Busy++
}

// Close removes a request that was answered. ok is false if it was answered before.
func (t *Tracker[S, R]) Close(id RequestID, now time.Duration) (r R, ok bool) {
	i := slices.IndexFunc(t.Requests, func(r R) bool { return r.call().ID == id })
	if i < 0 {
		return r, false
	}
	r = t.Requests[i]
	t.Requests = slices.Delete(t.Requests, i, i+1)
	t.Score(r.call().Peer, now).score().Busy--
	return r, true
}

// Wanted lists the matching requests that are not cancelled.
func (t *Tracker[S, R]) Wanted(match func(R) bool) []R {
	var out []R
	for _, r := range t.Requests {
		if !r.call().Cancelled && match(r) {
			out = append(out, r)
		}
	}
	return out
}

// Cancel cancels the requests that match, and lists them.
func (t *Tracker[S, R]) Cancel(match func(R) bool) []R {
	cancelled := t.Wanted(match)
	for _, r := range cancelled {
		r.call().Cancelled = true
		t.cancel(r.call().ID)
	}
	return cancelled
}
