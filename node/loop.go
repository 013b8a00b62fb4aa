package node

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
)

const (
	tickEvery = 50 * time.Millisecond
	// inboxFrames bounds the frames that wait for the loop. Others are dropped: the exchange of vote states repeats what matters.
	inboxFrames = 4096
	// inboxBytes bounds their bytes. Peers that are not validators may use half of it, so that they cannot displace votes.
	inboxBytes = 4*chain.MaxProposalBytes + 16<<20
)

// loop is the one goroutine that owns the replica. Others reach it through channels.
type loop struct {
	replica     *replica.Replica
	frames      chan inbound
	queuedBytes atomic.Int64 // of the frames that wait, and of the one being handled
	calls       chan func()
	timers      []deadline // the next one first
	height      uint64     // of the timers
	next        *time.Timer
	onIteration func() // publishes the state for readers
}

// inbound is a frame of a peer whose key the transport has proven.
type inbound struct {
	peer      string
	key       chain.PublicKey
	validator bool // whether key is in the current set
	kind      byte
	payload   []byte
	refused   func(error)
}

func newLoop() *loop {
	return &loop{frames: make(chan inbound, inboxFrames), calls: make(chan func(), 64), next: time.NewTimer(time.Hour)}
}

// enqueue passes a frame to the loop, and returns false when the inbox is full.
func (l *loop) enqueue(f inbound) bool {
	room := int64(inboxBytes)
	if !f.validator {
		room /= 2
	}
	if l.queuedBytes.Add(int64(len(f.payload))) <= room {
		select {
		case l.frames <- f:
			return true
		default:
		}
	}
	l.queuedBytes.Add(-int64(len(f.payload)))
	return false
}

// handle passes a frame to the replica, and frees its room in the inbox.
func (l *loop) handle(f inbound) {
	defer l.queuedBytes.Add(-int64(len(f.payload)))
	if err := l.replica.HandleFrame(f.peer, f.key, f.kind, f.payload); err != nil && f.refused != nil {
		f.refused(err)
	}
}

// call runs fn on the loop and waits for it. After an error fn may still run later.
func (l *loop) call(ctx context.Context, fn func()) error {
	done := make(chan struct{})
	select {
	case l.calls <- func() { defer close(done); fn() }:
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// run iterates until ctx ends or the replica stops, and returns why it stopped.
func (l *loop) run(ctx context.Context) error {
	tick := time.NewTicker(tickEvery)
	defer tick.Stop()
	defer l.next.Stop()
	pool := l.replica.Pool().Changed()
	for {
		select {
		case <-ctx.Done():
			return nil
		case f := <-l.frames:
			l.handle(f)
		case fn := <-l.calls:
			fn()
		case <-pool:
			l.replica.PoolChanged()
		case <-l.next.C:
			l.fire(time.Now())
		case <-tick.C:
			l.replica.Tick()
		}
		if err := l.replica.Err(); err != nil {
			return err
		}
		l.onIteration()
	}
}

// setTimer is called on the loop, from within the replica. Timers of decided heights are dropped: an idle limit may be a day away, and a busy
// chain would accumulate them.
func (l *loop) setTimer(t consensus.Timer, after uint64) {
	if t.Height > l.height {
		l.height = t.Height
		l.timers = l.timers[:0]
	}
	d := deadline{time.Now().Add(time.Duration(after) * time.Millisecond), t}
	i, _ := slices.BinarySearchFunc(l.timers, d, func(a, b deadline) int { return a.at.Compare(b.at) })
	l.timers = slices.Insert(l.timers, i, d)
	l.next.Reset(time.Until(l.timers[0].at))
}

func (l *loop) fire(now time.Time) {
	for len(l.timers) > 0 && !l.timers[0].at.After(now) {
		due := l.timers[0].timer
		l.timers = slices.Delete(l.timers, 0, 1) // first: the replica may set timers
		l.replica.Timer(due)
	}
	if len(l.timers) > 0 {
		l.next.Reset(time.Until(l.timers[0].at))
	}
}

type deadline struct {
	at    time.Time
	timer consensus.Timer
}
