package snapshot

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/fetch"
	"github.com/posnet/posnet/node/recovery"
)

// Bounds of an engine.
const (
	MaxHeaders  = 256 // of one request
	Window      = 8   // chunks under way, or here and not imported
	MaxRequests = 64  // without an answer
	maxOffers   = 32  // of these for offers, so that peers that never answer do not block other requests

	pollInterval    = 100 * time.Millisecond // between two steps
	loadInterval    = 20 * time.Millisecond  // while chunks come
	requestInterval = 60 * time.Millisecond  // between two requests to one peer, which serves twenty a second
	hedgeAfter      = 5 * time.Second        // another peer is asked too for what is needed next
	requestTimeout  = 10 * time.Second       // in which a peer that is asked must send some bytes
	partTimeout     = 45 * time.Second       // the same for a chunk or a block
	keepInterval    = pinIdle / 3            // after which a peer is asked again for its manifest, so that it keeps the state
	firstCoolDown   = time.Second            // of a peer that failed
	maxCoolDown     = time.Minute

	offerInterval   = time.Second             // between two offers of a peer
	offerRefresh    = 5 * time.Second         // the same while headers are verified, since offers change
	offerWait       = 1500 * time.Millisecond // for the offers of others, after the first
	manifestWait    = time.Minute             // for validators with a third of the stake to agree on a manifest
	retryHeightWait = time.Minute             // before a height that was given up is tried again
)

// How long a phase may go without progress before another height is tried. For headers see [Engine.checkProgress].
const (
	manifestStall = 3 * time.Minute // at first: see [Engine.waitLongerNextTime]
	chunkStall    = 2 * time.Minute
)

// progressBytes is how much more of the next chunk, or of the block, must have arrived to count as progress.
const progressBytes = 64 << 10

// Phase is what an engine is at.
type Phase uint8

// The phases.
const (
	Discovering      Phase = iota // for peers that offer a state
	VerifyingHeaders              // verifying headers from the trusted block to that of the state
	FetchingManifest              // finding out which chunks there are
	FetchingChunks                // fetching and importing the chunks
	Done
)

func (p Phase) String() string {
	return [...]string{"looking", "walking", "listing", "loading", "done"}[p]
}

// Config is what an [Engine] knows from the start.
type Config struct {
	Genesis    chain.Hash
	Recoveries *recovery.List // that the node has adopted, or nil
	Trust      Trust
	Memory     uint64 // bytes that the manifests of peers may take; 0 means 64 MiB, enough for a snapshot of 1 TiB
	Ports      Ports
}

// Engine brings one state to a node. It is driven by two inputs, each with the instant at which it came: Tick when
// [Engine.Next] is reached, and Answered. Instants are measured from any beginning, the same for all. An input imports at
// most one chunk. An Engine is not safe for use by several goroutines.
type Engine struct {
	cfg     Config
	tracker fetch.Tracker[*peerScore, *Request]
	peers   []Peer // of this step
	now     time.Duration
	next    time.Duration
	err     error

	phase       Phase
	entered     time.Duration // when the phase began
	progress    time.Duration // when there last was some
	arrived     int           // bytes of the next chunk, or of the block, that have counted as progress
	lastProblem string        // the current obstacle, for people

	firstOffer     time.Duration            // when the first one came that counts; none: never
	failedHeights  map[uint64]time.Duration // not to be tried before
	failedAttempts int
	height         uint64 // of the state that is being fetched

	room     uint64        // see [Ports.Room]; as of the time when the manifests of that height were first asked for
	patience time.Duration // how much longer than at first they may take

	cursor           cursor          // on the way to that height
	trusted, highest cursor          // at the trusted block, and at the highest one verified; without a header: none yet
	window           mark            // where the cursor was when the window of [Engine.checkProgress] began
	mismatched       map[string]bool // peers whose block at the trusted height is another
	trustProblem     string          // what to report about these, until a peer has the trusted block
	tooOld           bool            // by their last offers, the blocks of all peers begin above the trusted one

	result    Result       // complete once the phase is Done
	decoded   *chain.Block // result.Block
	manifests map[chain.Hash]*offeredManifest
	rejected  map[chain.Hash]bool // manifests
	chosen    *offeredManifest
	load      load
}

const never = time.Duration(math.MaxInt64)

// NewEngine makes an Engine that wants its first Tick at once.
func NewEngine(cfg Config) *Engine {
	e := &Engine{
		cfg: cfg, firstOffer: never, failedHeights: map[uint64]time.Duration{},
		rejected: map[chain.Hash]bool{}, mismatched: map[string]bool{},
	}
	e.tracker = fetch.NewTracker[*peerScore, *Request](e.newScore, cfg.Ports.Cancel, cfg.Ports.Received)
	return e
}

// Next is when the engine wants a Tick if nothing else comes before.
func (e *Engine) Next() time.Duration { return e.next }

// Tick sets the time. Its error is a local one and ends the engine.
func (e *Engine) Tick(now time.Duration) error {
	e.now = max(e.now, now)
	return e.step()
}

// Answered brings the answer to a request. It is ignored if the request was cancelled.
func (e *Engine) Answered(came time.Duration, id RequestID, a Answer, err error) error {
	e.now = max(e.now, came)
	if e.err == nil && e.phase != Done {
		e.answered(came, id, a, err)
	}
	return e.step()
}

// step runs after every input.
func (e *Engine) step() error {
	if e.err != nil || e.phase == Done {
		e.next = never
		return e.err
	}
	e.peers = e.cfg.Ports.Peers()
	for _, q := range e.tracker.Expire(e.now) {
		e.coolDown(e.score(q.Peer))
	}
	e.noteArrival()
	if e.phase == VerifyingHeaders {
		e.checkProgress()
	} else if limit := e.stallTimeout(); limit > 0 && e.now-e.progress > limit {
		if e.phase == FetchingManifest {
			e.waitLongerNextTime()
		}
		e.giveUp("no peer continued with it")
	}
	e.next = e.now + pollInterval
	switch e.phase {
	case Discovering:
		e.discover()
	case VerifyingHeaders:
		e.verifyHeaders()
	case FetchingManifest:
		e.findManifest()
	case FetchingChunks:
		e.err = e.loadChunks()
	}
	if e.err != nil {
		e.err = errors.Join(e.err, e.abortImport())
		e.next = never
	}
	return e.err
}

// noteArrival counts the bytes of what is needed next as progress: on a thin link, one chunk takes longer than a phase may stall.
// Each part of it counts once, however often a peer begins again.
func (e *Engine) noteArrival() {
	for _, q := range e.tracker.Requests {
		isNext := q.Kind == AskBlock || (q.Kind == AskChunk && q.Index == uint64(e.load.imported))
		if isNext && !q.Cancelled && q.Received >= e.arrived+progressBytes {
			e.progress, e.arrived = e.now, q.Received
		}
	}
}

// enter begins a phase.
func (e *Engine) enter(p Phase) {
	e.phase, e.entered, e.progress, e.lastProblem = p, e.now, e.now, ""
	e.arrived = 0
	e.next = e.now
	if p == FetchingManifest { // no import takes any of it now
		e.room = e.cfg.Ports.Room()
	}
}

// Stats is how far an engine is.
type Stats struct {
	Phase    Phase
	Trusted  uint64 // the height that was given
	Verified uint64 // the height up or down to which headers are verified
	Height   uint64 // of the state that is being fetched; 0: none yet
	Chunks   int    // of it; 0 until that is known
	Imported int    // of these, how many were imported
	Bytes    uint64 // of all chunks
	Problem  string // the current obstacle, for people; empty: none
	TooOld   bool   // the obstacle is that the peers have removed the trusted block
}

// Stats reports how far the engine is.
func (e *Engine) Stats() Stats {
	s := Stats{Phase: e.phase, Trusted: e.cfg.Trust.Height, Problem: e.lastProblem}
	if e.trusted.header == nil && e.trustProblem != "" {
		s.Problem = e.trustProblem // probably the cause of any other
	}
	s.TooOld = e.tooOld && e.trusted.header == nil
	if s.TooOld {
		s.Problem = fmt.Sprintf("no peer has block %d any more: ask for a new invitation, or trust a newer block", s.Trusted)
	}
	if e.phase > Discovering {
		s.Height = e.height
	}
	if e.cursor.header != nil {
		s.Verified = e.cursor.header.Height
	}
	if e.chosen != nil {
		s.Chunks, s.Bytes, s.Imported = e.chosen.manifest.Chunks(), e.chosen.manifest.Bytes, e.load.imported
	}
	return s
}
