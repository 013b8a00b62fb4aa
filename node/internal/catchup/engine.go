package catchup

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/posnet/posnet/node/internal/fetch"
)

// Peer is a peer to ask.
type Peer struct {
	ID     string
	Height uint64 // what it claims to have decided
	Base   uint64 // the first height whose block it claims to have; one that joined by snapshot has none before. 0: all
}

// Block is a final block as a peer sent it, unverified.
type Block struct{ Block, Certificate []byte }

// RequestID names a request. An [Engine] never uses one twice.
type RequestID = fetch.RequestID

// Request is a question to one peer: blocks From, From+1, … and Count of them (1 to [BatchBlocks]) at most.
type Request struct {
	fetch.Call
	From  uint64
	Count int
}

func (r *Request) end() uint64 { return r.From + uint64(r.Count) }

// ErrLater marks an error of Apply that is temporary and no peer's fault, such as a full disk: the block is tried again after a second.
var ErrLater = errors.New("not now")

// Ports is what an [Engine] needs of its surroundings. All but Skipped are needed. They are called from within the inputs of the
// engine and must not call these in turn.
type Ports struct {
	// Height is the last height decided here.
	Height func() uint64
	// Peers lists the connected peers, in any order, no peer twice.
	Peers func() []Peer
	// Ask sends a request and returns at once. Every request must be answered later, exactly once, with [Engine.Answered]: with an error
	// where it fails. Until then it counts as pending, also after Cancel.
	Ask func(Request)
	// Cancel is called when an answer is no longer wanted: it should come soon, and its contents are ignored.
	Cancel func(RequestID)
	// Received returns how many bytes have arrived for a request without an answer.
	Received func(RequestID) int
	// Apply verifies the first of some consecutive blocks and its certificate, and commits it before it returns. It ignores a block
	// that is not the next. It may commit more of them with the same sync, but an error is always about the first.
	Apply func([]Block) error
	// Hostile reports whether an error of Apply is the sender's fault. Others, except for [ErrLater], are local and end the engine.
	Hostile func(error) bool
	// Blame is called with the peer that brought something no honest peer brings.
	Blame func(peer string, err error)
	// Skipped, if set, is called with a peer that is not asked for a while, whether it is at fault or only slow. It is
	// called again if that time is shortened.
	Skipped func(peer string, rest time.Duration, err error)
}

const (
	// Window is how many batches of blocks are wanted or held at once.
	Window = 4
	// BatchBlocks is the most blocks one request asks for.
	BatchBlocks = 128
	// MaxAnswerBytes is the most bytes an answer may have: 4 MiB and one block of 8 MiB with its certificate of 1 MiB.
	// The transport's cap is no higher.
	MaxAnswerBytes = 13 << 20
	// MaxRequests is the most requests without an answer, cancelled ones among them.
	MaxRequests = 4 * Window

	requestTimeout = 15 * time.Second       // in which a peer that is asked must send some bytes
	hedgeAfter     = 2 * time.Second        // another peer is asked too for what is needed next
	checkInterval  = time.Second            // how often to look for peers that are ahead, without a hint
	consensusGrace = 150 * time.Millisecond // for consensus to bring a single block
	retryInterval  = time.Second            // to apply a block that could not be looked at
	firstCoolDown  = 5 * time.Second        // of a peer that failed
	maxCoolDown    = 2 * time.Minute
)

// Engine decides how one node catches up. It is driven by three inputs, each with the instant at which it came: Tick when [Engine.Next] is
// reached, Hint, and Answered. All instants are measured from the same one; one that is earlier than the last counts as the last. An input
// calls Apply at most once, so that a driver can do other things in between.
//
// An Engine is not safe for use by several goroutines.
type Engine struct {
	ports   Ports
	tracker fetch.Tracker[*fetch.Score, *Request] // the priority of a peer is how many blocks it brought
	now     time.Duration
	next    time.Duration
	err     error // local: the end

	pace       pace
	nextCheck  time.Duration // when to look for peers that are ahead
	single     uint64        // the next block, if peers have that and no more; 0 otherwise
	graceUntil time.Duration // until when consensus may bring it

	// Of the run, which lasts while something is under way.
	active  bool
	began   time.Duration
	applied int           // blocks
	retryAt time.Duration // not to apply before
	batches []*batch      // one after the other, without gaps
	peers   []Peer        // connected ones; nil: not listed yet in this step
}

// NewEngine makes an Engine that wants its first Tick at once. It fails when a port is missing.
func NewEngine(p Ports) (*Engine, error) {
	canFetch := p.Peers != nil && p.Ask != nil && p.Cancel != nil && p.Received != nil
	if !canFetch || p.Height == nil || p.Apply == nil || p.Hostile == nil || p.Blame == nil {
		return nil, errors.New("catchup: every port is needed")
	}
	if p.Skipped == nil {
		p.Skipped = func(string, time.Duration, error) {}
	}
	newScore := func() *fetch.Score { return new(fetch.Score) }
	tracker := fetch.NewTracker[*fetch.Score, *Request](newScore, p.Cancel, p.Received)
	return &Engine{ports: p, tracker: tracker, pace: pace{blocks: firstBlocks}}, nil
}

// Next is when the engine wants a Tick if nothing else comes before; it may be now. An earlier Tick does no harm.
func (e *Engine) Next() time.Duration { return e.next }

// Tick sets the time. It returns an error when Apply failed for a local reason; the engine has ended then, and every further input returns
// the same error.
func (e *Engine) Tick(now time.Duration) error {
	e.now = max(e.now, now)
	return e.step()
}

// Hint reports that a peer claims a height. Its error is that of [Engine.Tick].
func (e *Engine) Hint(now time.Duration, height uint64) error {
	if height <= e.ports.Height() {
		return e.err
	}
	return e.Tick(now)
}

// Answered brings the answer to a request: blocks from the height asked for on, fewer than wanted if the peer has no more or the answer is
// full, and along with an error those that came complete. It ignores an answer that is no longer wanted, or the second one to a request.
// came is when it arrived, which may be earlier than now if the driver was busy. Its error is that of [Engine.Tick].
func (e *Engine) Answered(came time.Duration, id RequestID, blocks []Block, err error) error {
	e.now = max(e.now, came)
	if e.err == nil {
		e.answered(came, id, blocks, err)
	}
	return e.step()
}

// step runs after every input.
func (e *Engine) step() error {
	if e.err != nil {
		return e.err
	}
	e.peers = nil
	for _, q := range e.tracker.Expire(e.now) {
		e.pace.timedOut(q.Count)
		e.coolDown(q.Peer, errTimeout)
	}
	e.shortenCommonRest()
	if !e.active {
		if !e.behind() {
			e.next = e.nextCheck
			if e.single != 0 {
				e.next = min(e.next, max(e.now, e.graceUntil))
			}
			return nil
		}
		e.active, e.began, e.applied, e.single = true, e.now, 0, 0
	}
	e.dropApplied()
	e.err = e.applyNext()
	if e.err != nil {
		e.err = fmt.Errorf("apply block %d: %w", e.ports.Height()+1, e.err)
		e.next = math.MaxInt64
		return e.err
	}
	e.request()
	e.next = e.nextEvent()
	if e.next == math.MaxInt64 { // nothing is here or under way: the peers that could bring it cool down, or there are none
		e.drop(0)
		e.active, e.nextCheck = false, e.now+checkInterval
		e.next = e.nextCheck
	}
	return nil
}

// shortenCommonRest limits the cool-downs to the first one's length if every peer that has the next block cools down. The
// cause is then more likely this node's own link, and no better peer can be asked meanwhile.
func (e *Engine) shortenCommonRest() {
	next := e.ports.Height() + 1
	var resting []*fetch.Score
	for _, p := range e.listPeers() {
		if p.Base > next || p.Height < next {
			continue
		}
		s := e.tracker.Peek(p.ID)
		if !s.Cooling(e.now) {
			return
		}
		resting = append(resting, s)
	}
	for _, s := range resting {
		if end := e.now + firstCoolDown; s.Until > end {
			s.Until = end
			e.ports.Skipped(s.Peer, firstCoolDown, errAllFailed)
		}
	}
}

// behind reports whether a peer is far enough ahead to fetch from.
func (e *Engine) behind() bool {
	e.nextCheck = e.now + checkInterval
	height, highest := e.ports.Height(), uint64(0)
	for _, p := range e.listPeers() {
		if p.Base <= height+1 && !e.tracker.Peek(p.ID).Cooling(e.now) {
			highest = max(highest, p.Height)
		}
	}
	switch {
	case highest <= height:
		e.single = 0
		return false
	case highest > height+1:
		return true
	case e.single != highest:
		e.single, e.graceUntil = highest, e.now+consensusGrace
		return false
	}
	return e.now >= e.graceUntil
}

// nextEvent is when the run has something to do without an answer; math.MaxInt64: never.
func (e *Engine) nextEvent() time.Duration {
	next := time.Duration(math.MaxInt64)
	for _, q := range e.tracker.Requests {
		if !q.Cancelled {
			next = min(next, q.Deadline)
		}
	}
	if len(e.batches) == 0 {
		return next
	}
	switch first := e.batches[0]; {
	case first.here():
		return min(next, max(e.now, e.retryAt))
	case len(e.requestsFor(first)) > 0:
		return min(next, max(e.now, first.hedgeAt))
	case next != math.MaxInt64: // no peer may be asked for it now, while others bring what follows it
		return min(next, e.now+checkInterval)
	}
	return next
}

// listPeers is the connected peers, listed once in a step.
func (e *Engine) listPeers() []Peer {
	if e.peers == nil {
		e.peers = e.ports.Peers()
	}
	return e.peers
}

// Check names the bound that is broken, if one is: an engine never lets that happen.
func (e *Engine) Check() error {
	busiest, blocks, size := 0, 0, 0
	for _, q := range e.tracker.Requests {
		busiest = max(busiest, e.tracker.Peek(q.Peer).Busy)
	}
	for _, b := range e.batches {
		blocks += len(b.blocks)
		size += bytesOf(b.blocks)
	}
	for _, b := range []struct {
		what        string
		held, bound int
	}{
		{"requests under way", len(e.tracker.Requests), MaxRequests},
		{"requests under way with one peer", busiest, fetch.PerPeer},
		{"batches", len(e.batches), Window},
		{"blocks", blocks, Window * BatchBlocks},
		{"bytes", size, Window * MaxAnswerBytes},
		{"scores of peers", len(e.tracker.Scores), fetch.MaxScores},
	} {
		if b.held > b.bound {
			return fmt.Errorf("catchup: %d %s are held, above the bound of %d", b.held, b.what, b.bound)
		}
	}
	return nil
}
