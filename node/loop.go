package node

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/peers"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
)

const (
	tickEvery = 50 * time.Millisecond
	// stuckAfter is how long an iteration may take before the node is not ready, and lets go of its clients.
	stuckAfter = 5 * time.Second
	// inboxFrames bounds the frames that wait for the loop. Others are dropped: the exchange of vote states repeats what matters.
	inboxFrames = 4096
	// inboxBytes bounds their bytes. Peers that are not validators may use half of it, so that they cannot displace votes.
	inboxBytes = 4*chain.MaxProposalBytes + 16<<20
)

// loop is the one goroutine that owns the replica. Others reach it through channels.
//
// The replica needs the network, and the network needs the replica. So the loop is created first, and the other parts
// get its methods. Its replica and publisher are set last, before any part runs.
type loop struct {
	replica   *replica.Replica
	publisher *publisher

	frames      chan peers.Frame
	queuedBytes atomic.Int64 // the bytes of the frames that wait, and of the one being handled
	calls       chan func()
	reporting   atomic.Bool // the loop is making the report for a recovery

	timers []deadline  // the timers of the replica, the next one first
	height uint64      // the height to which the timers belong
	next   *time.Timer // fires when the first of the timers is due
}

func newLoop() *loop {
	return &loop{
		frames: make(chan peers.Frame, inboxFrames),
		calls:  make(chan func(), 64),
		next:   time.NewTimer(time.Hour),
	}
}

// view returns the state that the loop published last. Any goroutine may call it.
func (l *loop) view() *replica.View { return l.publisher.reader.View() }

// stuck describes a loop that hangs, or returns "" if it does not. Any goroutine may call it.
func (l *loop) stuck() string {
	// The report for a recovery may occupy the loops of all nodes for long. They stay ready, and its client gets it.
	if l.reporting.Load() || l.publisher.age() <= stuckAfter {
		return ""
	}
	// No duration: the operator copies this text, and writes its status at each change.
	return "the event loop does not answer: check the node's disk and CPU, and that its log is read"
}

// pool returns the pending transactions. Any goroutine may use them.
func (l *loop) pool() *mempool.Pool { return l.replica.Pool() }

// publish makes the state of the replica available to other goroutines. It must be called on the loop.
func (l *loop) publish() { l.publisher.publish(l.replica) }

// enqueue passes a frame to the loop, and returns false when the inbox is full.
func (l *loop) enqueue(f peers.Frame) bool {
	room := int64(inboxBytes)
	if !f.Validator {
		room /= 2
	}

	queued := l.queuedBytes.Add(int64(len(f.Payload)))
	if queued <= room {
		select {
		case l.frames <- f:
			return true
		default:
		}
	}
	l.release(f)
	return false
}

// handle passes a frame to the replica, and frees its room in the inbox.
func (l *loop) handle(f peers.Frame) {
	defer l.release(f)

	switch {
	case f.Closed:
		l.replica.PeerDown(f.Key)
	case f.BlockBegins:
		l.replica.BlockBegins(f.Key)
	default:
		err := l.replica.HandleFrame(f.Peer, f.Key, f.Kind, f.Payload)
		if err != nil && f.Refused != nil {
			f.Refused(err)
		}
	}
}

// release frees the room of a frame in the inbox.
func (l *loop) release(f peers.Frame) { l.queuedBytes.Add(-int64(len(f.Payload))) }

// peerUp tells the replica of a new peer, unless the loop is busy: vote states are repeated anyway.
func (l *loop) peerUp(peer string) {
	select {
	case l.calls <- func() { l.replica.PeerUp(peer) }:
	default:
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

// checkAdoption is [replica.Replica.CheckAdoption] for any goroutine.
func (l *loop) checkAdoption(ctx context.Context, offered *recovery.List) error {
	var refusal error
	if err := l.call(ctx, func() { refusal = l.replica.CheckAdoption(offered) }); err != nil {
		return err
	}
	return refusal
}

// report is [replica.Replica.Report] for any goroutine.
func (l *loop) report(ctx context.Context, withStakers bool) (*recovery.Report, error) {
	var report *recovery.Report
	var readErr error
	err := l.call(ctx, func() {
		l.reporting.Store(true)
		defer l.reporting.Store(false)
		report, readErr = l.replica.Report(withStakers)
	})
	if err != nil {
		return nil, err
	}
	return report, readErr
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
		l.publish()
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
